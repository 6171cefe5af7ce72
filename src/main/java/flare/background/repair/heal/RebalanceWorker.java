package flare.background.repair.heal;

import flare.background.repair.copies.CopyRemoval;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.SavedScan;
import flare.background.worker.Worker;
import flare.config.PlacementSettings.Strategy;
import flare.config.RepairSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import flare.placement.ClassPlans;
import flare.placement.RebalancePlan;
import flare.placement.RebalancePlan.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Moves copies after the node map changes. Scans all chunks until a scan finds no misplaced copy, and then records that
 * the cluster is balanced. The old copy is dropped after the new one is verified and committed (invariant I15).
 */
public final class RebalanceWorker implements Worker {

    /** Minimum backoff after a scan that could not move some copies, as a multiple of the repair interval. */
    private static final int BLOCKED_INTERVALS = 15;

    /** Rebalancing stops waiting for evacuation if evacuation makes no progress for this many repair intervals. */
    private static final int STUCK_INTERVALS = 60;

    /**
     * Inputs from the node map and from healing.
     *
     * @param usable true for nodes that can accept copies now
     * @param disks the physical disk of each node, or an empty string if it is unknown
     * @param evacuated number of copies that healing has moved off LOST and DRAINING nodes in this term
     */
    public record Conditions(Predicate<NodeId> usable, Function<NodeId, String> disks, LongSupplier evacuated) {}

    private final BlockingMetadata metadata;
    private final Copier copier;
    private final Conditions conditions;
    private final RepairSettings settings;
    private final long term;
    private final WalkBackoff<Set<NodeId>> backoff;

    private final LongSupplier nanoTime;

    private final SavedScan saved;
    private long evacuated;
    private long stuckSinceNanos;
    private boolean noneWasLeaving;
    private long walkedFor;
    private long returns;
    /**
     * The earliest time at which a node's recovery may trigger another scan. This limits the scan frequency, because a
     * nearly full node can switch between usable and unusable every few seconds.
     */
    private long nextReturnNanos;

    private Optional<ChunkId> after = Optional.empty();
    private boolean atEnd;
    private long movedInWalk;
    private String blocked = "";

    private long done;
    private long left = -1;
    private String note = "";

    public RebalanceWorker(
            BlockingMetadata metadata,
            Copier copier,
            Conditions conditions,
            RepairSettings settings,
            LongSupplier nanoTime,
            long term) {
        this.metadata = metadata;
        this.copier = copier;
        this.conditions = conditions;
        this.settings = settings;
        this.term = term;
        this.saved = new SavedScan(metadata, WorkerCursor.REBALANCE, nanoTime, term);
        this.nanoTime = nanoTime;
        this.stuckSinceNanos = nanoTime.getAsLong();
        this.nextReturnNanos = stuckSinceNanos;
        this.backoff = new WalkBackoff<>(settings.interval().multipliedBy(BLOCKED_INTERVALS), nanoTime);
    }

    @Override
    public String name() {
        return WorkerCursor.REBALANCE;
    }

