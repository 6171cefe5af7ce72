package flare.metadata.fsck;

import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.StripeRows;
import flare.metadata.rows.StripeTally;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.RepairRow;
import flare.metadata.wire.StripeCountsRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.layout.Stripe;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the stripes of erasure coded blobs, their entries in the repair queue and their totals. A missing shard is not
 * a problem as long as it is queued for repair and its stripe is still readable.
 */
final class FsckStripes {

    private static final RepairRow QUEUED =
            RepairRow.newBuilder().setWantedCopies(1).build();

    private final RowReader rows;
    private final FsckFindings findings;
    private final StripeTally total = new StripeTally();

    FsckStripes(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
    }

    /** Checks a coded blob, and returns the number of entries that it must have in the repair queue. */
    long check(BlobId id, BlobRow blob) {
        LostShards shards = new LostShards(rows, id, blob);
        StripeTally tally = new StripeTally();
        long repairs = 0;
        int ordinal = 0;
        while (ordinal < blob.getChunks()) {
            Map<ChunkId, ChunkRow> found = shards.stripe(ordinal);
            Optional<Stripe> stripe = toStripe(found);
            if (stripe.isEmpty()) {
                findings.problem("the chunks from " + new ChunkId(id, ordinal) + " do not form a valid stripe");
            } else {
                repairs += checkQueue(stripe.get());
                if (blob.getReferences() > 0) {
                    checkReadable(stripe.get(), found);
                    tally.add(stripe.get(), 1);
                }
            }
            ordinal += found.size();
        }
        StripeCountsRow counted = tally.toRow();
        total.add(counted, 1);
        if (!counted.equals(blob.getStripes())) {
            findings.problem(
                    mismatch("stripe totals of blob " + id, blob.getStripes(), counted),
                    FsckReferences.change(
                            id,
                            blob.getReferences() > 0 ? row -> row.setStripes(counted) : BlobRow.Builder::clearStripes));
        }
        return repairs;
    }

    /** Returns true if the shard's stripe must have this key in the repair queue. */
    boolean needsRepairKey(ChunkId shard, BlobRow blob, byte[] key) {
        return toStripe(new LostShards(rows, shard.blob(), blob).stripe(shard.ordinal())).stream()
                .flatMap(stripe -> StripeRows.repairKeys(stripe).stream())
                .anyMatch(needed -> Arrays.equals(needed, key));
    }

    /** Checks the cluster's totals. Call this after all blobs have been checked. */
    void checkTotals(CountersRow counters) {
        StripeCountsRow counted = total.toRow();
        if (!counted.equals(counters.getStripes())) {
            findings.problem(
                    mismatch("stripe totals", counters.getStripes(), counted),
                    batch -> batch.counters().setStripes(counted));
        }
    }

    /** Returns empty if the roles or lengths in the rows contradict each other. */
    private static Optional<Stripe> toStripe(Map<ChunkId, ChunkRow> shards) {
        try {
            return Optional.of(new Stripe(shards.entrySet().stream()
                    .map(shard -> StripeRows.record(shard.getKey(), shard.getValue()))
                    .toList()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private long checkQueue(Stripe stripe) {
        long repairs = 0;
        for (byte[] key : StripeRows.repairKeys(stripe)) {
            repairs++;
            if (!QUEUED.equals(rows.read(Family.REPAIR, key, RepairRow.parser()))) {
                findings.problem(
                        "shard " + Keys.chunkOfRepair(key) + " needs repair, but is not in the repair queue",
                        batch -> batch.put(Family.REPAIR, key, QUEUED));
            }
        }
        return repairs;
    }

    private void checkReadable(Stripe stripe, Map<ChunkId, ChunkRow> found) {
        int tolerance = StripeRows.tolerance(stripe);
        if (tolerance < 0) {
            findings.problem("stripe " + stripe.id() + " is in use and needs " + stripe.dataShards()
                    + " shards, but only " + (stripe.dataShards() + tolerance) + " have a known location");
        }
        found.forEach((shard, row) -> {
            if (LostShards.isPlaceholder(row)) {
                findings.problem("shard " + shard + " is in use, but cannot be rebuilt because its checksum is lost");
            }
        });
    }

    private static String mismatch(String subject, StripeCountsRow recorded, StripeCountsRow counted) {
        return subject + ": recorded " + StripeTally.of(recorded) + ", counted " + StripeTally.of(counted);
    }
}
