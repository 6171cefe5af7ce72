package flare.placement;

import flare.config.PlacementSettings.Strategy;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Decides which copies to move in a rebalance. With {@code consistent-hash}, each chunk belongs on the nodes that the
 * hash selects. With {@code round-robin}, copies move from fuller to emptier nodes, relative to each node's weighted
 * share. Two copies of a chunk in the same zone are also moved apart if usage stays balanced. The plan proposes at most
 * one move per chunk, and a later pass makes further moves.
 *
 * <p>The shards of a stripe are planned together, with at most one move per stripe. Shards that share a node or exceed
 * the zone limit are separated first, regardless of usage. No other move may break these limits (invariant E4).
 *
 * <p>Copies and shards that share a physical disk are moved apart regardless of usage, unless that makes the spread over
 * the zones worse. No move that only balances usage brings them together.
 *
 * <p>The plan does no I/O. It updates node usage with each move, so each snapshot of the nodes needs a new plan. A
 * rebalance terminates because every {@code round-robin} move either spreads a chunk over more zones or disks,
 * or reduces the usage difference between two nodes without making the spread worse.
 */
public final class RebalancePlan {

    /**
     * Two nodes count as balanced if their usage differs by at most this fraction of their fair share. After a
     * rebalance, a node's usage may still differ from its fair share by up to twice this fraction.
     */
    private static final double TOLERANCE = 0.05;

    /** A node and the total size of its copies. */
    public record Fill(Candidate candidate, long bytes) {}

    public record Move(ChunkRecord chunk, NodeId from, NodeId to) {}

    private final Strategy strategy;
    private final PlacementMap targets;
    private final Map<NodeId, Fill> nodes = new HashMap<>();
    private final Map<NodeId, Long> bytes = new HashMap<>();
    private final double bytesPerWeight;
    private final boolean hasSharedDisks;
    /** The {@link #fullness} of the emptiest usable node. */
    private double lowestFullness;

    /** Creates a plan for all ACTIVE nodes. Unusable nodes count when computing fair shares, but get no copies. */
    public RebalancePlan(Strategy strategy, List<Fill> fills) {
        this.strategy = strategy;
        // A chunk's target nodes must not depend on which nodes are currently healthy.
        this.targets = new PlacementMap(fills.stream()
                .map(Fill::candidate)
                .map(node -> new Candidate(
                        node.node(), node.zone(), node.disk(), node.weight(), true, false, node.diskClass()))
                .toList());
        double weights =
                fills.stream().mapToDouble(fill -> fill.candidate().weight()).sum();
        this.bytesPerWeight = fills.stream().mapToDouble(Fill::bytes).sum() / weights;
        List<String> known = fills.stream()
                .map(fill -> fill.candidate().disk())
                .filter(disk -> !disk.isEmpty())
                .toList();
        long disks = known.stream().distinct().count();
        this.hasSharedDisks = disks > 1 && disks < known.size();
        for (Fill fill : fills) {
            nodes.put(fill.candidate().node(), fill);
            bytes.put(fill.candidate().node(), fill.bytes());
        }
        updateLowestFullness();
    }

    /** Returns true if some nodes share a physical disk, but not all of them. */
    public boolean hasSharedDisks() {
        return hasSharedDisks;
    }

    /** Returns the number of bytes that the node should hold. */
    public long shareBytes(NodeId node) {
        return (long) share(fill(node).candidate());
    }

    /** Estimates how many copies must move, based on how far the nodes exceed their fair shares. */
    public long surplusCopies(long copies) {
        double surplus = nodes.values().stream()
                .map(Fill::candidate)
                .mapToDouble(node -> Math.max(0, bytes.getOrDefault(node.node(), 0L) - share(node)))
                .sum();
        return surplus > 0
                ? (long) Math.ceil(surplus
                        / bytes.values().stream().mapToLong(Long::longValue).sum()
                        * copies)
                : 0;
    }

