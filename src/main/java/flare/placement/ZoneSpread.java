package flare.placement;

import flare.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Picks distinct nodes by preference and spreads them over zones: each copy goes to a zone with the fewest copies so
 * far. Existing copies count too, so that healing avoids their zones. Runs in O(copies x nodes).
 */
final class ZoneSpread {

    private ZoneSpread() {}

    /** Chooses the nodes. {@code preference} holds one score per usable node, and higher scores are preferred. */
    static List<NodeId> choose(PlacementMap map, double[] preference, PlacementRequest request) {
        List<Candidate> usable = map.usable();
        int[] zoneCounts = map.zoneCounts(request.excluded().holders());
        boolean[] taken = new boolean[usable.size()];
        boolean[] last = new boolean[usable.size()];
        for (int i = 0; i < taken.length; i++) {
            NodeId node = usable.get(i).node();
            taken[i] = request.excluded().contains(node);
            last[i] = request.lastResort().test(node);
        }
        List<NodeId> chosen = new ArrayList<>(request.copies());
        while (chosen.size() < request.copies()) {
            int best = -1;
            for (int i = 0; i < taken.length; i++) {
                if (!taken[i]) {
                    best = best < 0 ? i : better(map, zoneCounts, last, preference, best, i);
                }
            }
            if (best < 0) {
                break;
            }
            taken[best] = true;
            zoneCounts[map.zoneOfUsable(best)]++;
            chosen.add(usable.get(best).node());
        }
        return List.copyOf(chosen);
    }

    private static int better(PlacementMap map, int[] zoneCounts, boolean[] last, double[] preference, int a, int b) {
        int inZoneOfA = zoneCounts[map.zoneOfUsable(a)];
        int inZoneOfB = zoneCounts[map.zoneOfUsable(b)];
        if (inZoneOfA != inZoneOfB) {
            return inZoneOfA < inZoneOfB ? a : b;
        }
        if (last[a] != last[b]) {
            return last[a] ? b : a;
        }
        // A tie goes to the lower node id.
        return preference[b] > preference[a] ? b : a;
    }
}
