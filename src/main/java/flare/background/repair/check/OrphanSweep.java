package flare.background.repair.check;

import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.SavedScan;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.text.Plurals;
import flare.telemetry.CrashPoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds orphans, which are copies that nothing refers to or can ever refer to again, and marks them FREED so that
 * reclaim deletes them (invariant I14). Each page of a node's inventory is read first and then classified by a
 * linearizable query. Unrecorded copies of live chunks are passed to {@link UnlocatedCopies}.
 *
 * <p>A pass first counts the orphans on all nodes, and then scans the affected nodes again to free them. It can
 * therefore detect an excessive number of orphans before it frees any, without keeping their ids in memory. The delay
 * between the phases is safe, because an orphan never becomes live again and the state machine rechecks each one.
 *
 * <p>A chunk from an unknown session, or too many orphans in one pass, indicates a disk from another cluster or lost
 * metadata. The sweep then stops until an operator resumes it. Orphans on a node that was LOST for a time are expected,
 * and do not count toward the limit. Neither do unrecorded copies of live chunks, which reclaim leaves behind during a
 * rebuild and which are freed only after the recorded copies were verified.
 */
public final class OrphanSweep implements Worker {

    public static final String NAME = "orphan-sweep";

    record Findings(long checked, long orphans, long inFlight, List<String> skippedNodes) {

        private String summary() {
            return "last pass: " + Plurals.count(orphans, "orphan") + " among " + Plurals.count(checked, "chunk") + ", "
                    + inFlight + " being written"
                    + (skippedNodes.isEmpty() ? "" : "; skipped: " + String.join(", ", skippedNodes));
        }
    }

    /** Maximum number of timeouts per inventory page. A large node can take minutes to produce the first page. */
    static final int MAX_TIMEOUTS = 40;

    private static final Duration RESUME_LIMIT = Duration.ofMinutes(1);
    private static final Duration DEFAULT_INTERVAL = Duration.ofHours(1);

    /** With the default interval, long passes start this many times their duration apart. */
    private static final int PERIOD_FACTOR = 10;

    /** Caps the pause between passes, because the duration of a pass includes time spent waiting for nodes. */
    private static final Duration MAX_PAUSE = Duration.ofDays(1);

    private static final class Visit {
        final Query.NodeUsage usage;
        Optional<ChunkId> after = Optional.empty();
        /** The number of further orphans expected on this node because copies were freed while it was LOST. */
        long expected;
        /** Number of consecutive timeouts. */
        int unanswered;

        Visit(Query.NodeUsage usage) {
            this.usage = usage;
            this.expected = usage.leftBehind();
        }

        NodeId node() {
            return usage.node().id();
        }
    }

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final UnlocatedCopies unlocated;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;
    private final long term;

    /** Empty for a sweep on demand, which must cover everything, and runs next to the scheduled one. */
    private Optional<SavedScan> saved;

    private final Deque<Visit> nodesLeft = new ArrayDeque<>();
    private @Nullable Visit node;
    private boolean limitLifted;

    private final Deque<Query.NodeUsage> withOrphans = new ArrayDeque<>();
    private SweepCounts pass = new SweepCounts();
    private long passBeganNanos;
    private long copies;
    private final List<String> skipped = new ArrayList<>();
    private Optional<Findings> lastPass = Optional.empty();
    private long nextPassNanos;
    private Optional<Alarm> alarm = Optional.empty();
    /** The id of the latest start request when the sweep stopped. Only a newer request restarts the sweep. */
    private OptionalLong startBeforeAlarm = OptionalLong.empty();

    private long freed;
    private long adopted;

