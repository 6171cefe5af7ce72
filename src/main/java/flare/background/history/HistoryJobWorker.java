package flare.background.history;

import flare.background.repair.ReadabilityCheck;
import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.background.worker.Worker.Stats;
import flare.background.worker.Worker.Step;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryJob;
import flare.model.history.RestoreTotals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;

/** Continues the running restores, forks and purges in turn, one command at a time, so that client writes fit in between. */
public final class HistoryJobWorker implements Worker {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** The batch size adapts so that a command delays other writes by about this time at most, also on hard disks. */
    private static final Duration TARGET_LATENCY = Duration.ofMillis(200);

    private static final int MIN_BATCH_SIZE = 32;
    private static final int MAX_BATCH_SIZE = 512;
    private static final int MAX_CATCH_UP_KEYS = 4096;

    /** The time for which a job waits for data nodes that do not respond, as after a restart. It then rejects their objects. */
    private static final Duration NODE_TIMEOUT = Duration.ofMinutes(1);

    private final BlockingMetadata metadata;
    private final ReadabilityCheck readability;
    private final LongSupplier nanoTime;
    private final Queue<BucketHistory> running = new ArrayDeque<>();

    /** The number of changes that each job's bucket had before the job's last step, without the job's own. */
    private final Map<Long, Long> changesByJob = new HashMap<>();

    /** The start of each job's current wait for data nodes. */
    private final Map<Long, Long> waitingSinceNanos = new HashMap<>();

    /** The nodes for which each job has timed out, and that have not responded since. */
    private final Map<Long, Set<NodeId>> timedOutNodes = new HashMap<>();

    private long listedNanos;
    private int batchSize = MIN_BATCH_SIZE;
    private long ended;
    private Optional<String> alarm = Optional.empty();

    public HistoryJobWorker(BlockingMetadata metadata, ReadabilityCheck readability, LongSupplier nanoTime) {
        this.readability = readability;
        this.metadata = metadata;
        this.nanoTime = nanoTime;
    }

    @Override
    public String name() {
        return "history-jobs";
    }

    @Override
    public Step step() {
        if (running.isEmpty()) {
            alarm = Optional.empty();
            HistoryQuery.streamAll(metadata::readLocal)
                    .filter(history -> history.job().isPresent())
                    .forEach(running::add);
            changesByJob
                    .keySet()
                    .retainAll(running.stream()
                            .map(each -> each.job().orElseThrow().id())
                            .toList());
            waitingSinceNanos.keySet().retainAll(changesByJob.keySet());
            timedOutNodes.keySet().retainAll(changesByJob.keySet());
            listedNanos = nanoTime.getAsLong();
        }
        BucketHistory history = running.poll();
        if (history == null) {
            return Step.Idle.untilChange(INTERVAL);
        }
        try {
            Optional<HistoryCommand<Boolean>> command = prepare(history);
            if (command.isPresent() && !submit(command.get())) {
                ended++;
            } else if (command.isPresent() && nanoTime.getAsLong() - listedNanos < INTERVAL.toNanos()) {
                running.add(history);
            }
        } catch (FlareException e) {
            if (e.fault() != Fault.INSUFFICIENT_STORAGE) {
                throw e;
            }
            // The other jobs must go on, because a purge may be about to free the space.
            alarm = Optional.of(
                    "The restore or fork of bucket " + history.name() + " is waiting for space: " + e.getMessage());
        }
        return running.isEmpty() && alarm.isPresent() ? new Step.Paced(INTERVAL) : new Step.Busy(0);
    }

    @Override
    public Stats stats() {
        return new Stats(ended, running.size(), "", alarm.map(Alarm::other));
    }

    /** Returns the job's next command, or empty if the job must wait. */
    private Optional<HistoryCommand<Boolean>> prepare(BucketHistory listed) {
        BucketId bucket = listed.id();
        HistoryJob job = listed.job().orElseThrow();
        int limit = batchSize
                + metadata.readLocal(new HistoryQuery.GetHistory(bucket))
                        .flatMap(history -> history.job().map(current -> countNewChanges(history, current)))
                        .orElse(0);
        if (!job.isCopying()) {
            return Optional.of(new HistoryCommand.ContinueRemoval(bucket, job.id(), limit));
        }
        HistoryQuery.PreviewPage page = metadata.readLocal(new HistoryQuery.PreviewStep(bucket, limit));
        ReadabilityCheck.Result checked = readability.check(page.data());
        if (mustWait(job, checked)) {
            return waitFor(listed, "data nodes that do not respond");
        }
        if (metadata.readLocal(new Query.GetCluster()).orElseThrow().featureLevel() < FeatureLevel.DESTINATION_RULES) {
            return page.adapts() || !checked.unreadableVersions().isEmpty()
                    ? waitFor(listed, "the feature level that can skip or adapt objects. " + FeatureLevel.HOW_TO_RAISE)
                    : Optional.of(new HistoryCommand.ContinueCopy(bucket, job.id(), limit));
        }
        return Optional.of(new HistoryCommand.ContinueCopy(
                bucket, job.id(), limit, page.next().orElse(new byte[0]), List.copyOf(checked.unreadableVersions())));
    }

    private Optional<HistoryCommand<Boolean>> waitFor(BucketHistory history, String condition) {
        alarm = Optional.of("The restore or fork of bucket " + history.name() + " is waiting for " + condition);
        return Optional.empty();
    }

    /** A job does not wait twice for a node that stays silent, because each of its pages could take that long. */
    private boolean mustWait(HistoryJob job, ReadabilityCheck.Result checked) {
        Set<NodeId> timedOut = timedOutNodes.computeIfAbsent(job.id(), id -> new HashSet<>());
        timedOut.removeAll(checked.responded());
        long now = nanoTime.getAsLong();
        if (!timedOut.containsAll(checked.awaited())
                && now - waitingSinceNanos.computeIfAbsent(job.id(), id -> now) < NODE_TIMEOUT.toNanos()) {
            return true;
        }
        timedOut.addAll(checked.awaited());
        waitingSinceNanos.remove(job.id());
        return false;
    }

    private boolean submit(HistoryCommand<Boolean> command) {
        long startNanos = nanoTime.getAsLong();
        boolean more = metadata.submit(command);
        boolean slow = nanoTime.getAsLong() - startNanos > TARGET_LATENCY.toNanos();
        batchSize =
                slow ? Math.max(MIN_BATCH_SIZE, batchSize / 2) : Math.min(MAX_BATCH_SIZE, batchSize + MIN_BATCH_SIZE);
        return more;
    }

    /**
     * Returns the number of changes by others since the job's last step. Each can add a key ahead of the job's cursor, so a
     * job that examined fewer keys per step might never end.
     */
    private int countNewChanges(BucketHistory history, HistoryJob job) {
        RestoreTotals own = job.kind() == HistoryJob.Kind.RESTORE ? job.totals() : RestoreTotals.NONE;
        long changes = history.changes() - own.recovered() - own.reverted() - own.deleted();
        Long previous = changesByJob.put(job.id(), changes);
        return previous == null ? 0 : Math.clamp(changes - previous, 0, MAX_CATCH_UP_KEYS);
    }
}
