package flare.placement;

import flare.model.NodeId;
import java.util.function.Predicate;

/**
 * The input to a placement strategy.
 *
 * @param lastOfZone tests whether a node may be chosen only if no other node in its zone is available
 */
record PlacementRequest(int copies, ExcludedNodes barred, Predicate<NodeId> lastOfZone) {

    static PlacementRequest of(int copies, ExcludedNodes barred) {
        return new PlacementRequest(copies, barred, node -> false);
    }
}
