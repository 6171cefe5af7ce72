package flare.metadata;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** A deadline for one client request, shared by all the metadata commands that the request submits. */
public final class CommitLimit {

    /** The timeout for admin commands. It is shorter than the CLI's, so the CLI receives the server's error. */
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(20);

    private final Metadata metadata;
    private final Duration limit;
    private final long startNanos = System.nanoTime();

    private CommitLimit(Metadata metadata, Duration limit) {
        this.metadata = metadata;
        this.limit = limit;
    }

    public static CommitLimit begin(Metadata metadata, Duration limit) {
        return new CommitLimit(metadata, limit);
    }

    /** Submits an admin command with a deadline, so that it cannot take effect long after a reported timeout. */
    public static <T> CompletionStage<T> submitAdmin(Metadata metadata, Command<T> command) {
        return submit(metadata, ADMIN_TIMEOUT, command);
    }

    /** Submits a single command with its own deadline. */
    public static <T> CompletionStage<T> submit(Metadata metadata, Duration limit, Command<T> command) {
        CommitLimit begun = begin(metadata, limit);
        return begun.withTimeout(begun.submit(command));
    }

    /** Submits a command that cannot take effect after the deadline. The stage may still complete later. */
    public <T> CompletionStage<T> submit(Command<T> command) {
        return metadata.submit(command, remaining());
    }

    /**
     * Fails the stage with UNAVAILABLE at the deadline. The command is not canceled, so its outcome is then unknown.
     */
    public <T> CompletionStage<T> withTimeout(CompletionStage<T> submitted) {
        CompletableFuture<T> outcome = submitted.toCompletableFuture();
        if (outcome.isDone()) {
            return outcome;
        }
        return Futures.withTimeout(outcome, remaining()).exceptionally(failure -> {
            Throwable cause = FlareException.unwrap(failure);
            if (cause instanceof TimeoutException) {
                throw new FlareException(
                        Fault.UNAVAILABLE,
                        "The metadata log did not respond within " + Durations.format(limit)
                                + ", so the outcome is unknown",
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
