package flare.metadata;

import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Rejects all commands until {@link #acceptWrites} is called, like a process without a session. */
public final class UnwritableMetadata extends ForwardingMetadata {

    private volatile boolean writable;

    public UnwritableMetadata(Metadata target) {
        super(() -> target);
    }

    public void acceptWrites() {
        writable = true;
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        return writable
                ? super.submit(command, limit)
                : CompletableFuture.failedFuture(
                        new FlareException(Fault.UNAVAILABLE, "This process has no live metadata session"));
    }
}
