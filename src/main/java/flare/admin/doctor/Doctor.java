package flare.admin.doctor;

import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.Futures;
import flare.util.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs all checks concurrently, each with a timeout. Full runs never overlap because they would distort each other's
 * measurements, so a caller that arrives during a run gets the report of that run.
 */
public final class Doctor {

    public static final Duration QUICK_TIMEOUT = Duration.ofSeconds(10);

    private final List<Check> checks;
    private final Duration timeout;
    private @Nullable CompletableFuture<DoctorReport> currentRun;
    private @Nullable CompletableFuture<DoctorReport> currentQuickRun;

    /** The last full report if it has a failed fsync measurement, and otherwise null. */
    private volatile @Nullable DoctorReport failedMeasurement;

    public Doctor(List<Check> checks, Duration timeout) {
        this.checks = List.copyOf(checks);
        this.timeout = timeout;
    }

    public Doctor with(Check check) {
        List<Check> all = new ArrayList<>(checks);
        all.add(check);
        return new Doctor(all, timeout);
    }

    /** Runs the checks, or joins the run in progress. The result never fails. */
    public synchronized CompletionStage<DoctorReport> run() {
        CompletableFuture<DoctorReport> run = currentRun;
        if (run == null || run.isDone()) {
            run = runAll(Check::run, timeout).thenApply(report -> {
                boolean failed = report.findings().stream()
                        .anyMatch(found -> found.severity() == Severity.FAIL
                                && found.check().equals(DiskCheck.SYNC));
                failedMeasurement = failed ? report : null;
                return report;
            });
            currentRun = run;
        }
        return run.copy();
    }

    /**
     * Like {@link #run}, but without the measurements ({@link Check#runQuickly}). A failed measurement is repeated until
     * it passes, so that it is part of the verdict on all machines.
     */
    public synchronized CompletionStage<DoctorReport> runQuickly() {
        DoctorReport failed = failedMeasurement;
        if (failed != null) {
            return run().toCompletableFuture()
                    .completeOnTimeout(failed, QUICK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
        CompletableFuture<DoctorReport> run = currentQuickRun;
        if (run == null || run.isDone()) {
            run = runAll(Check::runQuickly, QUICK_TIMEOUT);
            currentQuickRun = run;
        }
        return run.copy();
    }

    private CompletableFuture<DoctorReport> runAll(
            Function<Check, CompletionStage<List<Finding>>> mode, Duration limit) {
        return Stages.inParallel(checks, check -> withTimeout(check, Futures.attempt(() -> mode.apply(check)), limit))
                .thenApply(found ->
                        DoctorReport.of(found.stream().flatMap(List::stream).toList()));
    }

    private static CompletableFuture<List<Finding>> withTimeout(
            Check check, CompletionStage<List<Finding>> started, Duration timeout) {
        return Futures.withTimeout(started, timeout)
                .exceptionally(failure -> List.of(Finding.fail(
                        check.name(),
                        "",
                        reason(failure, timeout),
                        "This check could not be completed. See the other findings or the log for the cause")));
    }

    private static String reason(Throwable failure, Duration timeout) {
        Throwable cause = FlareException.unwrap(failure);
        return cause instanceof TimeoutException
                ? "timed out after " + Durations.format(timeout)
                : cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
