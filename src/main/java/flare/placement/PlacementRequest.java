package flare.placement;

import flare.model.NodeId;
import java.util.function.Predicate;

/**
 * What a chunk is to be given.
 *
 * @param lastOfZone nodes that get one only if no other of their zone can
 */
record PlacementRequest(int copies, ExcludedNodes barred, Predicate<NodeId> lastOfZone) {

    static PlacementRequest of(int copies, ExcludedNodes barred) {
        return new PlacementRequest(copies, barred, node -> false);
    }
}
