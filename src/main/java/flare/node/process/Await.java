package flare.node.process;

import flare.StartFailedException;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.Interrupts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Blocking waits for startup and shutdown, the only times when Flare blocks a caller's thread. */
public final class Await {

    private Await() {}

    /** Waits for a startup step. Throws {@link StartFailedException} if it fails or times out. */
    public static <T> T started(String what, CompletionStage<T> stage, Duration limit) {
        try {
            return stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new StartFailedException(what + " failed: " + FlareException.rootMessage(e), e);
        } catch (TimeoutException e) {
            throw new StartFailedException(what + " timed out after " + Durations.format(limit), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailedException(what + " was interrupted", e);
        }
    }

    /** Returns true if the step finishes in time. Throws {@link StartFailedException} if it fails. */
    public static boolean done(String what, CompletionStage<?> stage, Duration limit) {
        return orElse(what, stage.thenApply(result -> true), limit, false);
    }

    /** Returns the result of the step, or {@code fallback} on a timeout. Throws {@link StartFailedException} if it fails. */
    public static <T> T orElse(String what, CompletionStage<T> stage, Duration limit, T fallback) {
        CompletableFuture<T> result = stage.toCompletableFuture().copy();
        return started(
                what, result.completeOnTimeout(fallback, limit.toMillis(), TimeUnit.MILLISECONDS), limit.plus(limit));
    }

    public static void stopped(CompletionStage<?> stage, Duration limit) throws Exception {
        stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Polls the condition, and returns false if the deadline passes first. */
    public static boolean until(BooleanSupplier condition, Duration interval, long deadlineNanos) {
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            pause(interval);
        }
        return true;
    }

    /**
     * Runs the startup on a separate thread, because some libraries leak resources when they are interrupted. If the
     * calling thread is interrupted or {@code failure} completes, this method aborts the startup by closing everything
     * that has been started.
     */
    public static <T> T interruptible(Supplier<T> start, ShutdownStack shutdown, CompletableFuture<Throwable> failure) {
        CompletableFuture<T> started =
                CompletableFuture.supplyAsync(start, running -> new Thread(running, "flare-start").start());
        try {
            CompletableFuture.anyOf(started, failure).get();
            if (started.isDone()) {
                return started.get();
            }
            abort(started, shutdown);
            Throwable cause = failure.join();
            throw new StartFailedException(String.valueOf(cause.getMessage()), cause);
        } catch (InterruptedException e) {
            abort(started, shutdown);
            Thread.currentThread().interrupt();
            throw new StartFailedException("Startup was interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        }
    }

    private static void abort(CompletableFuture<?> started, ShutdownStack shutdown) {
        shutdown.close();
        started.handle((result, failure) -> true).join();
    }

    /** Runs the action on a separate thread so that it cannot be interrupted. Preserves the caller's interrupt flag. */
    static void uninterrupted(Runnable action) {
        try {
            CompletableFuture.runAsync(action, running -> new Thread(running, "flare-close").start())
                    .join();
        } catch (OutOfMemoryError e) {
            // No new thread can be created, which may be the reason for the shutdown. Use the calling thread.
            action.run();
        }
    }

    public static void pause(Duration duration) {
        Interrupts.sleep(duration, e -> new StartFailedException("Startup was interrupted", e));
    }
}
