package flare.model;

/** A bucket's internal id. A bucket that is deleted and recreated under the same name gets a new id (I5). */
public record BucketId(long value) {

    public BucketId {
        if (value < 1) {
            throw new IllegalArgumentException("Bucket id must be positive: " + value);
        }
    }
}
