package flare.metadata.codec;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Cause;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A golden entry with a version whose id was sent to the client before the commit. It follows {@link GoldenEntry}. */
final class GoldenAnnouncedVersion {

    private GoldenAnnouncedVersion() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        for (int level = 2; level <= 13; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        BucketId bucket = new BucketId(3);
        Cause cause = new Cause("ann", "::1", "id", "CopyObject", "")
                .withAnnouncedVersion(Optional.of(VersionId.parse("6f1c2a9e-0b7d-4c55-9a3e-2d8f4b6c7e10")));
        Command.PutObject put = Commands.putObject(
                bucket,
                ObjectKey.of("key"),
                0,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[0]),
                WriteCondition.NONE);
        commands.addAll(List.of(
                new Command.CreateBucket(new BucketName("announced")),
                new Command.SetVersioning(bucket, true),
                new ChangeCommand.WithCause<>(cause, put)));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }
}
