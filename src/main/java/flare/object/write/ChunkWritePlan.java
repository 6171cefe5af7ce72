package flare.object.write;

import flare.model.ChunkId;
import flare.model.NodeId;
import flare.placement.ExcludedNodes;
import flare.placement.Placement;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Which copies of a chunk to write.
 *
 * @param nodes one for each copy
 * @param avoid nodes that are no replacement for a failed one
 * @param length of the chunk, or -1
 */
record ChunkWritePlan(ChunkId chunk, List<NodeId> nodes, Set<NodeId> avoid, int quorum, long length) {

    ChunkWritePlan {
        nodes = List.copyOf(nodes);
        avoid = Set.copyOf(avoid);
    }

    /**
     * A node for a copy in a lost one's place; one that failed an earlier chunk where no other can be had.
     *
     * @param begun nodes that copies of the chunk were begun on
     * @param lost those of them that failed
     */
    CompletionStage<Optional<NodeId>> replacement(
            Placement placement, Collection<NodeId> begun, Collection<NodeId> lost) {
        Set<NodeId> holders = new HashSet<>(nodes);
        holders.addAll(begun);
        return placement
                .place(chunk, 1, barred(begun, lost))
                .thenCompose(found -> found.isEmpty()
                        ? placement.place(chunk, 1, new ExcludedNodes(holders, Set.of()))
                        : CompletableFuture.completedStage(found))
                .thenApply(found -> found.stream().findFirst());
    }

    /** For a copy in a lost one's place. What was placed counts for its zone also where it has yet to begin. */
    ExcludedNodes barred(Collection<NodeId> begun, Collection<NodeId> lost) {
        Set<NodeId> holders = new HashSet<>(nodes);
        holders.addAll(begun);
        holders.removeAll(lost);
        Set<NodeId> avoided = new HashSet<>(avoid);
        avoided.addAll(lost);
        return new ExcludedNodes(holders, avoided);
    }
}
