package flare.metadata.rows;

import flare.metadata.codec.CodingCodec;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.StripeCountsRow;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Stripe;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/** A running total of stripes, for one blob or for the cluster. In all methods, {@code sign} is 1 to add and -1 to subtract. */
public final class StripeTally {

    private static final Comparator<Coding> SCHEME_ORDER =
            Comparator.comparingInt(Coding::data).thenComparingInt(Coding::parity);

    private final Map<Coding, Long> bytesByScheme = new TreeMap<>(SCHEME_ORDER);
    private final Map<Integer, Long> stripesByTolerance = new TreeMap<>();
    private long parityBytes;
    private long missingShards;

    public static StripeTally of(StripeCountsRow row) {
        return new StripeTally().add(row, 1);
    }

    /** Updates the cluster's totals. */
    public static void addTo(CountersRow.Builder counters, StripeCountsRow change, int sign) {
        counters.setStripes(of(counters.getStripes()).add(change, sign).toRow());
    }

    public StripeTally add(Stripe stripe, int sign) {
        for (ChunkRecord shard : stripe.shards()) {
            if (shard.isParity()) {
                parityBytes += sign * shard.length();
            } else {
                add(bytesByScheme, stripe.coding(), sign * shard.length());
            }
            missingShards += shard.nodes().isEmpty() ? sign : 0;
        }
        add(stripesByTolerance, StripeRows.tolerance(stripe), sign);
        return this;
    }

    public StripeTally add(StripeCountsRow row, int sign) {
        row.getSchemesList()
                .forEach(
                        scheme -> add(bytesByScheme, CodingCodec.decode(scheme.getCoding()), sign * scheme.getBytes()));
        row.getTolerancesList()
                .forEach(tolerance -> add(stripesByTolerance, tolerance.getNodes(), sign * tolerance.getStripes()));
        parityBytes += sign * row.getParityBytes();
        missingShards += sign * row.getMissingShards();
        return this;
    }

    private static <K> void add(Map<K, Long> totals, K key, long change) {
        totals.merge(key, change, Long::sum);
        totals.remove(key, 0L);
    }

    public StripeCountsRow toRow() {
        StripeCountsRow.Builder row =
                StripeCountsRow.newBuilder().setParityBytes(parityBytes).setMissingShards(missingShards);
        bytesByScheme.forEach((coding, bytes) ->
                row.addSchemesBuilder().setCoding(CodingCodec.encode(coding)).setBytes(bytes));
        stripesByTolerance.forEach(
                (nodes, stripes) -> row.addTolerancesBuilder().setNodes(nodes).setStripes(stripes));
        return row.build();
    }

    public Map<Coding, Long> bytesByScheme() {
        return Map.copyOf(bytesByScheme);
    }

    public Map<Integer, Long> stripesByTolerance() {
        return Map.copyOf(stripesByTolerance);
    }

    @Override
    public String toString() {
        return "(bytes " + bytesByScheme + ", parity bytes " + parityBytes + ", missing shards " + missingShards
                + ", stripes by tolerance " + stripesByTolerance + ")";
    }
}
