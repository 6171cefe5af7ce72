package flare.background.repair.heal;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.RebuildProgress;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Runs the steps of {@link HealWorker}, and stores the {@link RebuildProgress} of the data that it rebuilds. */
public final class RebuildTracker implements Worker {

    /** Limits writes to the Raft log. The start, first progress and completion of a rebuild are saved immediately. */
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(2);

    private final HealWorker heal;
    private final BlockingMetadata metadata;
    private final Predicate<NodeId> healthy;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final long term;

    private boolean resumed;
    /** The stored progress of the rebuild that is running. */
    private Optional<RebuildProgress> running = Optional.empty();

    private long unsavedBytes;
    private long unsavedNanos;
    private long workingSinceNanos;
    private boolean wasBusy;
    private long savedAtNanos;

    /** @param healthy true if the node passes its health checks, even if it is marked DRAINING or LOST */
    public RebuildTracker(
            HealWorker heal,
            BlockingMetadata metadata,
            Predicate<NodeId> healthy,
            LongSupplier nanoTime,
            InstantSource clock,
            long term) {
        this.heal = heal;
        this.metadata = metadata;
        this.healthy = healthy;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.term = term;
        this.savedAtNanos = nanoTime.getAsLong();
        heal.beforeStep(this::saveStart);
        heal.onCopied(this::count);
    }

    @Override
    public String name() {
        return heal.name();
    }

    @Override
    public Step step() {
        if (!resumed) {
            running = RebuildProgress.of(metadata.read(new Query.GetWorker(RebuildProgress.CURSOR))
                            .cursor())
                    .filter(progress -> !progress.isFinished());
            resumed = true;
        }
        if (!wasBusy) {
            workingSinceNanos = nanoTime.getAsLong();
        }
        wasBusy = false;
        Step step = heal.step();
        wasBusy = step instanceof Step.Busy;
        if (unsavedBytes > 0 || running.isPresent()) {
            saveIfDue();
        }
        return step;
    }

    /** Counts a new copy if it replaces a lost one. Ordinary drains and changes of the copies setting do not count. */
    private void count(ChunkRecord chunk, Map<NodeId, NodeInfo> nodes) {
        if (chunk.nodes().isEmpty()
                || chunk.nodes().stream().map(nodes::get).anyMatch(node -> node != null && hasFailed(node))) {
            long now = nanoTime.getAsLong();
            unsavedBytes += chunk.length();
            unsavedNanos += now - workingSinceNanos;
            workingSinceNanos = now;
        }
    }

    /**
     * Records a rebuild before its first copy. The replacement of a disk often changes the leader, and the next leader
     * could otherwise not report the end of a short rebuild.
     */
    private void saveStart(List<Query.NodeUsage> usages) {
        if (running.isEmpty()) {
            long left = leftBytes(usages);
            if (left > 0) {
                save(left);
            }
        }
    }

    private void saveIfDue() {
        long left = leftBytes(metadata.read(new Query.ListNodes()));
        boolean due = unsavedBytes > 0
                && (savedBytes() == 0 || nanoTime.getAsLong() - savedAtNanos >= SAVE_INTERVAL.toNanos());
        if (left == 0 || due) {
            save(left);
        }
    }

    private void save(long left) {
        RebuildProgress progress = new RebuildProgress(
                savedBytes() + unsavedBytes,
                left,
                running.map(RebuildProgress::workedMillis).orElse(0L)
                        + Duration.ofNanos(unsavedNanos).toMillis(),
                clock.millis());
        metadata.submit(new Command.SaveCursor(RebuildProgress.CURSOR, progress.toCursor(), term));
        running = progress.isFinished() ? Optional.empty() : Optional.of(progress);
        unsavedBytes = 0;
        unsavedNanos = 0;
        savedAtNanos = nanoTime.getAsLong();
    }

    private long savedBytes() {
        return running.map(RebuildProgress::doneBytes).orElse(0L);
    }

    private long leftBytes(List<Query.NodeUsage> usages) {
        long onFailedNodes = usages.stream()
                .filter(usage -> hasFailed(usage.node()))
                .mapToLong(Query.NodeUsage::bytes)
                .sum();
        return onFailedNodes
                + RebuildProgress.estimateMissingBytes(
                        metadata.read(new Query.GetStripeCounts()).missingShards(),
                        usages.stream().mapToLong(Query.NodeUsage::bytes).sum(),
                        usages.stream().mapToLong(Query.NodeUsage::copies).sum());
    }

    private boolean hasFailed(NodeInfo node) {
        return node.state() == NodeState.LOST || (node.state() == NodeState.DRAINING && !healthy.test(node.id()));
    }

    @Override
    public Stats stats() {
        return heal.stats();
    }
}
