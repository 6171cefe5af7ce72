package flare.placement;

import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Chooses the data nodes for the copies of a chunk. */
public interface Placement {

    /**
     * Returns up to {@code copies} distinct usable nodes that are not excluded, in distinct zones where possible. If
     * the cluster has too few nodes, the list is shorter or empty, and the caller checks it against its quorum.
     */
    CompletionStage<List<NodeId>> place(ChunkId chunk, int copies, ExcludedNodes excluded);
}
