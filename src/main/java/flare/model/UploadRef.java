package flare.model;

import java.util.Objects;

/** The upload that a request refers to. Bucket, key and id must all match. */
public record UploadRef(BucketId bucket, ObjectKey key, UploadId id) {

    public UploadRef {
        Objects.requireNonNull(bucket);
        Objects.requireNonNull(key);
        Objects.requireNonNull(id);
    }
}
