package flare.placement;

import flare.model.NodeId;
import java.util.List;

/**
 * Rotates through the usable nodes in id order: chunk n starts at node n, and its other copies go to the following
 * nodes. Use it only if {@link PlacementMap#isRotationFair} is true.
 */
final class RoundRobin {

    private RoundRobin() {}

    static List<NodeId> choose(long turn, PlacementRequest request, PlacementMap map) {
        int size = map.usable().size();
        if (size == 0) {
            return List.of();
        }
        int start = (int) Math.floorMod(turn, (long) size);
        double[] preference = new double[size];
        for (int i = 0; i < size; i++) {
            preference[i] = -Math.floorMod(i - start, size);
        }
        return ZoneSpread.choose(map, preference, request);
    }
}