    /**
     * Returns a message that names an unusable node, or empty if there is none. An unusable node prevents the rebalance
     * from finishing, because copies may have to move to that node once it recovers.
     *
     * @param awaited selects unusable nodes that can be ignored because their recovery will trigger another pass
     */
    public Optional<String> blockedReason(Predicate<NodeId> awaited) {
        return targets.usable().stream()
                .map(Candidate::node)
                .filter(node -> !isUsable(node) && !awaited.test(node))
                .findFirst()
                .map(node -> "node " + node + " is not accepting copies");
    }

    /** Returns a replicated chunk's next move. Empty if none is needed or a copy is on a node outside the plan. */
    public Optional<Move> move(ChunkRecord chunk) {
        if (!nodes.keySet().containsAll(chunk.nodes())) {
            return Optional.empty();
        }
        Optional<Move> move = switch (strategy) {
            case CONSISTENT_HASH -> moveToTarget(chunk);
            case ROUND_ROBIN -> moveToBalance(chunk);
        };
        move.ifPresent(this::updateUsage);
        return move;
    }

    /**
     * Returns the stripe's next move, or empty if none is needed. While healing has work to do on the stripe, its
     * shards move only to be separated. A stripe in which a shard has an excess copy is not moved at all.
     */
    public Optional<Move> move(Stripe stripe, int zoneLimit) {
        if (hasExcessCopy(stripe)) {
            return Optional.empty();
        }
        List<ChunkRecord> movable = stripe.shards().stream()
                .filter(shard -> shard.nodes().stream().anyMatch(nodes::containsKey))
                .toList();
        boolean complete = movable.size() == stripe.shards().size();
        StripeSpread spread = spread(stripe, zoneLimit);
        List<NodeId> holders =
                movable.stream().map(shard -> shard.nodes().get(0)).toList();
        if (strategy == Strategy.ROUND_ROBIN
                && spread.isWithinLimits()
                && holders.stream().noneMatch(node -> isFullerThanOthers(node) || onDiskOf(node, holders) > 1)) {
            return Optional.empty();
        }
        Predicate<Move> wanted = switch (strategy) {
            case CONSISTENT_HASH -> {
                StripeShares shares = new StripeShares(targets, stripe.shards().size(), zoneLimit, ExcludedNodes.NONE);
                List<NodeId> targetNodes = Rendezvous.chooseStripe(stripe.id(), shares, targets);
                yield move -> !targetNodes.contains(move.from()) && targetNodes.contains(move.to());
            }
            case ROUND_ROBIN -> this::improvesBalance;
        };
        ToIntFunction<Move> zoneGain = move -> spread.zoneGain(move.from(), move.to());
        ToIntFunction<Move> diskGain = move -> diskGain(move, holders);
        Optional<Move> next = movable.stream()
                .flatMap(shard -> nodes.keySet().stream()
                        .map(to -> new Move(shard, shard.nodes().get(0), to)))
                .filter(move -> !spread.holdsAny(move.to()) && isUsable(move.to()))
                .filter(move -> spread.holdsSeveral(move.from())
                        || zoneGain.applyAsInt(move) > 0
                        || (complete && zoneGain.applyAsInt(move) == 0 && isUseful(move, holders, wanted)))
                .max(Comparator.<Move, Boolean>comparing(move -> spread.holdsSeveral(move.from()))
                        .thenComparingInt(zoneGain)
                        .thenComparingInt(diskGain)
                        .thenComparing(wanted::test)
                        .thenComparingDouble(this::usageDifference)
                        .thenComparing(Move::to, Comparator.reverseOrder())
                        .thenComparing(Move::from, Comparator.reverseOrder()));
        next.ifPresent(this::updateUsage);
        return next;
    }

    /** Returns true if the stripe may need to be separated, but healing must first drop an excess copy of a shard. */
    public boolean awaitsHealing(Stripe stripe, int zoneLimit) {
        return hasExcessCopy(stripe) && !spread(stripe, zoneLimit).isWithinLimits();
    }

