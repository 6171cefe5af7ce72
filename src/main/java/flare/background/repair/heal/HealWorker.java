package flare.background.repair.heal;

import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.PlacementSettings.Strategy;
import flare.config.RepairSettings;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.text.Plurals;
import flare.placement.ClassPlans;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores the wanted number of copies of each chunk, starting with the chunks that have the fewest. Also
 * reconstructs missing shards, and moves copies
 * off LOST and DRAINING nodes ({@link Evacuation}).
 *
 * <p>Each step first resolves leftover PENDING rows, which result from a coordinator crash, a late commit or an
 * unreachable target. No chunk transfer can still be running for these rows, because no other worker creates copies at
 * the same time and each step waits for its own transfers.
 */
public final class HealWorker implements Worker {

    public static final String NAME = "heal";

    /** Maximum poll interval. It is short because fast healing reduces the risk of data loss and polls are cheap. */
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(300);

    /** The ratio of time spent on urgent evacuation (chunks with one copy left) to time spent on the heal queue. */
    private static final int URGENT_SHARE = 4;

    /** Limit on {@link #aheadNanos}. Without it, a task that ran alone for days would then be starved for days. */
    private static final long MAX_AHEAD_NANOS = Duration.ofMinutes(1).toNanos();

    private final BlockingMetadata metadata;
    private final Copier copier;
    private final Evacuation evacuation;
    private final ExcessCopies excess;
    private final RepairSettings settings;
    private final HealTargets.NodeChecks checks;
    private final HealQueue queue;
    private final UnrecoverableShards unrecoverable;
    private final SourceSearch search;

    /** Checks the dropped copies of blocked chunks. Without a transfer, healing would not notice that the others fail. */
    private final SourceSearch droppedSearch;

    private final LongSupplier nanoTime;

    private long leftoversDueNanos;
    private boolean hasLeftovers;

    /** True if the last step found no work at all, so that this worker may have slept since then. */
    private boolean settled;

    private boolean evacuated;
    private long stepBeganNanos;
    /** The time that evacuation has used beyond its fair share. Negative if it has used less. */
    private long aheadNanos;

    private Consumer<List<Query.NodeUsage>> beforeStep = usages -> {};
    private BiConsumer<ChunkRecord, Map<NodeId, NodeInfo>> onCopied = (chunk, nodes) -> {};
    private long done;
    private long evacuatedCopies;
    private long copiesOnLeavingNodes;
    private Optional<String> alarm = Optional.empty();

    public HealWorker(
            BlockingMetadata metadata,
            Copier copier,
            HealTargets.NodeChecks checks,
            RepairSettings settings,
            LongSupplier nanoTime) {
        this.metadata = metadata;
        this.copier = copier;
        this.unrecoverable = new UnrecoverableShards(metadata);
        this.search = new SourceSearch(copier.badCopies()::recoverUnavailable, settings.interval(), nanoTime);
        this.droppedSearch = new SourceSearch(copier.badCopies()::recoverFromDropped, settings.interval(), nanoTime);
        this.evacuation = new Evacuation(metadata, copier, unrecoverable, search, settings, nanoTime);
        this.excess = new ExcessCopies(copier);
        this.settings = settings;
        this.checks = checks;
        this.queue = new HealQueue(metadata, search, droppedSearch::add, settings, nanoTime);
        this.nanoTime = nanoTime;
        this.stepBeganNanos = nanoTime.getAsLong();
        this.leftoversDueNanos = stepBeganNanos;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        if (settled) {
            // The time asleep must not count toward the share of either task.
            stepBeganNanos = nanoTime.getAsLong();
            settled = false;
        }
        List<Query.NodeUsage> usages = metadata.read(new Query.ListNodes());
        beforeStep.accept(usages);
        Map<NodeId, NodeInfo> nodes = nodes(usages);
        HealTargets targets = checks.of(nodes);
        unrecoverable.refresh(nodes);
        if (resolveLeftovers(nodes, targets)) {
            return new Step.Busy(0);
        }
        copiesOnLeavingNodes = usages.stream()
                .filter(usage -> Evacuation.isLeaving(usage.node()))
                .mapToLong(Query.NodeUsage::copies)
                .sum();
        if (tooManyLost(usages)) {
            // Move no data, but keep reading the queue, because a dropped copy may now be the last one.
            queue.next(new HealTargets(targets.sources(), Set.of(), targets.classes()));
            return droppedSearch.step() ? new Step.Busy(0) : new Step.Idle(settings.interval());
        }
        Optional<Step> step = isTurnToEvacuate()
                ? evacuate(usages, targets).or(() -> heal(usages, targets))
                : heal(usages, targets).or(() -> evacuate(usages, targets));
        if (step.isPresent()) {
            return step.get();
        }
        // Search only when nothing else can be done, because a search of a large disk takes minutes.
        if (droppedSearch.step() || search.step()) {
            return new Step.Busy(0);
        }
        aheadNanos = 0;
        settled = queue.isEmpty() && copiesOnLeavingNodes == 0 && !hasLeftovers;
        return settled ? Step.Idle.untilChange(pause()) : new Step.Idle(pause());
    }

