package flare.metadata;

import flare.model.Durations;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How long one client waits for the metadata log, whatever else its commands have to wait for first. */
public final class CommitLimit {

    /** Of an operator who waits for an answer: less than the command line does. */
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(20);

    private final Metadata metadata;
    private final Duration limit;
    private final long startNanos = System.nanoTime();

    private CommitLimit(Metadata metadata, Duration limit) {
        this.metadata = metadata;
        this.limit = limit;
    }

    /** Counts from now on. */
    public static CommitLimit begin(Metadata metadata, Duration limit) {
        return new CommitLimit(metadata, limit);
    }

    /** An operator's order, which nobody expects to take effect once it was refused. */
    public static <T> CompletionStage<T> submitAdmin(Metadata metadata, Command<T> command) {
        return submit(metadata, ADMIN_TIMEOUT, command);
    }

    /** One command that has nothing to wait for. */
    public static <T> CompletionStage<T> submit(Metadata metadata, Duration limit, Command<T> command) {
        CommitLimit begun = begin(metadata, limit);
        return begun.withTimeout(begun.submit(command));
    }

    /** Takes effect within the limit or never; the stage may say later which it was. */
    public <T> CompletionStage<T> submit(Command<T> command) {
        return metadata.submit(command, remaining());
    }

    /** The same answer, or UNAVAILABLE at the limit: that is no outcome, and what was submitted goes its way. */
    public <T> CompletionStage<T> withTimeout(CompletionStage<T> submitted) {
        CompletableFuture<T> outcome = submitted.toCompletableFuture();
        if (outcome.isDone()) {
            return outcome;
        }
        return outcome.copy()
                .orTimeout(remaining().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    Throwable cause = FlareException.unwrap(failure);
                    if (cause instanceof TimeoutException) {
                        throw new FlareException(
                                Fault.UNAVAILABLE,
                                "no word from the metadata log within " + Durations.format(limit)
                                        + ": the outcome is unknown",
                                failure);
                    }
                    throw cause instanceof FlareException known
                            ? known
                            : new FlareException(Fault.INTERNAL, cause.toString(), cause);
                });
    }

    private Duration remaining() {
        return limit.minusNanos(System.nanoTime() - startNanos);
    }
}
