package flare.metadata;

import flare.model.BucketId;
import flare.model.Checksum;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.VersionLock;
import flare.model.WriteCondition;
import java.util.Map;
import java.util.Optional;

/** Builds commands that use neither object lock, encryption nor replication. */
public final class Commands {

    private Commands() {}

    public static Command.PutObject putObject(
            BucketId bucket,
            ObjectKey key,
            long size,
            String etag,
            ObjectAttributes attributes,
            Command.NewContent content,
            WriteCondition condition) {
        return new Command.PutObject(
                bucket, key, size, etag, attributes, ObjectExtras.NONE, content, condition, Optional.empty());
    }

    public static Command.CopyObject copyObject(
            Command.CopySource source,
            BucketId bucket,
            ObjectKey key,
            Optional<ObjectAttributes> attributes,
            Optional<Map<String, String>> tags,
            Optional<Checksum> checksum,
            Optional<String> owner,
            Optional<String> acl,
            WriteCondition condition) {
        return new Command.CopyObject(
                source,
                bucket,
                key,
                attributes,
                tags,
                checksum,
                owner,
                acl,
                VersionLock.NONE,
                Optional.empty(),
                condition);
    }

    public static Command.DeleteObject deleteObject(BucketId bucket, ObjectKey key, WriteCondition condition) {
        return new Command.DeleteObject(bucket, key, Optional.empty(), condition, false);
    }
}
