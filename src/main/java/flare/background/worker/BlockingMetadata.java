package flare.background.worker;

import flare.metadata.ChangeSignal;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.metadata.backup.StoreSnapshot;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Blocking metadata client for workers. Calls wait in the caller's thread, with a timeout except for local reads. */
public final class BlockingMetadata {

    private final Metadata metadata;
    private final Duration timeout;

    public BlockingMetadata(Metadata metadata, Duration timeout) {
        this.metadata = metadata;
        this.timeout = timeout;
    }

    public <R> R submit(Command<R> command) {
        return await(metadata.submit(command), timeout);
    }

    /** Submits a command without waiting, so that commands started together can share a log entry. */
    public <R> CompletionStage<R> start(Command<R> command) {
        return metadata.submit(command);
    }

    public <R> R read(Query<R> query) {
        return await(metadata.read(query), timeout);
    }

    /** Waits for an operation that consists of several calls. */
    public <R> R call(Function<Metadata, CompletionStage<R>> operation) {
        return await(operation.apply(metadata), timeout);
    }

    /** Reads this process's state, which holds only committed changes but may be out of date. */
    public <R> R readLocal(Query<R> query) {
        return await(startLocalRead(query));
    }

    public <R> CompletionStage<R> startLocalRead(Query<R> query) {
        return metadata.readStaleBlocking(query);
    }

    public CompletionStage<StoreSnapshot> snapshot() {
        return metadata.snapshot();
    }

    public ChangeSignal changes() {
        return metadata.changes();
    }

    public boolean isPaused(String worker) {
        return read(new Query.GetWorker(worker)).paused();
    }

    public boolean isSet(StoreFlag flag) {
        return flag.isSet(this::read);
    }

    public Optional<ChunkRecord> findChunk(ChunkId id) {
        return await(metadata.findChunk(id));
    }

    public List<NodeInfo> nodes() {
        return read(new Query.ListNodes()).stream().map(Query.NodeUsage::node).toList();
    }

    /** Returns the nodes that are in one of the states. */
    public List<NodeId> nodesIn(NodeState... states) {
        return nodes().stream()
                .filter(node -> List.of(states).contains(node.state()))
                .map(NodeInfo::id)
                .toList();
    }

    public Set<NodeId> lostNodesWithCopies() {
        return Query.NodeUsage.lostWithCopies(read(new Query.ListNodes()));
    }

    /** Returns the log index of the last command applied by this process. */
    public long appliedIndex() {
        return metadata.status().appliedIndex();
    }

    /** Returns the latest Raft term that this process knows. */
    public long term() {
        return metadata.status().term();
    }

    public <T> T await(CompletionStage<T> stage) {
        return await(stage, timeout);
    }

    /** Waits for the stage and rethrows its failure. A timeout throws UNAVAILABLE and leaves the outcome unknown. */
    public <T> T await(CompletionStage<T> stage, Duration maxWait) {
        try {
            return stage.toCompletableFuture().get(maxWait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw new FlareException(Fault.INTERNAL, "Call failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new FlareException(Fault.UNAVAILABLE, "No response within " + Durations.format(maxWait), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FlareException(Fault.UNAVAILABLE, "Interrupted while waiting for a response", e);
        }
    }
}
