package flare.placement;

import flare.model.NodeId;
import java.util.function.Predicate;

/**
 * The input to a placement strategy.
 *
 * @param lastResort returns true for nodes that should be chosen only if no other node in their zone is available
 */
record PlacementRequest(int copies, ExcludedNodes excluded, Predicate<NodeId> lastResort) {

    static PlacementRequest of(int copies, ExcludedNodes excluded) {
        return new PlacementRequest(copies, excluded, node -> false);
    }
}