    @Override
    public Step step() {
        Query.WorkerState stored = metadata.read(new Query.GetWorker(name()));
        Optional<ClusterState> cluster = metadata.read(new Query.GetCluster());
        Optional<Strategy> strategy = Rebalance.strategy(cluster);
        List<Query.NodeUsage> usages = metadata.read(new Query.ListNodes());
        if (strategy.isEmpty()) {
            return idle("");
        }
        if (stored.paused()) {
            return idle("canceled; run 'flare rebalance start' to continue");
        }
        List<Query.NodeUsage> leaving = usages.stream()
                .filter(usage -> usage.copies() > 0 && usage.node().state() != NodeState.ACTIVE)
                .toList();
        if (!areStuck(leaving, usages)) {
            NodeInfo node = leaving.get(0).node();
            return idle("waiting until node " + node.id() + ", which is " + node.state() + ", has no copies left");
        }
        if (Rebalance.hasFinished(stored)
                && stored.cursor().number(Rebalance.SHARED_DISKS) == 0
                && Rebalance.plan(strategy.get(), usages, node -> true, conditions.disks())
                        .hasSharedDisks()) {
            metadata.submit(new Command.ControlWorker(name(), Command.WorkerAction.START));
            return new Step.Busy(0);
        }
        long returnsNow = ReturnWatch.returns(metadata);
        boolean onlyReturns = Rebalance.isBalanced(stored, returns) && nanoTime.getAsLong() - nextReturnNanos < 0;
        if (Rebalance.isBalanced(stored, returnsNow) || onlyReturns) {
            left = 0;
            Step idle = idle("");
            boolean settled = leaving.isEmpty() && Rebalance.isBalanced(stored, returnsNow);
            return settled ? Step.Idle.untilChange(settings.interval()) : idle;
        }
        Set<NodeId> usableNodes = usages.stream()
                .map(usage -> usage.node().id())
                .filter(conditions.usable())
                .collect(Collectors.toSet());
        long wanted = Rebalance.latestRequest(stored);
        if (walkedFor != wanted) {
            // Save the request number before scanning, so that a node change during the scan counts as a new request.
            save(Map.of(Rebalance.WALKED, wanted));
            walkedFor = wanted;
            beginWalk();
        } else if (backoff.isActive(usableNodes)) {
            return new Step.Idle(settings.interval());
        }
        if (after.isEmpty()) {
            // Read the count of node recoveries only when a scan starts. Otherwise a flapping node could prevent the
            // scan from ever finishing.
            returns = returnsNow;
            backoff.startWalk(usableNodes);
            after = saved.begin(Long.toString(wanted)).map(SavedScan.Position::after);
            // Only a whole scan without a move proves the balance.
            movedInWalk += after.isPresent() ? 1 : 0;
        }
        saved.reached(after, Map.of());
        if (!leaving.isEmpty()) {
            blocked = "node " + leaving.get(0).node().id() + " still has copies that cannot be moved now";
        }
        ClassPlans plan = Rebalance.plan(strategy.get(), usages, usableNodes::contains, conditions.disks());
        CodingPolicy coding = cluster.orElseThrow().settings().coding();
        long bytes = backoff.timed(() -> walk(plan, coding, usages));
        return atEnd ? endWalk(plan, bytes) : StepBudget.copied(settings, bytes);
    }

    /**
     * Returns true if rebalancing may proceed, because evacuation has nothing to do or has made no progress for a
     * while. Evacuation can be stuck indefinitely, for example if a chunk's last copy is on an unreadable node.
     */
    private boolean areStuck(List<Query.NodeUsage> leaving, List<Query.NodeUsage> all) {
        long now = nanoTime.getAsLong();
        long before = evacuated;
        evacuated = conditions.evacuated().getAsLong();
        long lost = leaving.stream()
                .filter(usage -> usage.node().state() == NodeState.LOST)
                .count();
        long members = all.stream()
                .filter(usage -> usage.node().state() != NodeState.REMOVED)
                .count();
        if (noneWasLeaving && now - stuckSinceNanos > settings.interval().toNanos()) {
            // This worker has slept, and the evacuation began only when it was woken.
            stuckSinceNanos = now - settings.interval().toNanos();
        }
        noneWasLeaving = leaving.isEmpty();
        if (leaving.isEmpty() || evacuated != before || HealWorker.exceedsLostLimit(lost, members)) {
            stuckSinceNanos = now;
        }
        return leaving.isEmpty()
                || now - stuckSinceNanos > STUCK_INTERVALS * settings.interval().toNanos();
    }

    private void save(Map<String, Long> numbers) {
        metadata.submit(new Command.SaveCursor(name(), new WorkerCursor("", numbers), term));
    }

    private Step idle(String reason) {
        walkedFor = 0;
        note = reason;
        return new Step.Idle(settings.interval());
    }

    private void beginWalk() {
        saved.end();
        after = Optional.empty();
        movedInWalk = 0;
        blocked = "";
    }