    public OrphanSweep(
            BlockingMetadata metadata,
            DataNodes dataNodes,
            UnlocatedCopies unlocated,
            RepairSettings settings,
            LongSupplier nanoTime,
            long term) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.unlocated = unlocated;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
        this.saved = Optional.of(new SavedScan(metadata, NAME, nanoTime, term));
        // Start the first pass immediately, because crashes leave orphans and most elections follow a crash.
        this.nextPassNanos = nanoTime.getAsLong();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        if (alarm.isPresent()) {
            return awaitConfirmation();
        }
        if (node == null) {
            return nextNode();
        }
        return sweepPage(node);
    }

    Optional<Findings> lastPass() {
        return lastPass;
    }

    boolean passEnded() {
        return node == null && nodesLeft.isEmpty();
    }

    public Optional<String> alarm() {
        return alarm.map(Alarm::text);
    }

    public void passNow() {
        saved = Optional.empty();
        nextPassNanos = nanoTime.getAsLong();
    }

    /** Waits for an operator to restart the stopped sweep, then starts a pass without a limit on orphans. */
    private Step awaitConfirmation() {
        long lastStart = metadata.read(new Query.GetWorker(NAME)).started();
        if (startBeforeAlarm.isEmpty()) {
            startBeforeAlarm = OptionalLong.of(lastStart);
        }
        if (startBeforeAlarm.getAsLong() == lastStart) {
            return new Step.Idle(settings.interval());
        }
        limitLifted = true;
        beginPass();
        startBeforeAlarm = OptionalLong.empty();
        alarm = Optional.empty();
        return new Step.Busy(0);
    }

    private Step nextNode() {
        node = nodesLeft.poll();
        if (node != null) {
            return new Step.Busy(0);
        }
        long now = nanoTime.getAsLong();
        if (now - nextPassNanos >= 0) {
            beginPass();
            return new Step.Busy(0);
        }
        Duration untilNext = Duration.ofNanos(nextPassNanos - now);
        return Step.Idle.untilChangeOr(
                untilNext, untilNext.compareTo(settings.interval()) < 0 ? untilNext : settings.interval());
    }

    private void beginPass() {
        node = null;
        nodesLeft.clear();
        withOrphans.clear();
        skipped.clear();
        pass = new SweepCounts();
        passBeganNanos = nanoTime.getAsLong();
        List<Visit> visits = metadata.read(new Query.ListNodes()).stream()
                .filter(usage -> serves(usage.node()))
                .map(Visit::new)
                .toList();
        Optional<SavedScan.Position> position = saved.flatMap(
                scan -> scan.begin(visits.stream().map(Visit::node).toList().toString()));
        nodesLeft.addAll(visits);
        copies = visits.stream().mapToLong(visit -> visit.usage.copies()).sum();
        nextPassNanos = nanoTime.getAsLong() + settings.orphanInterval().toNanos();
        position.filter(this::isRecent).ifPresent(this::resume);
        advancePhaseIfDone();
    }

    /** An old position may come from restored metadata, for which all orphans must be counted before any is freed. */
    private boolean isRecent(SavedScan.Position position) {
        return Math.abs(System.currentTimeMillis() - position.number("time")) < RESUME_LIMIT.toMillis();
    }

    private void resume(SavedScan.Position position) {
        pass = SweepCounts.of(position);
        for (Visit visit : List.copyOf(nodesLeft)) {
            int order = Long.compare(visit.node().value(), position.number("node"));
            if (order <= 0 && pass.orphans > 0) {
                withOrphans.add(visit.usage);
            }
            if (order < 0) {
                nodesLeft.remove(visit);
            } else if (order == 0) {
                visit.after = Optional.of(position.after());
                visit.expected = position.number("expected");
            }
        }
    }

    /** Saves the position if all nodes with lower ids are done. */
    private void save(Visit visit) {
        if (skipped.isEmpty()
                && nodesLeft.stream().allMatch(other -> other.node().compareTo(visit.node()) > 0)) {
            Map<String, Long> numbers = new HashMap<>(pass.toNumbers());
            numbers.put("node", (long) visit.node().value());
            numbers.put("expected", visit.expected);
            numbers.put("time", System.currentTimeMillis());
            saved.ifPresent(scan -> scan.reached(visit.after, numbers));
        }
    }

    private static boolean serves(NodeInfo node) {
        return node.state() == NodeState.ACTIVE || node.state() == NodeState.DRAINING;
    }

    private Step sweepPage(Visit visit) {
        Optional<DataNode> dataNode = dataNodes.find(visit.node());
        List<ChunkId> page;
        try {
            page = dataNode.isEmpty()
                    ? List.of()
                    : metadata.await(dataNode.get().inventory(visit.after, settings.batch()));
        } catch (DataNodeException e) {
            skip("node " + visit.node() + ": " + e.getMessage());
            return new Step.Busy(0);
        } catch (FlareException e) {
            return retryLater(visit, e);
        }
        if (dataNode.isEmpty()) {
            skip("node " + visit.node() + " is unknown to this process");
            return new Step.Busy(0);
        }
        visit.unanswered = 0;
        Found found = orphans(visit, page);
        long bytes = 0;
        if (pass.freeing) {
            bytes = resolveUnlocated(visit, found.unlocated);
        } else if (alarm.isEmpty()) {
            countOrFree(visit, found.unlocated, false);
        }
        if (alarm.isEmpty()) {
            countOrFree(visit, found.orphans, true);
        }
        if (alarm.isPresent()) {
            return new Step.Busy(bytes);
        }
        if (page.size() < settings.batch()) {
            node = null;
            advancePhaseIfDone();
        } else {
            visit.after = Optional.of(page.getLast());
            save(visit);
        }
        return new Step.Busy(bytes);
    }

    private record Found(List<ChunkId> orphans, List<ChunkId> unlocated) {}

    private Found orphans(Visit visit, List<ChunkId> page) {
        Found found = new Found(new ArrayList<>(), new ArrayList<>());
        if (page.isEmpty()) {
            return found;
        }
        List<CopyStatus> statuses = metadata.read(new Query.ExplainCopies(visit.node(), page));
        pass.checked += pass.freeing ? 0 : page.size();
        for (int i = 0; i < page.size(); i++) {
            switch (statuses.get(i)) {
                case ORPHAN -> found.orphans.add(page.get(i));
                case UNLOCATED -> found.unlocated.add(page.get(i));
                case IN_FLIGHT -> pass.inFlight += pass.freeing ? 0 : 1;
                case UNKNOWN_SESSION ->
                    stop(Alarm.other("node " + visit.node() + " has chunk " + page.get(i)
                            + " from an unknown session; the disk belongs to another cluster, or metadata was lost"));
                case LOCATED, PENDING, FREED -> {}
            }
        }
        return found;
    }

    /**
     * Adds unrecorded copies to their chunks' records or frees them, and returns the bytes read. A copy may be freed
     * only if the chunk's other copies were just verified. This method therefore works in small batches, because
     * verifying a whole page can take minutes.
     */
    private long resolveUnlocated(Visit visit, List<ChunkId> copies) {
        Set<NodeId> silent = new HashSet<>();
        long bytes = 0;
        for (int from = 0; from < copies.size() && alarm.isEmpty(); from += settings.parallel()) {
            List<ChunkId> batch = copies.subList(from, Math.min(copies.size(), from + settings.parallel()));
            UnlocatedCopies.Resolution sorted = unlocated.resolve(batch, visit.node(), silent);
            bytes += sorted.bytes();
            adopted += sorted.adopted();
            countOrFree(visit, sorted.spare(), false);
        }
        return bytes;
    }

    /** Counts the orphans in the first phase and frees them in the second. Stops the sweep if there are too many. */
    private void countOrFree(Visit visit, List<ChunkId> found, boolean isLimited) {
        if (found.isEmpty()) {
            return;
        }
        long expected = Math.min(visit.expected, found.size());
        visit.expected -= expected;
        long inPass = (isLimited ? found.size() - expected : 0) + (pass.freeing ? pass.freed : pass.unexpected);
        long limit = Math.max(settings.orphanStopCount(), (long) (settings.orphanStopShare() * copies));
        if (!limitLifted && inPass > limit) {
            stop(Alarm.deletionStopped("found more than " + Plurals.count(limit, "orphan") + ", most recently on node "
                    + visit.node() + "; if they can be deleted, run 'flare repair resume --orphans'"));
        } else if (pass.freeing) {
            freed += metadata.submit(new Command.FreeOrphans(visit.node(), found, term))
                    .size();
            pass.freed = inPass;
            CrashPoint.FREED_COMMITTED.reached();
        } else {
            pass.orphans += found.size();
            pass.unexpected = inPass;
            if (!withOrphans.contains(visit.usage)) {
                withOrphans.add(visit.usage);
            }
        }
    }

    private void stop(Alarm reason) {
        saved.ifPresent(SavedScan::end);
        alarm = Optional.of(reason);
        node = null;
        nodesLeft.clear();
    }

    /** Retries a slow node after the others. The node keeps building its inventory in the meantime. */
    private Step retryLater(Visit slow, FlareException failure) {
        boolean othersAreLeft = !nodesLeft.isEmpty();
        slow.unanswered++;
        if (slow.unanswered == MAX_TIMEOUTS) {
            skip("node " + slow.node() + ": " + failure.getMessage());
        } else {
            nodesLeft.add(slow);
            node = null;
        }
        return othersAreLeft ? new Step.Busy(0) : new Step.Idle(settings.interval());
    }

    private void skip(String reason) {
        skipped.add(reason);
        node = null;
        advancePhaseIfDone();
    }

    private void advancePhaseIfDone() {
        if (!nodesLeft.isEmpty()) {
            return;
        }
        if (!pass.freeing && !withOrphans.isEmpty()) {
            pass.freeing = true;
            withOrphans.forEach(usage -> nodesLeft.add(new Visit(usage)));
            return;
        }
        saved.ifPresent(SavedScan::end);
        long tookNanos = nanoTime.getAsLong() - passBeganNanos;
        if (settings.orphanInterval().equals(DEFAULT_INTERVAL)) {
            nextPassNanos = passBeganNanos
                    + Math.clamp(
                            PERIOD_FACTOR * tookNanos, DEFAULT_INTERVAL.toNanos(), tookNanos + MAX_PAUSE.toNanos());
        }
        limitLifted = false;
        lastPass = Optional.of(new Findings(pass.checked, pass.orphans, pass.inFlight, List.copyOf(skipped)));
    }

    long adopted() {
        return adopted;
    }

    @Override
    public Stats stats() {
        String note = alarm.map(reason -> "stopped")
                .orElseGet(() -> node == null ? lastPass.map(Findings::summary).orElse("") : "node " + node.node());
        return new Stats(
                freed, nodesLeft.size() + (node == null ? 0 : 1), note, alarm, alarm.isEmpty() && node == null);
    }
}
