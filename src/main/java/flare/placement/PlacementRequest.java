package flare.placement;

import flare.model.NodeId;
import java.util.function.Predicate;

/**
 * The input to a placement strategy.
 *
 * @param lastResort tests whether a node may be chosen only if no other node in its zone is available
 */
record PlacementRequest(int copies, ExcludedNodes excluded, Predicate<NodeId> lastResort) {

    static PlacementRequest of(int copies, ExcludedNodes excluded) {
        return new PlacementRequest(copies, excluded, node -> false);
    }
}
