package flare.object.read;

import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Shares one {@link Reconstruction} among a download's ranges in a stripe that lacks a data shard, so that each source
 * is read only once. If memory is short or the reconstruction fails, the ranges are read separately. Thread-safe.
 */
final class StripeRead {

    private final List<ChunkRange> ranges;
    private final Reconstruction reconstruction;
    private final ReadLease lease;

    private StripeRead(ReadContext context, ReadLease lease, List<ChunkRange> ranges, ChunkRange missing) {
        this.ranges = ranges;
        this.lease = lease;
        Origin origin = new Origin.OtherShards(missing.stripe().orElseThrow().dataShards());
        this.reconstruction = new Reconstruction(context, origin, missing, ranges);
    }

    /** Returns a factory for the read of each range. Reads are created late, because they rank the nodes at that time. */
    static List<Supplier<ChunkRangeRead>> plan(ReadContext context, ReadLease lease, List<ChunkRange> ranges) {
        List<Supplier<ChunkRangeRead>> reads = new ArrayList<>();
        while (reads.size() < ranges.size()) {
            List<ChunkRange> group = sameStripe(ranges, reads.size());
            Optional<StripeRead> shared = findMissing(group, context.hedging())
                    .map(missing -> new StripeRead(context, lease, group, missing));
            group.forEach(range -> reads.add(() -> new ChunkRangeRead(context, range, shared)));
        }
        return reads;
    }

    private static List<ChunkRange> sameStripe(List<ChunkRange> ranges, int from) {
        Optional<Stripe> stripe = ranges.get(from).stripe();
        int until = from + 1;
        while (stripe.isPresent()
                && until < ranges.size()
                && ranges.get(until).stripe().equals(stripe)) {
            until++;
        }
        return ranges.subList(from, until);
    }

    /** Ignores partly requested shards, because {@link ShardDecoder} may need only parts of their sources. */
    private static Optional<ChunkRange> findMissing(List<ChunkRange> group, Hedging hedging) {
        if (group.size() > 1) {
            for (ChunkRange range : group) {
                if (range.wanted().length() == range.chunk().length()
                        && hedging.needsReconstruction(
                                range.chunk(), range.stripe().orElseThrow())) {
                    return Optional.of(range);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Completes with empty if the range must be read separately. Call this once for each range.
     *
     * @param reached completes when the download has reached the range, because read-ahead must not reserve memory
     */
    CompletionStage<Optional<OpenRange>> open(ChunkRange range, CompletionStage<Void> reached) {
        int index = ranges.indexOf(range);
        if (index == 0) {
            reached.thenRun(() -> {
                lease.hold(reconstruction);
                reconstruction.start(false);
            });
        }
        return reconstruction
                .result()
                .handle((first, failure) ->
                        failure == null ? Optional.of(reconstruction.open(index)) : Optional.empty());
    }

    /** Releases the memory after the last range. The lease releases it if the download ends earlier. */
    void onClosed(ChunkRange range) {
        if (range.equals(ranges.getLast())) {
            reconstruction.close();
        }
    }
}
