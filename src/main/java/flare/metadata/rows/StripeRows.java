package flare.metadata.rows;

import flare.metadata.codec.CodingCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.ChunkRow;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads stripes from their chunk rows, and derives their tolerance and their entries in the repair queue. */
public final class StripeRows {

    private StripeRows() {}

    public static ChunkRecord record(ChunkId id, ChunkRow row) {
        return new ChunkRecord(
                id,
                row.getLength(),
                row.getCrc32C(),
                ValueCodec.nodes(row.getNodesList()),
                row.hasShard() ? Optional.of(CodingCodec.decode(row.getShard())) : Optional.empty());
    }

    /** Returns the stripe of an existing shard. */
    public static Stripe read(RowReader rows, ChunkId shard, Coding coding) {
        List<ChunkRecord> shards = new ArrayList<>(coding.width());
        int first = coding.firstOrdinal(shard.ordinal());
        do {
            ChunkId id = new ChunkId(shard.blob(), first + shards.size());
            ChunkRow row = rows.existing(
                    Family.CHUNK,
                    Keys.chunk(id),
                    ChunkRow.parser(),
                    () -> "Chunk " + id + " has no row, although its stripe exists");
            shards.add(record(id, row));
        } while (continuesAfter(shards.getLast()));
        return new Stripe(shards);
    }

    /** Returns true if the chunk is a shard, but not the last shard of its stripe. */
    public static boolean continuesAfter(ChunkRecord chunk) {
        return chunk.shard()
                .filter(shard -> shard.parity() < shard.coding().parity())
                .isPresent();
    }

    /**
     * Returns the number of nodes that the stripe can lose, or minus the number of shards that it lacks to be readable.
     * A shard counts only at its first location, so the result may be too low while a shard is being moved.
     */
    public static int tolerance(Stripe stripe) {
        Map<NodeId, Integer> shardsByNode = new HashMap<>();
        int spares = -stripe.dataShards();
        for (ChunkRecord shard : stripe.shards()) {
            if (!shard.nodes().isEmpty()) {
                shardsByNode.merge(shard.nodes().get(0), 1, Integer::sum);
                spares++;
            }
        }
        int tolerance = Math.min(0, spares);
        // In the worst case, the nodes with the most shards fail first.
        for (int shards :
                shardsByNode.values().stream().sorted(Comparator.reverseOrder()).toList()) {
            spares -= shards;
            tolerance += spares >= 0 ? 1 : 0;
        }
        return tolerance;
    }

    /**
     * Returns the keys that the stripe has in the repair queue: one for each shard that does not have exactly one
     * location. They sort together with the replicated chunks that survive equally many failures. A stripe without any
     * location has been freed, and has no keys.
     */
    public static List<byte[]> repairKeys(Stripe stripe) {
        List<ChunkRecord> queued = stripe.shards().stream()
                .filter(shard -> shard.nodes().size() != 1)
                .toList();
        if (queued.isEmpty() || stripe.nodes().isEmpty()) {
            return List.of();
        }
        int rank = Math.max(0, tolerance(stripe) + 1);
        return queued.stream().map(shard -> Keys.repair(rank, shard.id())).toList();
    }
}