    /** Scans one page and returns the bytes moved. */
    private long walk(ClassPlans plan, CodingPolicy coding, List<Query.NodeUsage> usages) {
        atEnd = false;
        List<ChunkRecord> page = metadata.read(new Query.ScanChunks(after, StepBudget.pageSize(settings)));
        left = plan.surplusCopies(
                usages.stream().collect(Collectors.toMap(usage -> usage.node().id(), Query.NodeUsage::copies)));
        List<Move> moves = new ArrayList<>();
        StepBudget budget = new StepBudget(settings);
        // Plan each stripe at its last shard, so that the scan position is never inside a stripe.
        Map<ChunkId, Stripe> stripesByLastShard = new HashMap<>();
        Stripe.allOf(page)
                .forEach(stripe ->
                        stripesByLastShard.put(stripe.shards().getLast().id(), stripe));
        for (ChunkRecord chunk : page) {
            Stripe stripe = stripesByLastShard.get(chunk.id());
            if (stripe == null && chunk.shard().isPresent()) {
                continue;
            }
            after = Optional.of(chunk.id());
            Optional<Move> next = stripe == null
                    ? plan.of(chunk.nodes()).move(chunk)
                    : planStripe(plan.of(stripe.nodes()), stripe, coding);
            next.ifPresent(move -> {
                moves.add(move);
                budget.add(move.chunk());
            });
            if (budget.isFull()) {
                // Leave the rest of the page to the next step, so that the rate limit applies.
                return move(moves, usages);
            }
        }
        atEnd = page.size() < StepBudget.pageSize(settings);
        return move(moves, usages);
    }

    private Optional<Move> planStripe(RebalancePlan plan, Stripe stripe, CodingPolicy coding) {
        int zoneLimit = coding.zoneLimit(stripe.coding());
        if (plan.awaitsHealing(stripe, zoneLimit)) {
            blocked = "waiting until healing drops an excess copy in the stripe at chunk " + stripe.id();
        }
        return plan.move(stripe, zoneLimit);
    }

    private Step endWalk(ClassPlans plan, long bytes) {
        boolean moved = movedInWalk > 0;
        // Back off if a move failed, because each immediate retry could transfer the whole chunk again.
        String obstacle = blocked.isEmpty() && !moved
                ? plan.blockedReason(ReturnWatch.awaited(metadata)).orElse("")
                : blocked;
        beginWalk();
        if (!obstacle.isEmpty()) {
            note = obstacle;
            backoff.begin(!moved);
            return new Step.Idle(settings.interval());
        }
        if (moved) {
            return StepBudget.copied(settings, bytes);
        }
        nextReturnNanos = nanoTime.getAsLong()
                + backoff.worked().multipliedBy(WalkBackoff.DURATION_FACTOR).toNanos();
        Map<String, Long> numbers = new HashMap<>(
                Map.of(Rebalance.WALKED, walkedFor, Rebalance.BALANCED, walkedFor, Rebalance.RETURNS, returns));
        if (plan.hasSharedDisks()) {
            numbers.put(Rebalance.SHARED_DISKS, 1L);
        }
        save(numbers);
        left = 0;
        return idle("");
    }

    /** Executes the moves and returns the bytes moved. */
    private long move(List<Move> moves, List<Query.NodeUsage> usages) {
        Map<NodeId, NodeInfo> nodes = HealWorker.nodes(usages);
        Map<ChunkRecord, NodeId> targets = new LinkedHashMap<>();
        Map<ChunkRecord, NodeId> sources = new HashMap<>();
        for (Move move : moves) {
            targets.put(move.chunk(), move.to());
            sources.put(move.chunk(), move.from());
        }
        long bytes = 0;
        note = "";
        List<CopyRemoval.RedundantCopy> replaced = new ArrayList<>();
        for (Copier.Result result : copy(targets, nodes)) {
            Optional<CopyRemoval.RedundantCopy> old =
                    Optional.ofNullable(sources.get(result.chunk())).flatMap(result::replacedCopy);
            old.ifPresent(replaced::add);
            bytes += result.verifiedBytes();
            if (result.succeeded()) {
                bytes += result.chunk().length();
            }
            if (old.isEmpty()) {
                // If the new copy was created, the chunk now has an excess copy, and healing decides which one to drop.
                blocked = result.succeeded()
                        ? "chunk " + result.chunk().id() + " could not be read on nodes " + result.failed()
                        : result.reason();
                note = blocked;
            }
        }
        int moved = copier.drop(replaced).size();
        movedInWalk += moved;
        done += moved;
        return bytes;
    }

    private List<Copier.Result> copy(Map<ChunkRecord, NodeId> targets, Map<NodeId, NodeInfo> nodes) {
        try {
            return copier.copyTo(targets, nodes);
        } catch (FlareException e) {
            // Remember the failure. The scan skips these chunks, so it must not report the cluster as balanced.
            blocked = String.valueOf(e.getMessage());
            throw e;
        }
    }

    @Override
    public Stats stats() {
        return new Stats(done, left, note, Optional.empty());
    }
}
