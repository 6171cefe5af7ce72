package flare.placement;

import flare.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Counts the shards of one stripe per node and zone, and rates moves by their effect on the limits (E3 and E4). */
final class StripeSpread {

    private final Map<NodeId, Integer> perNode = new HashMap<>();
    private final Map<String, Integer> perZone = new HashMap<>();
    private final Function<NodeId, String> zones;
    private final int zoneLimit;

    /** @param locations one entry per stored shard, so a node with two shards is listed twice */
    StripeSpread(List<NodeId> locations, Function<NodeId, String> zones, int zoneLimit) {
        this.zones = zones;
        this.zoneLimit = zoneLimit;
        for (NodeId node : locations) {
            perNode.merge(node, 1, Integer::sum);
            perZone.merge(zones.apply(node), 1, Integer::sum);
        }
    }

    boolean isWithinLimits() {
        return perNode.keySet().stream().noneMatch(this::holdsSeveral)
                && perZone.values().stream().allMatch(shards -> shards <= zoneLimit);
    }

    boolean holdsAny(NodeId node) {
        return perNode.containsKey(node);
    }

    boolean holdsSeveral(NodeId node) {
        return perNode.getOrDefault(node, 0) > 1;
    }

    /** Returns how a move changes the excess over the zone limit: positive is better, and negative is worse. */
    int zoneGain(NodeId from, NodeId to) {
        if (zones.apply(from).equals(zones.apply(to))) {
            return 0;
        }
        int inSource = perZone.getOrDefault(zones.apply(from), 0);
        int inTarget = perZone.getOrDefault(zones.apply(to), 0);
        return excess(inSource) - excess(inTarget + 1);
    }

    private int excess(int shards) {
        return Math.max(0, shards - zoneLimit);
    }
}
