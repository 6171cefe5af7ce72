package flare.model;

import java.util.Optional;

/**
 * The bucket that a request refers to. If the request was authorized against a bucket's configuration, it applies only
 * to that bucket, even if another bucket has taken over the name since then (I5).
 *
 * @param authorized empty if authorization did not depend on the bucket; then the name alone identifies it
 */
public record BucketRef(BucketName name, Optional<BucketInfo> authorized) {

    public static BucketRef named(BucketName name) {
        return new BucketRef(name, Optional.empty());
    }

    public static BucketRef of(BucketInfo authorised) {
        return new BucketRef(authorised.name(), Optional.of(authorised));
    }

    public Optional<BucketId> id() {
        return authorized.map(BucketInfo::id);
    }

    @Override
    public String toString() {
        return name.toString();
    }
}
