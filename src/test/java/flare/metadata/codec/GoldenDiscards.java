package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Checksum;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** A golden entry that stores a version and a part, and discards both. It follows {@link GoldenEntry}. */
final class GoldenDiscards {

    private GoldenDiscards() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        IntStream.rangeClosed(2, 13).mapToObj(Command.RaiseFeatureLevel::new).forEach(commands::add);
        commands.add(new Command.CreateBucket(new BucketName("discards")));
        BucketId bucket = new BucketId(3);
        ObjectKey key = ObjectKey.of("key");
        var content = new Command.NewContent.Inline(new byte[1]);

        long version = nextVersion(commands);
        commands.add(Commands.putObject(bucket, key, 1, "e", ObjectAttributes.NONE, content, WriteCondition.NONE));
        UploadRef upload = new UploadRef(bucket, key, new UploadId(nextVersion(commands)));
        commands.add(new Command.CreateUpload(
                bucket, key, ObjectAttributes.NONE, ObjectExtras.NONE, Optional.empty(), Checksum.Type.FULL_OBJECT));
        long part = nextVersion(commands);
        commands.add(new Command.PutPart(upload, 1, 1, "e", Optional.empty(), content));
        commands.add(new Command.DiscardVersion(bucket, key, version));
        commands.add(new Command.DiscardPart(upload, 1, part));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static long nextVersion(List<Command<?>> commands) {
        return Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + commands.size();
    }
}
