package flare.metadata.state;

import flare.metadata.CodedBlobs;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/** Generates erasure coded blobs, and random commands for their shards and for the coding policy. */
final class RandomStripes {

    private static final List<Coding> SCHEMES = List.of(new Coding(2, 1), new Coding(2, 2), new Coding(3, 1));

    private final Random random;
    private final ModelState model;
    private final RandomIds ids;

    RandomStripes(Random random, ModelState model, RandomIds ids) {
        this.random = random;
        this.model = model;
        this.ids = ids;
    }

    /** Returns a blob of up to three stripes. Some of its shards may be missing, and sometimes too many. */
    Command.NewContent.Blob blob(BlobId id) {
        Coding coding = random.nextBoolean() ? new Coding(2, 2) : scheme();
        int shardLength = 5 + random.nextInt(30);
        int size = 1 + random.nextInt(shardLength * coding.data() * 3);
        int rotation = random.nextInt(RandomIds.NODES);
        return CodedBlobs.of(
                id,
                coding,
                size,
                shardLength,
                ordinal -> random.nextInt(12) == 0
                        ? List.of()
                        : List.of(new NodeId(1 + (ordinal + rotation) % (RandomIds.NODES - 1))));
    }

    Command<?> command(long term) {
        List<ChunkRecord> shards = model.blobs.all.values().stream()
                .filter(ModelBlobs.Blob::isCoded)
                .flatMap(blob -> blob.chunks.stream())
                .toList();
        if (shards.isEmpty() || random.nextInt(8) == 0) {
            return setCoding(term);
        }
        ChunkRecord shard = shards.get(random.nextInt(shards.size()));
        NodeId holder = shard.nodes().isEmpty() ? ids.node() : shard.nodes().get(0);
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Command.PlanCopy(shard.id(), ids.node(), term);
            case 2 -> new Command.AdoptCopies(ids.node(), List.of(shard.id()), term);
            case 3 -> new Command.RetireCopy(shard.id(), holder, List.of(), term);
            case 4 -> new Command.FreeBlob(shard.id().blob(), 1 + random.nextInt(5), term);
            default ->
                new Command.DropShard(
                        shard.id(),
                        holder,
                        verified(shard.id()),
                        model.applied().index() - (random.nextInt(4) == 0 ? 50 : 0));
        };
    }

    /** Returns a command that adds a successor to a blob, or switches a version to the successors of its blobs. */
    Command<?> recodeCommand(long term) {
        List<Query.ScannedSlice> slices = model.query(new Query.ScanSlices(Query.SlicePosition.START, 1000))
                .slices();
        if (slices.isEmpty()) {
            return new Command.ReplaceBlobs(77, List.of(ids.blob()), term);
        }
        Query.ScannedSlice slice = slices.get(random.nextInt(slices.size()));
        if (random.nextInt(slice.latest().equals(slice.blob()) ? 8 : 2) == 0) {
            return new Command.ReplaceBlobs(slice.position().version(), List.of(slice.blob(), ids.blob()), term);
        }
        BlobId id = ids.newBlob(ids.session());
        long size = slice.size() + random.nextInt(12) / 11;
        Command.NewContent.Blob successor = random.nextBoolean()
                ? CodedBlobs.of(
                        id, scheme(), size, 30, ordinal -> List.of(new NodeId(1 + ordinal % (RandomIds.NODES - 1))))
                : new Command.NewContent.Blob(
                        id, 1 + random.nextInt(2), List.of(new ChunkRecord(new ChunkId(id, 0), size, 0, ids.nodes())));
        return new Command.AddSuccessor(random.nextInt(6) == 0 ? ids.blob() : slice.latest(), successor, term, false);
    }

    /** Returns most locations in the shard's blob, including its own and those of other stripes, and a wrong one. */
    private List<Command.ShardLocation> verified(ChunkId shard) {
        List<Command.ShardLocation> verified = new ArrayList<>();
        for (ChunkRecord other : model.blobs.get(shard.blob()).chunks) {
            if (random.nextInt(6) > 0) {
                other.nodes()
                        .forEach(node -> verified.add(
                                new Command.ShardLocation(other.id().ordinal(), node)));
            }
        }
        verified.add(new Command.ShardLocation(random.nextInt(4), ids.node()));
        return verified;
    }

    private Command<?> setCoding(long term) {
        CodingPolicy policy = new CodingPolicy(
                random.nextInt(4) == 0 ? Optional.empty() : Optional.of(scheme()),
                random.nextBoolean(),
                random.nextInt(4) == 0 ? FailureDomain.ZONE : FailureDomain.DISK);
        return new Command.SetCoding(policy, random.nextInt(3) == 0 ? OptionalLong.of(term) : OptionalLong.empty());
    }

    private Coding scheme() {
        return SCHEMES.get(random.nextInt(SCHEMES.size()));
    }
}
