package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import java.util.List;
import java.util.Optional;

/** A log entry with a rename (feature level 12), in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenRename {
    private GoldenRename() {}

    static EntryCodec.Entry entry() {
        BucketId bucket = new BucketId(2);
        ObjectKey old = ObjectKey.of("old");
        long version = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + 1;
        Command<?> put = new Command.PutObject(
                bucket,
                old,
                1,
                "etag",
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                new Command.NewContent.Inline(new byte[1]),
                WriteCondition.NONE,
                Optional.empty());
        Command<?> rename = new Command.RenameObject(
                new Command.CopySource(bucket, old, Optional.empty(), version),
                ObjectKey.of("new"),
                new WriteCondition(List.of(), List.of("*")),
                -7);
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                List.of(
                        new Envelope(1, 800, 800, new Command.CreateBucket(new BucketName("moves"))),
                        new Envelope(1, 801, 800, put),
                        new Envelope(1, 802, 800, rename)));
    }
}
