package flare.admin.doctor;

import flare.model.Durations;
import flare.model.FlareException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs all checks concurrently, each with a timeout. Runs never overlap because they would distort each other's
 * measurements, so a caller that arrives during a run gets the report of that run.
 */
public final class Doctor {

    private final List<Check> checks;
    private final Duration limit;
    private @Nullable CompletableFuture<DoctorReport> underWay;

    public Doctor(List<Check> checks, Duration limit) {
        this.checks = List.copyOf(checks);
        this.limit = limit;
    }

    /** Returns a doctor that also runs this check. */
    public Doctor with(Check another) {
        List<Check> all = new ArrayList<>(checks);
        all.add(another);
        return new Doctor(all, limit);
    }

    /** Never fails. */
    public synchronized CompletionStage<DoctorReport> examine() {
        CompletableFuture<DoctorReport> begun = underWay;
        if (begun == null || begun.isDone()) {
            begun = begin();
            underWay = begun;
        }
        return begun.copy();
    }

    private CompletableFuture<DoctorReport> begin() {
        CompletableFuture<List<Finding>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (Check check : checks) {
            all = all.thenCombine(looked(check), (list, found) -> {
                list.addAll(found);
                return list;
            });
        }
        return all.thenApply(DoctorReport::of);
    }

    private CompletableFuture<List<Finding>> looked(Check check) {
        return started(check)
                .toCompletableFuture()
                .copy()
                .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> List.of(Finding.fail(
                        check.name(),
                        "",
                        reason(failure),
                        "This check could not be completed. See the other findings or the log for the cause")));
    }

    private static CompletionStage<List<Finding>> started(Check check) {
        try {
            return check.look();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private String reason(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return cause instanceof TimeoutException
                ? "timed out after " + Durations.format(limit)
                : cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
