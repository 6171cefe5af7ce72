package flare.object;

import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import java.util.Optional;

/** Builds requests for the object service that use none of its optional features. */
public final class Requests {

    private Requests() {}

    public static ObjectService.VersionRef current(BucketName bucket, ObjectKey key) {
        return new ObjectService.VersionRef(BucketRef.named(bucket), key, Optional.empty());
    }

    public static ObjectService.PutRequest put(
            BucketRef bucket,
            ObjectKey key,
            Optional<Long> length,
            Optional<byte[]> contentMd5,
            ObjectAttributes attributes,
            WriteCondition condition) {
        return new ObjectService.PutRequest(
                bucket,
                key,
                length,
                contentMd5,
                attributes,
                ObjectExtras.NONE,
                BodyChecks.NONE,
                Optional.empty(),
                condition);
    }
}
