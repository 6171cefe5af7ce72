package flare.repair.heal;

import flare.config.PlacementSettings.Strategy;
import flare.config.RepairSettings;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.placement.RebalancePlan;
import flare.worker.BlockingMetadata;
import flare.worker.RepairOrders;
import flare.worker.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings chunks back to the copies they should have, fewest copies first, and takes copies off nodes that leave. The only
 * one that plans copies, and each step ends the pulls it began: a PENDING row found between two steps is a dead
 * coordinator's, or of a plan that was committed after its step had stopped waiting for it or whose target could not be asked,
 * and is ended first.
 */
public final class HealWorker implements Worker {

    /** At most: the sooner a copy is made again, the less can be lost, and a look costs a few small reads. */
    private static final Duration LOOK_EVERY = Duration.ofMillis(300);

    /** Of the time, a LOST node's chunks that have a single other copy get so many times as much as the queue. */
    private static final int URGENT_SHARE = 4;

    /** What one has had beyond its share and gives back, at most: it may have been the only one with work for days. */
    private static final long MOST_AHEAD_NANOS = Duration.ofMinutes(1).toNanos();

    private final BlockingMetadata ask;
    private final Copier copier;
    private final Evacuation evacuation;
    private final ExcessCopies surplus;
    private final RepairSettings settings;
    private final HealTargets.NodeChecks sight;
    private final HealQueue queue;
    private final LongSupplier nanoTime;

    private long leftoversDueNanos;
    private boolean evacuated;
    private long stepBeganNanos;
    /** The time that nodes which leave have had beyond their share; below 0, that the queue has had. */
    private long aheadNanos;

    private long done;
    private long takenFromLeavers;
    private long copiesOnLeavers;
    private Optional<String> alarm = Optional.empty();

    public HealWorker(
            BlockingMetadata ask,
            Copier copier,
            HealTargets.NodeChecks sight,
            RepairSettings settings,
            LongSupplier nanoTime) {
        this.ask = ask;
        this.copier = copier;
        this.evacuation = new Evacuation(ask, copier, settings, nanoTime);
        this.surplus = new ExcessCopies(copier);
        this.settings = settings;
        this.sight = sight;
        this.queue = new HealQueue(ask, settings, nanoTime);
        this.nanoTime = nanoTime;
        this.stepBeganNanos = nanoTime.getAsLong();
        this.leftoversDueNanos = stepBeganNanos;
    }

    @Override
    public String name() {
        return RepairOrders.HEAL;
    }

    @Override
    public Step step() {
        List<Query.NodeUsage> usages = ask.read(new Query.ListNodes());
        Map<NodeId, NodeInfo> nodes = nodes(usages);
        HealTargets prospects = sight.of(nodes.keySet());
        if (endLeftovers(nodes, prospects)) {
            return new Step.Busy(0);
        }
        copiesOnLeavers = usages.stream()
                .filter(usage -> Evacuation.leaves(usage.node()))
                .mapToLong(Query.NodeUsage::copies)
                .sum();
        if (tooManyLost(usages)) {
            return new Step.Idle(settings.interval());
        }
        Optional<Step> step = isTurnToEvacuate()
                ? evacuate(usages, prospects).or(() -> heal(usages, prospects))
                : heal(usages, prospects).or(() -> evacuate(usages, prospects));
        if (step.isEmpty()) {
            aheadNanos = 0;
        }
        return step.orElseGet(() -> new Step.Idle(pause()));
    }

    /**
     * Either may have work for days, and the other chunks with a single copy meanwhile. What is shared is time and not steps:
     * one that only looks is soon over, one that waits for a node that hangs takes a minute.
     */
    private boolean isTurnToEvacuate() {
        long now = nanoTime.getAsLong();
        long took = now - stepBeganNanos;
        stepBeganNanos = now;
        aheadNanos += evacuated ? took : -took * (evacuation.isUrgent() ? URGENT_SHARE : 1);
        aheadNanos = Math.max(-MOST_AHEAD_NANOS, Math.min(MOST_AHEAD_NANOS, aheadNanos));
        return aheadNanos < 0;
    }

    /** Empty if there is nothing to do. */
    private Optional<Step> heal(List<Query.NodeUsage> usages, HealTargets prospects) {
        evacuated = false;
        List<Query.RepairItem> due = queue.next(prospects);
        if (due.isEmpty()) {
            return queue.isAtEnd() ? Optional.empty() : Optional.of(new Step.Busy(0));
        }
        return Optional.of(new Step.Busy(ExcessCopies.isIn(due.get(0)) ? trim(due, usages) : copy(due, nodes(usages))));
    }

    /** Empty if there is nothing to do. */
    private Optional<Step> evacuate(List<Query.NodeUsage> usages, HealTargets prospects) {
        evacuated = true;
        Evacuation.Moved moved = evacuation.step(usages, prospects, !queue.isAtEnd());
        done += moved.changed();
        takenFromLeavers += moved.changed();
        return moved.more() || moved.bytes() > 0 ? Optional.of(new Step.Busy(moved.bytes())) : Optional.empty();
    }

    private Duration pause() {
        return settings.interval().compareTo(LOOK_EVERY) < 0 ? settings.interval() : LOOK_EVERY;
    }

