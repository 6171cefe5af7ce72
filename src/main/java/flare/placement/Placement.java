package flare.placement;

import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Chooses the data nodes for the copies of a chunk and for the shards of a stripe. */
public interface Placement {

    /** Returns the placement that chooses among the nodes of a class. Without this call, it is the default class. */
    Placement in(DiskClass diskClass);

    /**
     * Returns up to {@code copies} distinct usable nodes that are not excluded, in distinct zones where possible. If
     * the cluster has too few nodes, the list is shorter or empty, and the caller checks it against its quorum.
     */
    CompletionStage<List<NodeId>> place(ChunkId chunk, int copies, ExcludedNodes excluded);

    /**
     * Returns up to {@code count} distinct usable nodes that are not excluded, chosen by weight. The order varies
     * between stripes, so that parity is spread over the nodes. With a count of 1, this picks a replacement node or a
     * repair target.
     *
     * @param first the id of the stripe's first shard
     * @param zoneLimit the maximum number of shards in one zone, including those on the holders in {@code excluded}
     */
    CompletionStage<List<NodeId>> placeStripe(ChunkId first, int count, int zoneLimit, ExcludedNodes excluded);

    /** Returns the width of the widest stripe that the usable nodes can hold within the zone limit. */
    CompletionStage<Integer> stripeSlots(int zoneLimit);
}