    /**
     * Chooses the copy to remove from an over-replicated chunk. With {@code consistent-hash}, that is a copy outside
     * the target nodes. With {@code round-robin}, it is the copy on the fullest node of the zone with the most copies.
     * Ties go to the newest copy.
     *
     * @param copies the chunk's copies on nodes of this plan, oldest first
     * @param wanted the number of copies to keep
     */
    public NodeId chooseSurplusCopy(ChunkRecord chunk, List<NodeId> copies, int wanted) {
        Comparator<NodeId> removalOrder = switch (strategy) {
            case CONSISTENT_HASH -> {
                List<NodeId> targetNodes =
                        Rendezvous.choose(chunk.id(), PlacementRequest.of(wanted, ExcludedNodes.NONE), targets);
                yield Comparator.<NodeId, Boolean>comparing(node -> onDiskOf(node, copies) < 2)
                        .thenComparing(targetNodes::contains);
            }
            case ROUND_ROBIN ->
                Comparator.<NodeId>comparingLong(node -> -copies.stream()
                                .filter(other -> zone(other).equals(zone(node)))
                                .count())
                        .thenComparingInt(node -> -onDiskOf(node, copies))
                        .thenComparingDouble(node -> -fullness(node, 0));
        };
        NodeId surplusCopy = copies.stream()
                .min(removalOrder.thenComparingInt(node -> -copies.indexOf(node)))
                .orElseThrow();
        bytes.merge(surplusCopy, -chunk.length(), Long::sum);
        updateLowestFullness();
        return surplusCopy;
    }

    private static boolean hasExcessCopy(Stripe stripe) {
        return stripe.shards().stream().anyMatch(shard -> shard.nodes().size() > 1);
    }

    /** Counts only the shards on nodes of this plan, because healing will move the other shards. */
    private StripeSpread spread(Stripe stripe, int zoneLimit) {
        List<NodeId> locations = stripe.shards().stream()
                .flatMap(shard -> shard.nodes().stream())
                .filter(nodes::containsKey)
                .toList();
        return new StripeSpread(locations, this::zone, zoneLimit);
    }

    private void updateUsage(Move move) {
        bytes.merge(move.from(), -move.chunk().length(), Long::sum);
        bytes.merge(move.to(), move.chunk().length(), Long::sum);
        updateLowestFullness();
    }

    private void updateLowestFullness() {
        lowestFullness = nodes.keySet().stream()
                .filter(this::isUsable)
                .mapToDouble(node -> fullness(node, 0))
                .min()
                .orElse(Double.POSITIVE_INFINITY);
    }

    /**
     * Returns true if a move from this node could even out usage. This check saves comparing each copy of a balanced
     * cluster with every node.
     */
    private boolean isFullerThanOthers(NodeId node) {
        return fullness(node, 0) - lowestFullness > TOLERANCE;
    }

    private Optional<Move> moveToTarget(ChunkRecord chunk) {
        Set<NodeId> misplaced = new HashSet<>(chunk.nodes());
        List<NodeId> missing = new ArrayList<>();
        for (NodeId node :
                Rendezvous.choose(chunk.id(), PlacementRequest.of(chunk.nodes().size(), ExcludedNodes.NONE), targets)) {
            if (!misplaced.remove(node) && isUsable(node)) {
                missing.add(node);
            }
        }
        // Prefer moves within a zone, so that the chunk does not temporarily occupy fewer zones.
        return missing.stream()
                .flatMap(to -> misplaced.stream().map(from -> new Move(chunk, from, to)))
                .min(Comparator.<Move, Boolean>comparing(move -> !inOneZone(move))
                        .thenComparingInt(move -> -diskGain(move, chunk.nodes()))
                        .thenComparing(Move::to)
                        .thenComparing(Move::from));
    }

