package flare.util;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Helpers for {@link CompletionStage}. */
public final class Futures {

    private Futures() {}

    /** Returns a copy of the stage that fails with a TimeoutException after the limit. The stage is not affected. */
    public static <T> CompletableFuture<T> withTimeout(CompletionStage<T> stage, Duration limit) {
        return stage.toCompletableFuture().copy().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Waits for the stage, and throws the unchecked exception with which it has failed. */
    public static <T> T join(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Makes the call, and returns any exception that it throws as a failed stage. */
    public static <T> CompletionStage<T> attempt(Supplier<? extends CompletionStage<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
