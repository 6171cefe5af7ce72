package flare.metadata.state;

import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the properties of the model's stripes by brute force. */
final class ModelStripes {

    private ModelStripes() {}

    /** Returns the stripe of a chunk, or empty if the chunk does not exist or is replicated. */
    static Optional<Stripe> of(ModelBlobs blobs, ChunkId id) {
        ChunkRecord chunk = blobs.chunk(id);
        if (chunk == null || chunk.shard().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Stripe(wholeStripes(blobs.get(id.blob()).chunks.stream(), List.of(chunk))));
    }

    /** Returns the chunks of the page together with all other shards of their stripes. */
    static List<ChunkRecord> wholeStripes(Stream<ChunkRecord> all, List<ChunkRecord> page) {
        Set<ChunkId> stripes = page.stream().map(ModelStripes::first).collect(Collectors.toSet());
        return all.filter(chunk -> stripes.contains(first(chunk))).toList();
    }

    private static ChunkId first(ChunkRecord chunk) {
        int width = chunk.shard().map(shard -> shard.coding().width()).orElse(1);
        return new ChunkId(chunk.id().blob(), chunk.id().ordinal() / width * width);
    }

    static boolean isMisplaced(Stripe stripe, ChunkId shard, NodeId node, ModelNodes nodes, CodingPolicy policy) {
        Set<NodeId> zone = nodes.all.values().stream()
                .filter(other -> other.state() == NodeState.ACTIVE
                        && other.zone().equals(nodes.get(node).zone()))
                .map(NodeInfo::id)
                .collect(Collectors.toSet());
        List<ChunkRecord> inZone = stripe.shards().stream()
                .filter(other -> other.nodes().stream().anyMatch(zone::contains))
                .toList();
        return zone.contains(node)
                && (inZone.size() > policy.zoneLimit(stripe.coding())
                        || inZone.stream()
                                .anyMatch(other -> !other.id().equals(shard)
                                        && other.nodes().contains(node)));
    }

    static Stream<Query.RepairItem> repairs(ModelBlobs.Blob blob) {
        return Stripe.allOf(blob.chunks).stream()
                .filter(stripe -> !stripe.nodes().isEmpty())
                .flatMap(stripe -> stripe.shards().stream()
                        .filter(shard -> shard.nodes().size() != 1)
                        .map(shard -> new Query.RepairItem(shard, 1, Math.max(0, tolerance(stripe) + 1))));
    }

    static Query.StripeCounts counts(ModelBlobs blobs) {
        List<ModelBlobs.Blob> coded = blobs.all.values().stream()
                .filter(blob -> blob.count > 0 && blob.isCoded())
                .toList();
        List<ChunkRecord> shards =
                coded.stream().flatMap(blob -> blob.chunks.stream()).toList();
        Map<Coding, Long> bytes = coded.stream()
                .collect(Collectors.toMap(
                        blob -> blob.chunks.get(0).shard().orElseThrow().coding(), blob -> blob.size, Long::sum));
        return new Query.StripeCounts(
                bytes,
                shards.stream()
                        .filter(ChunkRecord::isParity)
                        .mapToLong(ChunkRecord::length)
                        .sum(),
                shards.stream().filter(shard -> shard.nodes().isEmpty()).count(),
                Stripe.allOf(shards).stream()
                        .collect(Collectors.groupingBy(ModelStripes::tolerance, Collectors.counting())));
    }

    private static int tolerance(Stripe stripe) {
        List<NodeId> holders = stripe.shards().stream()
                .flatMap(shard -> shard.nodes().stream().limit(1))
                .toList();
        return holders.size() < stripe.dataShards()
                ? holders.size() - stripe.dataShards()
                : tolerance(holders, stripe.dataShards());
    }

    /** Tries every order of node failures. {@code holders} has one element for each remaining shard. */
    private static int tolerance(List<NodeId> holders, int needed) {
        if (holders.size() < needed) {
            return -1;
        } else if (Set.copyOf(holders).size() == holders.size()) {
            return holders.size() - needed;
        }
        int lowest = Integer.MAX_VALUE;
        for (NodeId failed : Set.copyOf(holders)) {
            List<NodeId> remaining = new ArrayList<>(holders);
            remaining.removeIf(failed::equals);
            lowest = Math.min(lowest, 1 + tolerance(remaining, needed));
        }
        return lowest;
    }
}
