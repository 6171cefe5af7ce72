package flare.metadata.codec;

import flare.metadata.CodedBlobs;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A golden entry that recodes a blob which two versions share, and switches only one of them to the successor. It follows
 * {@link GoldenEntry}.
 */
final class GoldenRecoding {

    private static final BucketId BUCKET = new BucketId(1);
    private static final ObjectKey KEY = ObjectKey.of("recoded");
    private static final long SIZE = 250;

    /** The first two blobs of the session that this entry opens. */
    private static final BlobId OLD = new BlobId(3, 0);

    private static final BlobId SUCCESSOR = new BlobId(3, 1);

    private GoldenRecoding() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(List.of(
                new Command.CloseSession(1),
                new Command.OpenSession(new UUID(61, 62), Optional.empty(), 7),
                new Command.AddNode(new UUID(71, 72), URI.create("http://127.0.0.1:9000"), "zone", 1)));
        for (int level = 2; level <= 7; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        long version = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + commands.size();
        ChunkRecord chunk = new ChunkRecord(new ChunkId(OLD, 0), SIZE, 7, List.of(new NodeId(1), new NodeId(2)));
        Command.NewContent old = new Command.NewContent.Blob(OLD, 2, List.of(chunk));
        Command.NewContent.Blob successor =
                CodedBlobs.of(SUCCESSOR, new Coding(2, 1), SIZE, 100, ordinal -> List.of(new NodeId(1 + ordinal % 3)));
        commands.addAll(List.of(
                Commands.putObject(BUCKET, KEY, SIZE, "e", ObjectAttributes.NONE, old, WriteCondition.NONE),
                Commands.copyObject(
                        new Command.CopySource(BUCKET, KEY, Optional.empty(), version),
                        BUCKET,
                        ObjectKey.of("shared"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        WriteCondition.NONE),
                new Command.AddSuccessor(OLD, successor, Golden.SECOND.term(), false),
                new Command.ReplaceBlobs(version, List.of(OLD), Golden.SECOND.term())));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }
}
