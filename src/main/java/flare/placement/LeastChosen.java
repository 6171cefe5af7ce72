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
 * Chooses the nodes that were chosen least often so far for their weights, ties by node id. Turns would fall into step with what is barred when
 * a lost node's copies are made again, and give one node twice its share; in zones of several nodes they would mostly take the
 * first.
 */
final class LeastChosen {

    private final PlacementMap map;
    /** How often, divided by the weight. */
    private final Map<NodeId, Double> chosen = new HashMap<>();

    LeastChosen(PlacementMap map) {
        this.map = map;
    }

    /**
     * What was chosen so far counts on: else the first nodes would get most where others come and go all the time. Not where nodes have
     * another zone or weight, which are other shares.
     */
    LeastChosen on(PlacementMap changed) {
        LeastChosen next = new LeastChosen(changed);
        Set<Candidate> before = new HashSet<>(map.usable());
        Set<NodeId> known = before.stream().map(Candidate::node).collect(Collectors.toSet());
        if (known.isEmpty()
                || changed.usable().stream().anyMatch(now -> known.contains(now.node()) && !before.contains(now))) {
            return next;
        }
        known.forEach(node -> next.chosen.put(node, chosen.getOrDefault(node, 0.0)));
        for (Candidate coming : changed.usable()) {
            if (!known.contains(coming.node())) {
                // It has its turn next, and no more than the others then.
                double least = changed.usable().stream()
                        .filter(other ->
                                known.contains(other.node()) && other.zone().equals(coming.zone()))
                        .mapToDouble(other -> next.chosen.getOrDefault(other.node(), 0.0))
                        .min()
                        .orElseGet(() -> next.chosen.values().stream()
                                .max(Comparator.naturalOrder())
                                .orElse(0.0));
                next.chosen.put(coming.node(), least - 1 / coming.weight());
            }
        }
        return next;
    }

    List<NodeId> replicas(PlacementRequest wanted) {
        Set<NodeId> late = map.usable().stream()
                .map(Candidate::node)
                .filter(wanted.lastOfZone())
                .collect(Collectors.toSet());
        keepLevel(late);
        double[] preference = map.usable().stream()
                .mapToDouble(candidate -> -chosen.getOrDefault(candidate.node(), 0.0))
                .toArray();
        List<NodeId> nodes = ZoneSpread.choose(
                map, preference, new PlacementRequest(wanted.copies(), wanted.barred(), late::contains));
        map.usable().stream()
                .filter(candidate -> nodes.contains(candidate.node()))
                .forEach(candidate -> chosen.merge(candidate.node(), 1 / candidate.weight(), Double::sum));
        return nodes;
    }

    /**
     * Else one that was passed over for a while would get all copies of its zone afterwards, and be late again. Where its
     * zone has no other to go by, that whose nodes got most does: the fewer nodes a zone has, the more each gets.
     */
    private void keepLevel(Set<NodeId> late) {
        Map<Integer, Double> leastOfZone = new HashMap<>();
        for (int i = 0; i < map.usable().size(); i++) {
            NodeId node = map.usable().get(i).node();
            if (!late.contains(node)) {
                leastOfZone.merge(map.zoneOfUsable(i), chosen.getOrDefault(node, 0.0), Math::min);
            }
        }
        double most =
                leastOfZone.values().stream().max(Comparator.naturalOrder()).orElse(0.0);
        for (int i = 0; i < map.usable().size(); i++) {
            NodeId node = map.usable().get(i).node();
            if (late.contains(node)) {
                chosen.merge(node, leastOfZone.getOrDefault(map.zoneOfUsable(i), most), Math::max);
            }
        }
    }
}
