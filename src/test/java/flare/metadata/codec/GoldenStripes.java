package flare.metadata.codec;

import flare.metadata.ClusterSettings;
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
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A golden entry that turns on erasure coding and stores two stripes. One shard is missing from the start, and another
 * is dropped. It follows {@link GoldenEntry}.
 */
final class GoldenStripes {

    private static final Coding SCHEME = new Coding(2, 2);
    /** The first blob of the session that this entry opens. */
    private static final BlobId BLOB = new BlobId(3, 0);

    private GoldenStripes() {}

    static EntryCodec.Entry entry() {
        URI url = URI.create("http://127.0.0.1:9000");
        CodingPolicy policy = new CodingPolicy(Optional.of(SCHEME), true, FailureDomain.ZONE);
        List<Command<?>> commands = new ArrayList<>(List.of(
                new Command.CloseSession(1),
                new Command.OpenSession(new UUID(61, 62), Optional.empty(), 6),
                new Command.AddNode(new UUID(71, 72), url, "zone", 1),
                new Command.AddNode(new UUID(81, 82), url, "other", 1)));
        for (int level = 2; level <= 6; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        Command.NewContent blob = CodedBlobs.of(
                BLOB, SCHEME, 250, 100, ordinal -> ordinal == 5 ? List.of() : List.of(new NodeId(1 + ordinal % 4)));
        List<Command.ShardLocation> verified =
                List.of(new Command.ShardLocation(0, new NodeId(1)), new Command.ShardLocation(3, new NodeId(4)));
        commands.addAll(List.of(
                // The cluster exists, so this command has no effect. It covers the encoding of the settings.
                new Command.InitCluster(new UUID(11, 12), new ClusterSettings(3, 1 << 20, "round-robin", policy)),
                new Command.SetCoding(
                        new CodingPolicy(Optional.empty(), true, FailureDomain.ZONE), OptionalLong.empty()),
                new Command.SetCoding(policy, OptionalLong.of(Golden.SECOND.term())),
                Commands.putObject(
                        new BucketId(1),
                        ObjectKey.of("coded"),
                        250,
                        "e",
                        ObjectAttributes.NONE,
                        blob,
                        WriteCondition.NONE),
                new Command.DropShard(new ChunkId(BLOB, 1), new NodeId(2), verified, 1)));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }
}