    private Optional<Move> moveToBalance(ChunkRecord chunk) {
        Map<String, Integer> zones = new HashMap<>();
        chunk.nodes().forEach(node -> zones.merge(zone(node), 1, Integer::sum));
        int fewestInAZone = zones.isEmpty() || zones.size() < targets.zones() ? 0 : Collections.min(zones.values());
        return chunk.nodes().stream()
                .filter(from -> zones.getOrDefault(zone(from), 0) > fewestInAZone + 1
                        || isFullerThanOthers(from)
                        || onDiskOf(from, chunk.nodes()) > 1)
                .flatMap(from -> nodes.keySet().stream().map(to -> new Move(chunk, from, to)))
                .filter(move -> !chunk.nodes().contains(move.to()) && isUsable(move.to()))
                .filter(move -> isWorthwhile(move, spreadGain(move, zones)))
                .max(Comparator.<Move>comparingInt(move -> spreadGain(move, zones))
                        .thenComparingInt(move -> diskGain(move, chunk.nodes()))
                        .thenComparingDouble(this::usageDifference)
                        .thenComparing(Move::to, Comparator.reverseOrder())
                        .thenComparing(Move::from, Comparator.reverseOrder()));
    }

    /** Returns true if the move evens out usage, or improves the zone spread without targeting a fuller node. */
    private boolean isWorthwhile(Move move, int spreadGain) {
        List<NodeId> holders = move.chunk().nodes();
        return spreadGain > 0
                ? usageDifference(move) >= -TOLERANCE || diskGain(move, holders) > 0
                : spreadGain == 0 && isUseful(move, holders, this::improvesBalance);
    }

    private boolean isUseful(Move move, List<NodeId> holders, Predicate<Move> wanted) {
        int gain = diskGain(move, holders);
        return gain > 0 || (gain == 0 && wanted.test(move));
    }

    /** Returns how a move changes the spread over disks: positive is better, and negative is worse. */
    private int diskGain(Move move, List<NodeId> holders) {
        return !hasSharedDisks || disk(move.from()).equals(disk(move.to()))
                ? 0
                : onDiskOf(move.from(), holders) - onDiskOf(move.to(), holders) - 1;
    }

    /** Counts the holders on a node's disk. Returns 0 if the disks cannot make a difference. */
    private int onDiskOf(NodeId node, List<NodeId> holders) {
        return hasSharedDisks
                ? (int) holders.stream()
                        .filter(other -> disk(other).equals(disk(node)))
                        .count()
                : 0;
    }

    private String disk(NodeId node) {
        return fill(node).candidate().assumedDisk();
    }

    /** Returns how a move changes the spread over zones: positive is better, and negative is worse. */
    private int spreadGain(Move move, Map<String, Integer> zones) {
        return inOneZone(move)
                ? 0
                : zones.getOrDefault(zone(move.from()), 0) - zones.getOrDefault(zone(move.to()), 0) - 1;
    }

    /**
     * Returns true if the source is fuller than the target by more than the tolerance, and would still be at least as
     * full after the move. Nodes are compared with each other and not with their shares, because zone constraints may
     * prevent a node from reaching its share.
     */
    private boolean improvesBalance(Move move) {
        long length = move.chunk().length();
        return usageDifference(move) > TOLERANCE && fullness(move.from(), -length) >= fullness(move.to(), length);
    }

    private double usageDifference(Move move) {
        return fullness(move.from(), 0) - fullness(move.to(), 0);
    }

    /** Returns the node's usage, including {@code extraBytes}, as a fraction of its fair share. */
    private double fullness(NodeId node, long extraBytes) {
        return (bytes.getOrDefault(node, 0L) + extraBytes) / share(fill(node).candidate());
    }

    private boolean inOneZone(Move move) {
        return zone(move.from()).equals(zone(move.to()));
    }

    private String zone(NodeId node) {
        return fill(node).candidate().zone();
    }

    private boolean isUsable(NodeId node) {
        return fill(node).candidate().usable();
    }

    private double share(Candidate node) {
        return node.weight() * bytesPerWeight;
    }

    private Fill fill(NodeId node) {
        Fill fill = nodes.get(node);
        if (fill == null) {
            throw new IllegalArgumentException("Node " + node + " is not part of the rebalance plan");
        }
        return fill;
    }
}
