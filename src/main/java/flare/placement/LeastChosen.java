package flare.placement;

import flare.model.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the nodes that have received the fewest copies relative to their weights. Ties go to the lower node id.
 *
 * <p>This strategy is used instead of {@link RoundRobin} when rotation would distribute copies unevenly. For example,
 * when healing replaces a lost node's copies, rotation would give one node twice its share, because the surviving
 * copies were placed by the same rotation. Rotation would also favor the first node of each zone.
 */
final class LeastChosen {

    private final PlacementMap map;
    /** The number of times that each node was chosen, divided by its weight. */
    private final Map<NodeId, Double> chosen = new HashMap<>();

    LeastChosen(PlacementMap map) {
        this.map = map;
    }

    /**
     * Returns the strategy to use with a new map. The per-node counts are kept unless a node's zone or weight has
     * changed. Resetting them whenever a node joins or leaves would favor the nodes with the lowest ids.
     */
    LeastChosen withMap(PlacementMap changed) {
        LeastChosen next = new LeastChosen(changed);
        Set<Candidate> before = new HashSet<>(map.usable());
        Set<NodeId> known = before.stream().map(Candidate::node).collect(Collectors.toSet());
        if (known.isEmpty()
                || changed.usable().stream().anyMatch(now -> known.contains(now.node()) && !before.contains(now))) {
            return next;
        }
        known.forEach(node -> next.chosen.put(node, chosen.getOrDefault(node, 0.0)));
        for (Candidate added : changed.usable()) {
            if (!known.contains(added.node())) {
                // Give a new node a slightly lower count than the others. It is then chosen next, but is not flooded.
                double least = changed.usable().stream()
                        .filter(other ->
                                known.contains(other.node()) && other.zone().equals(added.zone()))
                        .mapToDouble(other -> next.chosen.getOrDefault(other.node(), 0.0))
                        .min()
                        .orElseGet(() -> next.chosen.values().stream()
                                .max(Comparator.naturalOrder())
                                .orElse(0.0));
                next.chosen.put(added.node(), least - 1 / added.weight());
            }
        }
        return next;
    }

    List<NodeId> choose(PlacementRequest request) {
        Set<NodeId> slow = map.usable().stream()
                .map(Candidate::node)
                .filter(request.lastResort())
                .collect(Collectors.toSet());
        alignSlowNodes(slow);
        double[] preference = map.usable().stream()
                .mapToDouble(candidate -> -chosen.getOrDefault(candidate.node(), 0.0))
                .toArray();
        List<NodeId> nodes = ZoneSpread.choose(
                map, preference, new PlacementRequest(request.copies(), request.excluded(), slow::contains));
        map.usable().stream()
                .filter(candidate -> nodes.contains(candidate.node()))
                .forEach(candidate -> chosen.merge(candidate.node(), 1 / candidate.weight(), Double::sum));
        return nodes;
    }

    /**
     * Raises each slow node's count in {@link #chosen} to the lowest count among the other nodes in its zone. A slow
     * node is skipped, so its count falls behind. It would otherwise get all of its zone's copies after it recovers.
     *
     * <p>If all nodes in a zone are slow, this method takes the lowest count in each other zone and uses the largest of
     * these. Nodes in small zones have higher counts, so a lower value could leave the slow nodes behind.
     */
    private void alignSlowNodes(Set<NodeId> slow) {
        Map<Integer, Double> leastOfZone = new HashMap<>();
        for (int i = 0; i < map.usable().size(); i++) {
            NodeId node = map.usable().get(i).node();
            if (!slow.contains(node)) {
                leastOfZone.merge(map.zoneOfUsable(i), chosen.getOrDefault(node, 0.0), Math::min);
            }
        }
        double most =
                leastOfZone.values().stream().max(Comparator.naturalOrder()).orElse(0.0);
        for (int i = 0; i < map.usable().size(); i++) {
            NodeId node = map.usable().get(i).node();
            if (slow.contains(node)) {
                chosen.merge(node, leastOfZone.getOrDefault(map.zoneOfUsable(i), most), Math::max);
            }
        }
    }
}
