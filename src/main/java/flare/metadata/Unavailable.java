package flare.metadata;

import flare.model.Fault;
import flare.model.FlareException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

public final class Unavailable {

    private Unavailable() {}

    public static FlareException because(String message) {
        return new FlareException(Fault.UNAVAILABLE, message);
    }

    public static FlareException because(String message, Throwable cause) {
        return new FlareException(Fault.UNAVAILABLE, message, cause);
    }

    /** Returns the failure of a call that arrives after its peer has stopped. */
    public static FlareException stopped() {
        return because("The metadata service is stopped");
    }

    /** Runs a task on a peer's threads. The stage fails with UNAVAILABLE if they have been shut down. */
    public static <T> CompletableFuture<T> supplyUnlessStopped(Supplier<T> task, Executor threads) {
        try {
            return CompletableFuture.supplyAsync(task, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(stopped());
        }
    }
}