    /**
     * Returns true if evacuation should run before the heal queue in this step. The two take turns, because either can
     * be busy for days while the other has urgent chunks. They share elapsed time rather than steps, because a step can
     * take anywhere from milliseconds to a minute.
     */
    private boolean isTurnToEvacuate() {
        long now = nanoTime.getAsLong();
        long took = now - stepBeganNanos;
        stepBeganNanos = now;
        aheadNanos += evacuated ? took : -took * (evacuation.isUrgent() ? URGENT_SHARE : 1);
        aheadNanos = Math.clamp(aheadNanos, -MAX_AHEAD_NANOS, MAX_AHEAD_NANOS);
        return aheadNanos < 0;
    }

    private Optional<Step> heal(List<Query.NodeUsage> usages, HealTargets targets) {
        evacuated = false;
        List<Query.RepairItem> due = queue.next(targets);
        if (due.isEmpty()) {
            return queue.isAtEnd() ? Optional.empty() : Optional.of(new Step.Busy(0));
        }
        return Optional.of(
                ExcessCopies.hasExcess(due.get(0))
                        ? new Step.Busy(trim(due, usages))
                        : StepBudget.copied(settings, copy(due, nodes(usages))));
    }

    private Optional<Step> evacuate(List<Query.NodeUsage> usages, HealTargets targets) {
        evacuated = true;
        Evacuation.Moved moved = evacuation.step(usages, targets, !queue.isAtEnd());
        done += moved.changed();
        evacuatedCopies += moved.changed();
        moved.copied().forEach(chunk -> onCopied.accept(chunk, nodes(usages)));
        return moved.more() || moved.bytes() > 0
                ? Optional.of(StepBudget.copied(settings, moved.bytes()))
                : Optional.empty();
    }

    private Duration pause() {
        return settings.interval().compareTo(MAX_POLL_INTERVAL) < 0 ? settings.interval() : MAX_POLL_INTERVAL;
    }

    /** Resolves leftover PENDING rows, except on unreachable nodes. Returns true if any was resolved. */
    private boolean resolveLeftovers(Map<NodeId, NodeInfo> nodes, HealTargets targets) {
        long now = nanoTime.getAsLong();
        if (now - leftoversDueNanos < 0) {
            return false;
        }
        boolean ended = false;
        Set<NodeId> silent = new HashSet<>();
        List<Query.PendingCopy> rows = metadata.read(new Query.ListPending(settings.batch()));
        hasLeftovers = !rows.isEmpty();
        while (!ended && !rows.isEmpty()) {
            for (Query.PendingCopy row : rows) {
                if (!silent.contains(row.node())
                        && resolve(row, nodes.get(row.node()), targets) == Copier.Settled.PENDING) {
                    silent.add(row.node());
                } else {
                    ended |= !silent.contains(row.node());
                }
            }
            // Skip to the next node, because an unreachable node may have more than a page of rows.
            NodeId last = rows.getLast().node();
            rows = metadata.read(new Query.ListPending(new NodeId(last.value() + 1), settings.batch()));
        }
        if (!ended && !silent.isEmpty()) {
            leftoversDueNanos = now + settings.interval().toNanos();
        }
        return ended;
    }

    private Copier.Settled resolve(Query.PendingCopy row, @Nullable NodeInfo node, HealTargets targets) {
        Optional<ChunkRecord> chunk = metadata.findChunk(row.chunk());
        if (chunk.isEmpty() || node == null || node.state() == NodeState.LOST) {
            return copier.abandon(row.chunk(), row.node(), row.index());
        }
        return targets.sources().contains(row.node())
                ? copier.settle(chunk.get(), row.node(), row.index())
                : Copier.Settled.PENDING;
    }

    /** Returns true if more than a third of the nodes are LOST and still have copies. Healing then stops. */
    static boolean exceedsLostLimit(long lost, long members) {
        return 3 * lost > members;
    }

