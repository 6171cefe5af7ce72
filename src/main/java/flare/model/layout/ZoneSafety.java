package flare.model.layout;

import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds data that is concentrated in one zone: a chunk whose copies are all in the same zone, or a stripe that has more
 * shards in one zone than it has parity shards. Chunks with a single copy and missing shards are not reported, because
 * the repair queue and the stripe totals already show them.
 */
public final class ZoneSafety {

    private ZoneSafety() {}

    /**
     * Returns the first chunk or stripe that is concentrated in one zone.
     *
     * @param chunks replicated chunks and whole stripes
     */
    public static Optional<ChunkId> findConcentrated(List<ChunkRecord> chunks, Function<NodeId, String> zones) {
        return chunks.stream()
                .filter(chunk -> chunk.shard().isEmpty() && isConcentrated(chunk, zones))
                .map(ChunkRecord::id)
                .findFirst()
                .or(() -> Stripe.allOf(chunks).stream()
                        .filter(stripe -> isConcentrated(stripe, zones))
                        .map(Stripe::id)
                        .findFirst());
    }

    private static boolean isConcentrated(ChunkRecord chunk, Function<NodeId, String> zones) {
        return chunk.nodes().size() > 1
                && chunk.nodes().stream().map(zones).distinct().count() == 1;
    }

    /** A shard with several locations counts in each of their zones, so removing a location never adds a risk. */
    private static boolean isConcentrated(Stripe stripe, Function<NodeId, String> zones) {
        Map<String, Integer> shardsByZone = new HashMap<>();
        for (ChunkRecord shard : stripe.shards()) {
            shard.nodes().stream().map(zones).distinct().forEach(zone -> shardsByZone.merge(zone, 1, Integer::sum));
        }
        return shardsByZone.values().stream()
                .anyMatch(shards -> shards > stripe.coding().parity());
    }
}
