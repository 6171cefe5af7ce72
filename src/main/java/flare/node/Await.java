package flare.node;

import flare.StartFailedException;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waiting at start and stop, the only times at which Flare blocks a thread that is not its own. */
public final class Await {

    private Await() {}

    /** Throws {@link StartFailedException} naming {@code what} when it fails or takes longer than the limit. */
    static <T> T started(String what, CompletionStage<T> stage, Duration limit) {
        try {
            return stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new StartFailedException(what + ": " + FlareException.rootMessage(e), e);
        } catch (TimeoutException e) {
            throw new StartFailedException(what + ": not done within " + limit.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailedException(what + ": interrupted", e);
        }
    }

    /** Whether it is done in time; throws {@link StartFailedException} naming {@code what} when it failed. */
    static boolean done(String what, CompletionStage<?> stage, Duration limit) {
        CompletableFuture<Boolean> done =
                stage.toCompletableFuture().thenApply(result -> true).copy();
        return started(what, done.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS), limit.plus(limit));
    }

    /** Waits for a stop that has its own limit. */
    static void stopped(CompletionStage<?> stage, Duration limit) throws Exception {
        stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Has it start on a thread of its own, where no interrupt reaches the libraries, of which some would lose what they have
     * begun. An interrupt of this thread closes what was started instead, which ends the start, and so does a failure meanwhile.
     */
    public static <T> T interruptible(Supplier<T> start, ShutdownStack closing, CompletableFuture<Throwable> failure) {
        CompletableFuture<T> started =
                CompletableFuture.supplyAsync(start, running -> new Thread(running, "flare-start").start());
        try {
            CompletableFuture.anyOf(started, failure).get();
            if (started.isDone()) {
                return started.get();
            }
            callOff(started, closing);
            Throwable cause = failure.join();
            throw new StartFailedException(String.valueOf(cause.getMessage()), cause);
        } catch (InterruptedException e) {
            callOff(started, closing);
            Thread.currentThread().interrupt();
            throw new StartFailedException("interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        }
    }

    private static void callOff(CompletableFuture<?> started, ShutdownStack closing) {
        closing.close();
        started.handle((result, failure) -> true).join();
    }

    /**
     * Runs it on a thread of its own, where no interrupt reaches what waits in it. An interrupt of this thread is kept for the
     * caller.
     */
    static void uninterrupted(Runnable action) {
        try {
            CompletableFuture.runAsync(action, running -> new Thread(running, "flare-close").start())
                    .join();
        } catch (OutOfMemoryError e) {
            // The JVM gives no thread, which may be why all is closed.
            action.run();
        }
    }

    static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartFailedException("interrupted", e);
        }
    }
}