    /**
     * Raises an alarm and returns true if too many nodes are LOST. When many nodes are lost at once, the cause is more
     * likely an operator error or a network failure than failed disks. Nodes whose disks were replaced do not count.
     */
    private boolean tooManyLost(List<Query.NodeUsage> usages) {
        Set<NodeId> lostNodes = Query.NodeUsage.lostWithCopies(usages);
        if (!lostNodes.isEmpty()) {
            lostNodes.removeAll(metadata.read(new Query.GetWorker(WorkerCursor.REPLACED_DISKS))
                    .cursor()
                    .nodes());
        }
        long lost = lostNodes.size();
        long members = usages.stream()
                .filter(usage -> usage.node().state() != NodeState.REMOVED)
                .count();
        alarm = exceedsLostLimit(lost, members)
                ? Optional.of(lost + " of " + Plurals.count(members, "node")
                        + (lost == 1 ? " is LOST and still has" : " are LOST and still have")
                        + " copies; repair has stopped because that is more "
                        + "than a third. Start or add nodes, or run 'flare node drain ID' for a node that "
                        + "will not come back")
                : Optional.empty();
        return alarm.isPresent();
    }

    /** Creates the missing copies and returns the bytes that were moved or verified. */
    private long copy(List<Query.RepairItem> due, Map<NodeId, NodeInfo> nodes) {
        long bytes = 0;
        List<ChunkRecord> chunks = due.stream().map(Query.RepairItem::chunk).toList();
        for (Copier.Result result : copier.copy(chunks, nodes)) {
            bytes += result.bytes();
            unrecoverable.update(result);
            if (result.unrecoverable()) {
                search.add(result.chunk().id());
            }
            if (result.succeeded()) {
                done++;
                queue.healed();
                onCopied.accept(result.chunk(), nodes);
            } else {
                queue.defer(result.chunk(), result.reason());
            }
        }
        return bytes;
    }

    /** Removes excess copies and returns the bytes read for verification. */
    private long trim(List<Query.RepairItem> due, List<Query.NodeUsage> usages) {
        Optional<ClusterState> cluster = metadata.read(new Query.GetCluster());
        int wanted = cluster.map(state -> state.settings().wantedCopies()).orElse(Integer.MAX_VALUE);
        Strategy strategy = Rebalance.strategy(cluster).orElse(Strategy.ROUND_ROBIN);
        ClassPlans plan = Rebalance.plan(strategy, usages, node -> true, checks.disks());
        Map<NodeId, NodeInfo> nodes = nodes(usages);
        List<Query.RepairItem> upToDate = due.stream()
                .filter(item -> item.chunk().shard().isPresent() || item.wanted() >= wanted)
                .toList();
        Set<ChunkId> trimmed = excess.trim(upToDate, nodes, plan);
        long bytes = 0;
        for (Query.RepairItem item : due) {
            ChunkRecord chunk = item.chunk();
            if (trimmed.contains(chunk.id())) {
                done++;
                queue.healed();
            } else if (upToDate.contains(item)) {
                queue.defer(chunk, ExcessCopies.tooFewGood(chunk));
            } else {
                // The "copies" setting was raised, but this chunk's record still has the old value.
                queue.defer(
                        chunk,
                        "chunk " + chunk.id() + " has not yet been updated to the new setting of "
                                + Plurals.count(wanted, "copy"));
            }
            bytes += upToDate.contains(item) ? chunk.length() * chunk.nodes().size() : 0;
        }
        return bytes;
    }

    static Map<NodeId, NodeInfo> nodes(List<Query.NodeUsage> usages) {
        Map<NodeId, NodeInfo> nodes = new HashMap<>();
        usages.forEach(usage -> nodes.put(usage.node().id(), usage.node()));
        return nodes;
    }

    /** Sets the listener that receives the nodes as each step sees them, before the step changes anything. */
    void beforeStep(Consumer<List<Query.NodeUsage>> listener) {
        beforeStep = listener;
    }

    /** Sets the listener for new copies. It receives the chunk's previous record and the node map. */
    void onCopied(BiConsumer<ChunkRecord, Map<NodeId, NodeInfo>> listener) {
        onCopied = listener;
    }

    /** Returns the number of copies that were moved off LOST and DRAINING nodes in this term. */
    public long evacuatedCopies() {
        return evacuatedCopies;
    }

    @Override
    public Stats stats() {
        String staying = evacuation.obstacle().isEmpty()
                ? ""
                : "cannot move some copies off LOST or DRAINING nodes: " + evacuation.obstacle();
        String note = Stream.of(alarm.isPresent() ? "" : queue.obstacle(), staying)
                .filter(obstacle -> !obstacle.isEmpty())
                .collect(Collectors.joining("; "));
        return new Stats(
                done,
                queue.left() + copiesOnLeavingNodes,
                note,
                alarm.map(Alarm::other)
                        .or(() -> evacuation.alarm().or(unrecoverable::alarm).map(Alarm::unreadableData)));
    }
}
