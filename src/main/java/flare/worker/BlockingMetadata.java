package flare.worker;

import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Durations;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** How workers wait for answers: in their own thread, and never without a limit. */
public final class BlockingMetadata {

    private final Metadata metadata;
    private final Duration limit;

    public BlockingMetadata(Metadata metadata, Duration limit) {
        this.metadata = metadata;
        this.limit = limit;
    }

    public <R> R submit(Command<R> command) {
        return await(metadata.submit(command), limit);
    }

    /** Without waiting: what is started together shares a log entry. */
    public <R> CompletionStage<R> start(Command<R> command) {
        return metadata.submit(command);
    }

    public <R> R read(Query<R> query) {
        return await(metadata.read(query), limit);
    }

    /** Those whose copies count as gone. */
    public Set<NodeId> lostNodes() {
        return read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .filter(node -> node.state() == NodeState.LOST)
                .map(NodeInfo::id)
                .collect(Collectors.toSet());
    }

    /** Of the last command that took effect here. */
    public long appliedIndex() {
        return metadata.status().appliedIndex();
    }

    public <T> T await(CompletionStage<T> stage) {
        return await(stage, limit);
    }

    /** Throws what the stage failed with, or UNAVAILABLE once the limit has passed: the outcome is then unknown. */
    public <T> T await(CompletionStage<T> stage, Duration within) {
        try {
            return stage.toCompletableFuture().get(within.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw new FlareException(Fault.INTERNAL, "a call failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new FlareException(Fault.UNAVAILABLE, "no answer within " + Durations.format(within), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FlareException(Fault.UNAVAILABLE, "interrupted while waiting for an answer", e);
        }
    }
}
