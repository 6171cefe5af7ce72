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
 * Chooses the nodes that have been chosen least often relative to their weights. Ties go to the lower node id.
 *
 * <p>This strategy replaces {@link RoundRobin} where rotation would be uneven. For example, when a lost node's copies
 * are healed, the excluded nodes follow the same pattern as the rotation, so one node would get twice its share.
 * Rotation would also favor the first node of a zone that has several nodes.
 */
final class LeastChosen {

    private final PlacementMap map;
    /** The number of times that each node was chosen, divided by its weight. */
    private final Map<NodeId, Double> chosen = new HashMap<>();

    LeastChosen(PlacementMap map) {
        this.map = map;
    }

    /**
     * Returns a strategy for a changed map. The counts are kept, because otherwise the lowest node ids would get most
     * copies whenever nodes often join and leave. The counts are reset only if a node's zone or weight has changed.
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
                // Start a new node just below the other counts, so that it is chosen next but gets no burst of copies.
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
     * Raises the count of each slow node to the lowest count of the other nodes in its zone. Otherwise a node that was
     * skipped for a while would afterwards get all copies of its zone and become slow again.
     *
     * <p>If the zone has only slow nodes, the highest of the other zones' minimums is used, because nodes in small
     * zones get the most copies.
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
