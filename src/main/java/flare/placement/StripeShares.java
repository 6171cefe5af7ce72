package flare.placement;

import flare.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The fraction of all stripes in which each node should hold a shard. Shares are proportional to weights, except that a
 * node's share is at most 1 and a zone's total is at most the zone limit. The excess goes to the other nodes. If the
 * weights follow the disk sizes, these shares reach the usable space that {@code StripeCapacity} computes.
 *
 * <p>Nodes are identified by their position in {@link PlacementMap#usable}.
 */
final class StripeShares {

    /** The allowance for rounding errors when a share is compared with a whole number. */
    static final double EPSILON = 1e-9;

    private final PlacementMap map;
    private final double[] shares;
    private final int count;

    /** Computes the shares for {@code wanted} shards, or for as many as the nodes and the zone limit allow. */
    StripeShares(PlacementMap map, int wanted, int zoneLimit, ExcludedNodes excluded) {
        this.map = map;
        int[] held = map.zoneCounts(excluded.holders());
        List<List<Integer>> zones = new ArrayList<>();
        Arrays.stream(held).forEach(unused -> zones.add(new ArrayList<>()));
        List<Integer> eligible = IntStream.range(0, map.usable().size())
                .filter(node -> !excluded.contains(map.usable().get(node).node()))
                .boxed()
                .toList();
        eligible.forEach(node -> zones.get(map.zoneOfUsable(node)).add(node));
        shares = new double[map.usable().size()];
        eligible.forEach(node -> shares[node] = 1);
        int slots = 0;
        for (int zone = 0; zone < held.length; zone++) {
            int zoneSlots = Math.min(zones.get(zone).size(), Math.max(0, zoneLimit - held[zone]));
            reduceTo(zoneSlots, zones.get(zone));
            slots += zoneSlots;
        }
        count = Math.min(wanted, slots);
        reduceTo(count, eligible);
    }

    /** Returns the number of shards that can be placed, which is the sum of all shares. */
    int count() {
        return count;
    }

    double of(int node) {
        return shares[node];
    }

    /**
     * Chooses {@link #count} nodes by preference, highest first. Each zone gets its total share, rounded up or down.
     * This keeps the zone limit, and spreads a stripe over the zones even if there is no limit.
     */
    List<NodeId> choose(double[] preference) {
        double[] remaining = new double[map.zones()];
        for (int node = 0; node < shares.length; node++) {
            remaining[map.zoneOfUsable(node)] += shares[node];
        }
        List<Integer> ranked = IntStream.range(0, shares.length)
                .filter(node -> shares[node] > 0)
                .boxed()
                .sorted(Comparator.<Integer, Boolean>comparing(node -> shares[node] < 1 - EPSILON)
                        .thenComparingDouble(node -> -preference[node]))
                .toList();
        List<NodeId> chosen = new ArrayList<>(count);
        // The first pass assigns the integer part of each zone's share. The second pass assigns the remainder.
        for (double required : new double[] {1 - EPSILON, EPSILON}) {
            for (int node : ranked) {
                NodeId id = map.usable().get(node).node();
                if (chosen.size() < count && remaining[map.zoneOfUsable(node)] >= required && !chosen.contains(id)) {
                    remaining[map.zoneOfUsable(node)]--;
                    chosen.add(id);
                }
            }
        }
        return chosen;
    }

    /** Divides {@code total} among the nodes by weight, without raising any node's current share. */
    private void reduceTo(int total, List<Integer> nodes) {
        List<Integer> tightestFirst = new ArrayList<>(nodes);
        tightestFirst.sort(Comparator.comparingDouble(node -> shares[node] / weight(node)));
        double left = total;
        double weights = nodes.stream().mapToDouble(this::weight).sum();
        for (int node : tightestFirst) {
            shares[node] = Math.min(shares[node], left * weight(node) / Math.max(weights, weight(node)));
            left = Math.max(0, left - shares[node]);
            weights -= weight(node);
        }
    }

    private double weight(int node) {
        return map.usable().get(node).weight();
    }
}
