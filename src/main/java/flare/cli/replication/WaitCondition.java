package flare.cli.replication;

import flare.admin.json.ReplicationReport;
import flare.cli.common.Text;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides from a series of status reports when a wait ends. Later changes in the log do not prolong the wait, unless they
 * make the destination unavailable. Later large or failed versions prolong it, because a report only counts them.
 */
final class WaitCondition {

    /** The time to wait for retries of failed versions and destination checks if the command has no timeout. */
    static final Duration RETRY_TIME = Duration.ofSeconds(20);

    private record Log(long bucketId, String description) {
        Log(ReplicationReport.Entry entry) {
            this(entry.bucketId(), entry.describe());
        }
    }

    private final Optional<Duration> timeout;
    private final boolean ignoresFailed;
    private final Map<Log, Long> logEnds = new HashMap<>();

    private final Set<Log> ofDeletedBuckets = new HashSet<>();
    private ReplicationReport report;
    private Duration elapsed = Duration.ZERO;
    private Duration lastProgress = Duration.ZERO;

    WaitCondition(ReplicationReport first, Optional<Duration> timeout, boolean ignoresFailed) {
        this.report = first;
        this.timeout = timeout;
        this.ignoresFailed = ignoresFailed;
        first.destinations().forEach(entry -> logEnds.put(new Log(entry), entry.cursor() + entry.backlogChanges()));
        update(first, Duration.ZERO);
    }

    void update(ReplicationReport latest, Duration sinceStart) {
        long failedBefore = countFailed();
        report = latest;
        latest.destinations().stream()
                .filter(ReplicationReport.Entry::bucketDeleted)
                .map(Log::new)
                .forEach(ofDeletedBuckets::add);
        elapsed = sinceStart;
        if (countFailed() < failedBefore
                || findBehind().anyMatch(entry -> !entry.state().equals("failed"))) {
            lastProgress = sinceStart;
        }
    }

    boolean isMet() {
        return !hasLostRule()
                && findProblem().isEmpty()
                && findBehind().findAny().isEmpty();
    }

    /** Returns the reason to give up on a condition that is not met, or empty if the wait continues. */
    Optional<String> findFailure() {
        boolean hasTimedOut =
                timeout.filter(limit -> elapsed.compareTo(limit) >= 0).isPresent();
        String problem = findProblem().orElseGet(this::describeFailed);
        Optional<ReplicationReport.Entry> paused = Stream.concat(
                        findBehind(), report.destinations().stream().filter(this::needsRetry))
                .filter(WaitCondition::isPaused)
                .findFirst();
        if (hasLostRule()) {
            return Optional.of("A replication rule was removed during the wait.");
        } else if (paused.isPresent()) {
            return paused.map(entry -> "The replication is paused. Run 'flare replication resume " + entry.bucket()
                    + " " + entry.target() + "/" + entry.destination() + "'.");
        } else if (hasTimedOut && findBehind().findAny().isPresent()) {
            return Optional.of("The replication did not catch up within " + Durations.format(timeout.orElseThrow())
                    + ". It continues in the background.");
        } else if (hasTimedOut) {
            return Optional.of(problem);
        } else if (timeout.isEmpty() && elapsed.minus(lastProgress).compareTo(RETRY_TIME) >= 0) {
            return Optional.of(problem + " To wait longer for retries, add --timeout.");
        }
        return Optional.empty();
    }

    Stream<ReplicationReport.Entry> findBehind() {
        return report.destinations().stream()
                .filter(entry -> entry.pendingVersions() > 0
                        || entry.scannedVersions() != null
                        || (entry.backlogChanges() > 0
                                && entry.cursor() < logEnds.getOrDefault(new Log(entry), Long.MAX_VALUE)));
    }

    private boolean hasLostRule() {
        return !report.destinations().stream()
                .map(ReplicationReport.Entry::describe)
                .collect(Collectors.toSet())
                .containsAll(logEnds.keySet().stream()
                        .filter(log -> !ofDeletedBuckets.contains(log))
                        .map(Log::description)
                        .toList());
    }

    private static boolean isPaused(ReplicationReport.Entry entry) {
        return entry.state().equals("paused");
    }

    private boolean needsRetry(ReplicationReport.Entry entry) {
        return isUnavailable(entry) || (!ignoresFailed && entry.failedVersions() > 0);
    }

    private static boolean isUnavailable(ReplicationReport.Entry entry) {
        return entry.error() != null;
    }

    /** Returns a reason to fail even without a backlog. A retry by the server may still resolve it. */
    private Optional<String> findProblem() {
        if (!ignoresFailed && countFailed() > 0) {
            return Optional.of(describeFailed());
        }
        return report.destinations().stream()
                .filter(WaitCondition::isUnavailable)
                .findFirst()
                .map(entry -> "The destination " + entry.target() + "/" + entry.destination() + " is unavailable.");
    }

    private String describeFailed() {
        return Text.count(countFailed(), "version") + " could not be replicated.";
    }

    private long countFailed() {
        return report.destinations().stream()
                .mapToLong(ReplicationReport.Entry::failedVersions)
                .sum();
    }
}
