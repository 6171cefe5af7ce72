package flare.placement;

import flare.config.PlacementSettings.Strategy;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A placement that tests can write as a lambda. It places shards like copies, and ignores the zone limit. */
@FunctionalInterface
public interface FakePlacement extends Placement {

    @Override
    default Placement in(DiskClass diskClass) {
        return this;
    }

    @Override
    default CompletionStage<List<NodeId>> placeStripe(ChunkId first, int count, int zoneLimit, ExcludedNodes excluded) {
        return place(first, count, excluded);
    }

    @Override
    default CompletionStage<Integer> stripeSlots(int zoneLimit) {
        return place(new ChunkId(new BlobId(1, 1), 0), 1_000, ExcludedNodes.NONE)
                .thenApply(List::size);
    }

    /** Returns the real {@code consistent-hash} placement over the current candidates, without an actor. */
    static Placement over(Supplier<List<Candidate>> candidates) {
        return new Placement() {
            @Override
            public Placement in(DiskClass diskClass) {
                return this;
            }

            @Override
            public CompletionStage<List<NodeId>> place(ChunkId chunk, int copies, ExcludedNodes excluded) {
                return CompletableFuture.completedStage(Rendezvous.choose(
                        chunk, PlacementRequest.of(copies, excluded), new PlacementMap(candidates.get())));
            }

            @Override
            public CompletionStage<List<NodeId>> placeStripe(
                    ChunkId first, int count, int zoneLimit, ExcludedNodes excluded) {
                return CompletableFuture.completedStage(placer().place(
                                Strategy.CONSISTENT_HASH, first, zoneLimit, PlacementRequest.of(count, excluded)));
            }

            @Override
            public CompletionStage<Integer> stripeSlots(int zoneLimit) {
                return CompletableFuture.completedStage(placer().slots(zoneLimit));
            }

            private StripePlacer placer() {
                StripePlacer placer = new StripePlacer();
                placer.setMap(new PlacementMap(candidates.get()));
                return placer;
            }
        };
    }
}
