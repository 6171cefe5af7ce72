package flare.metadata;

import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the metadata changes that the start of a process requires. Each is retried in the background until it is committed, because the
 * session may not be open yet, and because a store that cannot write must still start.
 */
public final class StartupWrites implements AutoCloseable {

    private record Write(String action, Supplier<CompletionStage<?>> request, CompletableFuture<Void> committed) {
        boolean isCommitted() {
            return committed.isDone() && !committed.isCompletedExceptionally();
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(StartupWrites.class);
    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 1000;

    private final List<Write> writes = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    /**
     * Starts a write.
     *
     * @param action a phrase for the log, such as "record the time of the upgrade"
     * @param request must be idempotent, and must not block
     */
    public void submit(String action, Supplier<CompletionStage<?>> request) {
        Write write = new Write(action, request, new CompletableFuture<>());
        writes.add(write);
        attempt(write, FIRST_PAUSE_MILLIS);
    }

    /** Completes when all writes that have been submitted so far are committed. Fails if {@link #close} is called first. */
    public CompletionStage<Void> whenCommitted() {
        return CompletableFuture.allOf(writes.stream().map(Write::committed).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns a view that refuses to change a node's address or the feature level while a write is pending. If the process stops
     * before the write commits, the next start infers from their old values that it is still needed. Other processes are not affected.
     */
    public Metadata guard(Metadata metadata) {
        return new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
                if (command instanceof Command.UpdateNode || command instanceof Command.RaiseFeatureLevel) {
                    for (Write write : writes) {
                        if (!write.isCommitted()) {
                            return CompletableFuture.failedFuture(new FlareException(
                                    Fault.UNAVAILABLE,
                                    "This process must first " + write.action()
                                            + ", which requires writable metadata"));
                        }
                    }
                }
                return super.submit(command, limit);
            }
        };
    }

    private void attempt(Write write, long pauseMillis) {
        if (closed) {
            return;
        }
        CompletableFuture.completedStage(write.request())
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        write.committed().complete(null);
                        return;
                    }
                    long nextMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
                    // Logs once, and not for the first attempts, which routinely precede the session.
                    if (pauseMillis < MAX_PAUSE_MILLIS && nextMillis == MAX_PAUSE_MILLIS) {
                        LOG.info(
                                "Cannot {} yet, and will keep trying: {}",
                                write.action(),
                                FlareException.rootMessage(failure));
                    }
                    CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS)
                            .execute(() -> attempt(write, nextMillis));
                });
    }

    @Override
    public void close() {
        closed = true;
        for (Write write : writes) {
            if (write.committed()
                    .completeExceptionally(new FlareException(Fault.UNAVAILABLE, "The process is stopping"))) {
                LOG.warn(
                        "This process is stopping before it could {}. Start it again with the same settings.",
                        write.action());
            }
        }
    }
}
