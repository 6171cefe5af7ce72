package flare.background.housekeeping;

import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.ChangeSettings;
import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.ByteSize;
import flare.model.TimeGaps;
import flare.model.change.ChangeLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the change logs within their limit (invariant EV4). Each pass first deletes the changes that no reader needs. If the
 * logs are still too large, it drops the oldest changes of the largest log, and the state machine counts them as lost.
 */
public final class TrimWorker implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(TrimWorker.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int BATCH_SIZE = 1000;
    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final double WARNING_SHARE = 0.5;
    private static final double ALARM_SHARE = 0.9;

    /** Full logs are reduced to this share of the limit, so that the next write does not need another command. */
    private static final double SHARE_AFTER_OVERFLOW = 0.95;

    private final BlockingMetadata metadata;
    private final ByteSize limit;
    private final ChangeLogMetrics metrics;
    private final Supplier<Instant> clock;
    private final long term;

    /** The commands of the current pass, at most one per log. Each is repeated until it deletes less than a full batch. */
    private final Queue<ChangeCommand.TrimChanges> pending = new ArrayDeque<>();

    private boolean unneededTrimmed;
    private long deleted;
    private Optional<String> warning = Optional.empty();
    private Optional<String> alarm = Optional.empty();

    public TrimWorker(
            BlockingMetadata metadata,
            ChangeSettings settings,
            ChangeLogMetrics metrics,
            Supplier<Instant> clock,
            long term) {
        this.metadata = metadata;
        this.limit = settings.maxBytes();
        this.metrics = metrics;
        this.clock = clock;
        this.term = term;
    }

    @Override
    public String name() {
        return "change-trim";
    }

    @Override
    public Step step() {
        if (pending.isEmpty()) {
            plan();
        }
        ChangeCommand.TrimChanges trim = pending.peek();
        if (trim == null) {
            return Step.Idle.untilChange(INTERVAL);
        }
        long count = metadata.submit(trim);
        pending.remove();
        deleted += count;
        if (trim.maxBytes() != NO_LIMIT) {
            metrics.countDropped(count);
        }
        if (count == BATCH_SIZE) {
            pending.add(trim);
        }
        return count == 0 && pending.isEmpty() ? new Step.Paced(INTERVAL) : new Step.Busy(0);
    }

    @Override
    public Stats stats() {
        return new Stats(
                deleted,
                pending.isEmpty() ? 0 : -1,
                alarm.isPresent() ? "" : warning.orElse(""),
                alarm.map(Alarm::other));
    }

    @Override
    public void stop() {
        metrics.setUsage(0, 0);
        metrics.setDiscarded(0);
    }

    private void plan() {
        List<ChangeLog> logs = readLogs();
        metrics.setDiscarded(metadata.readLocal(new ChangeQuery.CountDiscarded()));
        if (!unneededTrimmed) {
            scheduleUnneeded(logs);
        }
        unneededTrimmed = !pending.isEmpty();
        if (pending.isEmpty()) {
            enforceLimit(logs);
        }
    }

    private void scheduleUnneeded(List<ChangeLog> logs) {
        if (logs.isEmpty()) {
            return;
        }
        Instant now = Collections.max(List.of(clock.get(), metadata.readLocal(new Query.GetTime())));
        TimeGaps gaps = metadata.readLocal(new Query.GetTimeGaps());
        boolean isProvisional = !gaps.gaps().isEmpty()
                && metadata.readLocal(new Query.GetProvisionalGap()).isPresent();
        for (ChangeLog log : logs) {
            if (log.isTrimmable(gaps.discount(log.oldest().orElse(now), now))) {
                int count = isProvisional ? countExpired(log, gaps, now) : BATCH_SIZE;
                pending.add(new ChangeCommand.TrimChanges(log.bucket(), count, NO_LIMIT, term));
            }
        }
    }

    /** Limits a trim for a state machine that ignores the gaps. The result is less than a batch, which would be repeated. */
    private int countExpired(ChangeLog log, TimeGaps gaps, Instant now) {
        long count = metadata.readLocal(new ChangeQuery.ListChanges(log.bucket(), log.first(), BATCH_SIZE - 1)).stream()
                .flatMap(page -> page.changes().stream())
                .takeWhile(change -> !log.retains(change.time(), gaps.discount(change.time(), now)))
                .count();
        return (int) Math.max(1, count);
    }

    private void enforceLimit(List<ChangeLog> logs) {
        long total = logs.stream().mapToLong(ChangeLog::bytes).sum();
        Optional<ChangeLog> largest = logs.stream().max(Comparator.comparingLong(ChangeLog::bytes));
        metrics.setUsage(logs.size(), total);
        report(total, largest);
        if (total > limit.bytes()) {
            ChangeLog log = largest.orElseThrow();
            long goal = (long) (limit.bytes() * SHARE_AFTER_OVERFLOW);
            // Never trim a log below an equal share of the limit. If the total is still too large, the next pass trims
            // other logs.
            long maxBytes = Math.max(goal / logs.size(), log.bytes() - (total - goal));
            pending.add(new ChangeCommand.TrimChanges(log.bucket(), BATCH_SIZE, maxBytes, term));
        }
    }

    private void report(long total, Optional<ChangeLog> largest) {
        Optional<String> message = largest.filter(log -> total >= limit.bytes() * WARNING_SHARE)
                .map(log -> "The change logs use " + total * 100 / limit.bytes() + "% of flare.changes.max-bytes ("
                        + limit + "). At the limit, the oldest changes of bucket " + log.bucketName()
                        + " are dropped. Check its targets and the retention of its change feed, or raise the limit.");
        if (warning.isEmpty()) {
            message.ifPresent(LOG::warn);
        }
        warning = message;
        alarm = message.filter(any -> total >= limit.bytes() * ALARM_SHARE);
    }

    private List<ChangeLog> readLogs() {
        List<ChangeLog> logs = new ArrayList<>();
        Optional<BucketId> after = Optional.empty();
        do {
            ChangeQuery.ChangeLogPage page =
                    metadata.read(new ChangeQuery.ListChangeLogs(after, ChangeQuery.MAX_PAGE_SIZE));
            logs.addAll(page.logs());
            after = page.next();
        } while (after.isPresent());
        return logs;
    }
}
