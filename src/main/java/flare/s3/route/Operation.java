package flare.s3.route;

import flare.model.BucketName;
import flare.model.ObjectKey;
import java.util.Optional;

/** A routed request: its entry in the route table, and the bucket and key that it addresses. */
public sealed interface Operation {

    S3Route route();

    /** Returns the operation name for metrics and the access log. */
    default String name() {
        return route().operation();
    }

    default Optional<BucketName> inBucket() {
        if (this instanceof OfBucket of) {
            return Optional.of(of.bucket());
        }
        return this instanceof OfObject of ? Optional.of(of.bucket()) : Optional.empty();
    }

    record OfService(ServiceRoute route) implements Operation {}

    record OfBucket(BucketRoute route, BucketName bucket) implements Operation {}

    record OfPreflight(PreflightRoute route, BucketName bucket) implements Operation {}

    record OfObject(ObjectRoute route, BucketName bucket, ObjectKey key) implements Operation {}
}