    /** Answers whether any was ended. Those whose node can't be asked wait for it. */
    private boolean endLeftovers(Map<NodeId, NodeInfo> nodes, HealTargets prospects) {
        long now = nanoTime.getAsLong();
        if (now - leftoversDueNanos < 0) {
            return false;
        }
        boolean ended = false;
        Set<NodeId> silent = new HashSet<>();
        List<Query.PendingCopy> rows = ask.read(new Query.ListPending(settings.batch()));
        while (!ended && !rows.isEmpty()) {
            for (Query.PendingCopy row : rows) {
                if (!silent.contains(row.node()) && end(row, nodes.get(row.node()), prospects) == Copier.Settled.OPEN) {
                    silent.add(row.node());
                } else {
                    ended |= !silent.contains(row.node());
                }
            }
            // One silent node may have more of them than are read at once.
            NodeId last = rows.get(rows.size() - 1).node();
            rows = ask.read(new Query.ListPending(new NodeId(last.value() + 1), settings.batch()));
        }
        if (!ended && !silent.isEmpty()) {
            leftoversDueNanos = now + settings.interval().toNanos();
        }
        return ended;
    }

    private Copier.Settled end(Query.PendingCopy row, @Nullable NodeInfo node, HealTargets prospects) {
        Optional<ChunkRecord> chunk =
                ask.read(new Query.ListChunks(row.chunk().blob(), row.chunk().ordinal(), 1)).stream()
                        .filter(record -> record.id().equals(row.chunk()))
                        .findFirst();
        if (chunk.isEmpty() || node == null || node.state() == NodeState.LOST) {
            return copier.giveUp(row.chunk(), row.node(), row.index());
        }
        return prospects.sources().contains(row.node())
                ? copier.settle(chunk.get(), row.node(), row.index())
                : Copier.Settled.OPEN;
    }

    /** Whether so many nodes LOST with copies, of all members, stop repair. */
    static boolean isMistake(long lost, long members) {
        return 3 * lost > members;
    }

    /** Losing this many at once is more likely a mistake or a network than so many dead disks. */
    private boolean tooManyLost(List<Query.NodeUsage> usages) {
        long lost = usages.stream()
                .filter(usage -> usage.node().state() == NodeState.LOST && usage.copies() > 0)
                .count();
        long members = usages.stream()
                .filter(usage -> usage.node().state() != NodeState.REMOVED)
                .count();
        alarm = isMistake(lost, members)
                ? Optional.of(lost + " of " + members
                        + " nodes are LOST with copies: more than a third stops repair. Start or"
                        + " add nodes, or have it go on: 'flare node drain ID' of one that does not come back")
                : Optional.empty();
        return alarm.isPresent();
    }

    /** Answers the bytes moved. */
    private long copy(List<Query.RepairItem> due, Map<NodeId, NodeInfo> nodes) {
        long bytes = 0;
        List<ChunkRecord> chunks = due.stream().map(Query.RepairItem::chunk).toList();
        for (Copier.Result result : copier.copy(chunks, nodes)) {
            if (result.made()) {
                bytes += result.chunk().length();
                done++;
                queue.healed();
            } else {
                queue.defer(result.chunk(), result.why());
            }
        }
        return bytes;
    }

    /** Answers the bytes read to verify what stays. */
    private long trim(List<Query.RepairItem> due, List<Query.NodeUsage> usages) {
        Optional<ClusterState> cluster = ask.read(new Query.GetCluster());
        int wanted = cluster.map(state -> state.settings().wantedCopies()).orElse(Integer.MAX_VALUE);
        Strategy strategy = Rebalance.strategy(cluster).orElse(Strategy.ROUND_ROBIN);
        RebalancePlan plan = Rebalance.plan(strategy, usages, node -> true);
        Map<NodeId, NodeInfo> nodes = nodes(usages);
        List<Query.RepairItem> sure =
                due.stream().filter(item -> item.wanted() >= wanted).toList();
        Set<ChunkId> trimmed = surplus.trim(sure, nodes, plan);
        long bytes = 0;
        for (Query.RepairItem item : due) {
            ChunkRecord chunk = item.chunk();
            if (trimmed.contains(chunk.id())) {
                done++;
                queue.healed();
            } else if (sure.contains(item)) {
                queue.defer(chunk, ExcessCopies.tooFewGood(chunk));
            } else {
                // More copies are wanted again since, which its row does not say yet.
                queue.defer(chunk, "chunk " + chunk.id() + " is about to want " + wanted + " copies");
            }
            bytes += sure.contains(item) ? chunk.length() * chunk.nodes().size() : 0;
        }
        return bytes;
    }

    private static Map<NodeId, NodeInfo> nodes(List<Query.NodeUsage> usages) {
        Map<NodeId, NodeInfo> nodes = new HashMap<>();
        usages.forEach(usage -> nodes.put(usage.node().id(), usage.node()));
        return nodes;
    }

    /** Copies that it has had taken from nodes that leave. */
    public long takenFromLeavers() {
        return takenFromLeavers;
    }

    @Override
    public Tally tally() {
        String staying =
                evacuation.obstacle().isEmpty() ? "" : "copies stay on nodes that leave: " + evacuation.obstacle();
        String note = Stream.of(queue.obstacle(), staying)
                .filter(obstacle -> !obstacle.isEmpty())
                .collect(Collectors.joining("; "));
        return new Tally(done, queue.left() + copiesOnLeavers, note, alarm);
    }
}
