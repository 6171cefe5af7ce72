package flare.cli.replication;

import flare.admin.json.ReplicationReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import flare.util.Interrupts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Polls the status of replication until the {@link WaitCondition} is met or has failed. The condition must also hold after
 * the server has contacted the destinations, because the saved status may describe a bucket that no longer exists.
 */
final class BacklogWaiter {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

    /** The time for which the server may be unreachable. It is long enough for a restart or a leader election. */
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);

    private final AdminConnection server;
    private final String path;
    private final String checkPath;
    private final long startNanos = System.nanoTime();
    private final Set<String> reportedOutages = new HashSet<>();
    private ReplicationReport report;
    private long respondedNanos = startNanos;

    BacklogWaiter(AdminConnection server, String path, String checkPath, ReplicationReport first) {
        this.server = server;
        this.path = path;
        this.checkPath = checkPath;
        this.report = first;
    }

    /** Returns the last status. */
    ReplicationReport await(Optional<Duration> timeout, boolean ignoresFailed) {
        WaitCondition condition = new WaitCondition(report, timeout, ignoresFailed);
        try (ProgressLine line = server.progressLine("Waiting")) {
            while (true) {
                boolean needsCheck = condition.isMet();
                if (needsCheck) {
                    check(timeout);
                    condition.update(report, measureElapsed());
                    if (condition.isMet()) {
                        return report;
                    }
                }
                Optional<String> reason = condition.findFailure();
                if (reason.isPresent()) {
                    throw new CommandFailedException(reason.get());
                }
                reportOutages();
                line.show(() -> condition
                        .findBehind()
                        .findFirst()
                        .map(BacklogWaiter::describe)
                        .orElse("retrying"));
                poll(needsCheck ? CHECK_INTERVAL : POLL_INTERVAL);
                condition.update(report, measureElapsed());
            }
        } finally {
            server.show(report, BacklogWaiter::print);
        }
    }

    private static void print(ReplicationReport last, PrintWriter out) {
        if (!last.destinations().isEmpty()) {
            StatusPrinter.print(last, false, out);
        }
    }

    /** Prints the first error of each destination, because an outage can prolong the wait indefinitely. */
    private void reportOutages() {
        for (ReplicationReport.Entry entry : report.destinations()) {
            if (entry.error() != null && reportedOutages.add(entry.describe())) {
                String endOfProgressLine = ProgressLine.onTerminal() ? System.lineSeparator() : "";
                server.err()
                        .println(endOfProgressLine + "flare: Still waiting for " + entry.describe() + ": "
                                + Text.printable(entry.error()));
            }
        }
    }

    private Duration measureElapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void poll(Duration delay) {
        Interrupts.sleep(
                delay, e -> new CommandFailedException("Interrupted. The replication continues in the background."));
        try {
            report = server.fetch(path, ReplicationReport.class);
            respondedNanos = System.nanoTime();
        } catch (CommandFailedException e) {
            if (!e.isTemporary() && hasFinishedDeletedBucket()) {
                report = new ReplicationReport(List.of());
            } else if (!e.isTemporary() || hasPassed(MAX_OUTAGE, respondedNanos)) {
                throw e;
            }
        }
    }

    /** Returns true if only a deleted bucket was left, and its backlog is gone. The server then rejects the bucket's name. */
    private boolean hasFinishedDeletedBucket() {
        if (!report.destinations().stream().allMatch(ReplicationReport.Entry::bucketDeleted)) {
            return false;
        }
        List<String> awaited = report.destinations().stream()
                .map(ReplicationReport.Entry::describe)
                .toList();
        return server.fetch(ReplicationCommand.PATH, ReplicationReport.class).destinations().stream()
                .noneMatch(entry -> awaited.contains(entry.describe()));
    }

    /** Replaces the report with a checked one, or throws. Retries while the server is restarting or busy. */
    private void check(Optional<Duration> timeout) {
        long firstAttemptNanos = System.nanoTime();
        while (!report.destinations().isEmpty()) {
            try {
                report =
                        server.read(server.postAndWait(checkPath, AdminConnection.Body.EMPTY), ReplicationReport.class);
                respondedNanos = System.nanoTime();
                return;
            } catch (CommandFailedException e) {
                if (hasPassed(MAX_OUTAGE, firstAttemptNanos)
                        || (timeout.isPresent() && hasPassed(timeout.get(), startNanos))) {
                    throw e;
                }
                // A check reports errors in the body of a 200 response, so they cannot be classified here.
                // Polling the status throws if the error is permanent, such as a removed rule.
                poll(POLL_INTERVAL);
            }
        }
    }

    private static String describe(ReplicationReport.Entry entry) {
        String progress = entry.scannedVersions() == null
                ? Text.bytes(entry.backlogBytes()) + " left"
                : Text.count(entry.scannedVersions(), "version") + " done";
        return entry.describe() + ": " + entry.state() + ", " + progress;
    }

    private static boolean hasPassed(Duration time, long sinceNanos) {
        return Duration.ofNanos(System.nanoTime() - sinceNanos).compareTo(time) >= 0;
    }
}
