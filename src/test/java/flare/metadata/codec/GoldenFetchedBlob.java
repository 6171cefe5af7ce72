package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** A golden entry that replaces a blob with one from a backup, and that one with a lost one. It follows {@link GoldenEntry}. */
final class GoldenFetchedBlob {

    private static final long SIZE = 250;

    private GoldenFetchedBlob() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(63, 64), Optional.empty(), 13)));
        IntStream.rangeClosed(2, 13).mapToObj(Command.RaiseFeatureLevel::new).forEach(commands::add);
        long version = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + commands.size();
        Command.NewContent.Blob first = blob(0, new NodeId(1));
        Command.NewContent.Blob fetched = blob(1, new NodeId(2));
        commands.addAll(List.of(
                Commands.putObject(
                        new BucketId(1),
                        ObjectKey.of("fetched"),
                        SIZE,
                        "e",
                        ObjectAttributes.NONE,
                        first,
                        WriteCondition.NONE),
                new Command.ControlWorker(WorkerCursor.RECODE, Command.WorkerAction.PAUSE),
                new Command.AddSuccessor(first.id(), fetched, Golden.SECOND.term(), true),
                new Command.AddSuccessor(fetched.id(), blob(2), Golden.SECOND.term(), true),
                new Command.ReplaceBlobs(version, List.of(first.id()), Golden.SECOND.term())));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static Command.NewContent.Blob blob(int counter, NodeId... nodes) {
        BlobId id = new BlobId(3, counter);
        return new Command.NewContent.Blob(
                id, 1, List.of(new ChunkRecord(new ChunkId(id, 0), SIZE, 7, List.of(nodes))));
    }
}
