package flare.placement;

import flare.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The placement candidates, prepared once for many chunks: the usable nodes are sorted by id, and zones are numbered.
 * The zones of unusable nodes are included, because existing copies on those nodes count when spreading over zones.
 */
final class PlacementMap {

    private final List<Candidate> usable = new ArrayList<>();
    private final int[] usableZones;
    private final Map<NodeId, Integer> zoneByNode = new HashMap<>();
    private final int zones;
    private final boolean isRotationFair;

    PlacementMap(List<Candidate> candidates) {
        Map<String, Integer> numbers = new HashMap<>();
        List<Candidate> ordered = new ArrayList<>(candidates);
        ordered.sort(Comparator.comparing(Candidate::node));
        for (Candidate candidate : ordered) {
            int zone = numbers.computeIfAbsent(candidate.zone(), name -> numbers.size());
            zoneByNode.put(candidate.node(), zone);
            if (candidate.usable()) {
                usable.add(candidate);
            }
        }
        usableZones = usable.stream()
                .mapToInt(candidate -> numbers.getOrDefault(candidate.zone(), 0))
                .toArray();
        zones = numbers.size();
        long usedZones = Arrays.stream(usableZones).distinct().count();
        long weights = usable.stream().mapToDouble(Candidate::weight).distinct().count();
        isRotationFair = weights <= 1 && (usedZones == 1 || usedZones == usable.size());
    }

    /**
     * Returns true if round-robin gives each node a fair share. This requires equal weights, and that the nodes are
     * either all in one zone or all in different zones. In other layouts, round-robin favors each zone's first node.
     */
    boolean isRotationFair() {
        return isRotationFair;
    }

    List<Candidate> usable() {
        return usable;
    }

    int zones() {
        return zones;
    }

    int zoneOfUsable(int position) {
        return usableZones[position];
    }

    int[] zoneCounts(Iterable<NodeId> nodes) {
        int[] counts = new int[zones];
        for (NodeId node : nodes) {
            Integer zone = zoneByNode.get(node);
            if (zone != null) {
                counts[zone]++;
            }
        }
        return counts;
    }
}
