package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.Session;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.FlareException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A {@link Metadata} on a real store without a Raft log, for workers that read data that the model does not have. */
public final class StoredMetadata implements Metadata, AutoCloseable {

    public static final long TERM = 1;

    public final RocksState state;
    public Instant now = Instant.parse("2026-01-01T10:00:00Z");
    /** The amount by which the lower bound on the real time lags behind the log time. */
    public Duration doubt = Duration.ZERO;
    /** Runs once before the next command. */
    public Runnable meanwhile = () -> {};

    private long index;

    public StoredMetadata(Path directory) throws IOException {
        state = States.open(directory);
        order(new Command.InitCluster(new UUID(0, 1), new ClusterSettings(1, 64 * 1024, "round-robin")));
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        Runnable first = meanwhile;
        meanwhile = () -> {};
        first.run();
        try {
            return CompletableFuture.completedFuture(order(command));
        } catch (FlareException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** Applies a command, and throws if it is rejected. */
    @SuppressWarnings("unchecked") // The command determines the result type.
    public <R> R order(Command<R> command) {
        try {
            index++;
            LogTime time = new LogTime(now.toEpochMilli(), now.minus(doubt).toEpochMilli());
            Outcome outcome = state.apply(new Position(TERM, index), time, List.of(new Envelope(0, 0, 0, command)))
                    .get(0);
            if (outcome instanceof Outcome.Rejected refused) {
                throw new FlareException(refused.fault(), refused.message());
            }
            return (R) ((Outcome.Accepted) outcome).value();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        try {
            return CompletableFuture.completedFuture(state.query(query));
        } catch (FlareException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    @Override
    public Session session() {
        throw new UnsupportedOperationException("This implementation has no session");
    }

    @Override
    public RaftStatus status() {
        throw new UnsupportedOperationException("This implementation has no Raft group");
    }

    @Override
    public void close() {
        state.close();
    }
}
