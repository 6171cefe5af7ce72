package flare.background.history;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.background.worker.Worker.Stats;
import flare.background.worker.Worker.Step;
import flare.metadata.ChangeSignal;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.TimeGaps;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryJob;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongSupplier;

/** Deletes history that has expired. It never deletes history to make space (invariant U4). */
public final class HistoryTrimWorker implements Worker {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration PLAN_INTERVAL = Duration.ofMinutes(5);
    private static final int BATCH_SIZE = 500;

    private final BlockingMetadata metadata;
    private final LongSupplier nanoTime;

    /** The commands of the current pass. Each is repeated until it deletes nothing. */
    private final Queue<HistoryCommand.TrimHistory> pending = new ArrayDeque<>();

    private long plannedNanos;
    private Duration untilDue = Duration.ZERO;
    private long deleted;
    private String note = "";

    public HistoryTrimWorker(BlockingMetadata metadata, LongSupplier nanoTime) {
        this.metadata = metadata;
        this.nanoTime = nanoTime;
        this.plannedNanos = nanoTime.getAsLong();
    }

    @Override
    public String name() {
        return "history-trim";
    }

    @Override
    public Step step() {
        if (pending.isEmpty() || nanoTime.getAsLong() - plannedNanos > PLAN_INTERVAL.toNanos()) {
            plan();
        }
        HistoryCommand.TrimHistory trim = pending.poll();
        if (trim == null) {
            return Step.Idle.untilChangeOr(untilDue, INTERVAL);
        }
        long count = metadata.submit(trim);
        deleted += count;
        if (count > 0) {
            pending.add(trim);
        }
        return pending.isEmpty() ? new Step.Paced(INTERVAL) : new Step.Busy(0);
    }

    @Override
    public Stats stats() {
        return new Stats(deleted, pending.isEmpty() ? 0 : -1, note, Optional.empty());
    }

    private void plan() {
        pending.clear();
        untilDue = ChangeSignal.MAX_SLEEP;
        List<BucketHistory> histories = HistoryQuery.streamAll(metadata::read).toList();
        plannedNanos = nanoTime.getAsLong();
        if (histories.isEmpty()) {
            note = "";
            return;
        }
        note = findObstacle().orElse("");
        Instant now = note.isEmpty() ? metadata.read(new Query.GetTime()) : Instant.EPOCH;
        for (BucketHistory history : histories) {
            // A purge deletes its records itself, so that its result counts them.
            boolean purging = history.job()
                    .filter(job -> job.kind() == HistoryJob.Kind.PURGE)
                    .isPresent();
            history.nextTrim().filter(due -> !purging).ifPresent(due -> {
                if (due.isAfter(now)) {
                    untilDue = Collections.min(
                            List.of(untilDue, Duration.between(now, due).plus(INTERVAL)));
                } else {
                    pending.add(new HistoryCommand.TrimHistory(history.id(), now, BATCH_SIZE));
                }
            });
        }
    }

    /** Returns the reason why no history may expire. */
    private Optional<String> findObstacle() {
        // Restored metadata can have outdated periods, and the operator may need its history for the recovery.
        if (metadata.isPaused(WorkerCursor.RECLAIM)) {
            return Optional.of(
                    "No history expires until you run 'flare repair resume --orphans', because the metadata was restored or recovered.");
        }
        return metadata.read(new Query.GetCluster())
                .filter(cluster -> cluster.featureLevel() < TimeGaps.FEATURE_LEVEL)
                .map(cluster -> "No history expires until the upgrade is finished. " + FeatureLevel.HOW_TO_RAISE);
    }
}
