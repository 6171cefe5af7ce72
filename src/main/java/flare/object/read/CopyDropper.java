package flare.object.read;

import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.metadata.Command;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.common.Failures;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Removes a damaged copy from its chunk's record, so that healing replaces it. The data node verifies the copy first,
 * because the corruption may have happened in transit. The state machine never removes a chunk's last copy.
 *
 * <p>The number of concurrent checks is limited, and reports beyond the limit are ignored. A later read or the scrub
 * finds those copies again.
 */
public final class CopyDropper implements DamageReport {

    private static final int MAX_IN_FLIGHT = 64;
    /** Maximum number of checks of one copy. A check is repeated only if the chunk gained a copy in the meantime. */
    private static final int MAX_CHECKS = 3;

    private static final String DROPPED = "dropped";
    private static final String KEPT = "kept";
    private static final String SOUND = "sound";

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final Set<Suspicion> inFlight = ConcurrentHashMap.newKeySet();

    public CopyDropper(ObjectEnvironment environment, ObjectMetrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
    }

    private record Suspicion(ChunkId chunk, NodeId node) {}

    @Override
    public void report(ChunkRecord chunk, NodeId id) {
        Suspicion suspicion = new Suspicion(chunk.id(), id);
        Optional<DataNode> node = environment.dataNodes().find(id);
        if (node.isEmpty() || inFlight.size() >= MAX_IN_FLIGHT || !inFlight.add(suspicion)) {
            return;
        }
        check(chunk, id, node.get(), MAX_CHECKS).whenComplete((outcome, failure) -> {
            inFlight.remove(suspicion);
            metrics.damage(failure == null ? outcome : "failed");
        });
    }

    /** Verifies a copy and drops it if it is damaged. Repeats if the drop conflicts with a newly added copy. */
    private CompletionStage<String> check(ChunkRecord chunk, NodeId id, DataNode node, int checksLeft) {
        // Record the log index first, so that the command cannot drop a copy that is rewritten after the check.
        OptionalLong checkedAt = OptionalLong.of(environment.metadata().status().appliedIndex());
        Command.DropCopy drop = new Command.DropCopy(chunk.id(), id, checkedAt);
        return node.verify(chunk.id())
                .handle((receipt, failure) -> isDamaged(chunk, receipt, failure))
                .thenCompose(damaged -> damaged ? submit(drop) : CompletableFuture.completedStage(SOUND))
                .thenCompose(outcome -> outcome.equals(KEPT) && checksLeft > 1
                        ? check(chunk, id, node, checksLeft - 1)
                        : CompletableFuture.completedStage(outcome));
    }

    private static boolean isDamaged(
            ChunkRecord chunk, DataNode.@Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (receipt != null) {
            return receipt.length() != chunk.length() || receipt.crc32c() != chunk.crc32c();
        }
        return failure != null
                && FlareException.unwrap(failure) instanceof DataNodeException nodeFailure
                && (nodeFailure.kind() == Kind.CORRUPT || nodeFailure.kind() == Kind.NOT_FOUND);
    }

    private CompletionStage<String> submit(Command.DropCopy drop) {
        return environment
                .metadata()
                .submit(drop)
                .thenApply(done -> DROPPED)
                .exceptionallyCompose(failure -> Failures.is(Fault.CONFLICT, failure)
                        ? CompletableFuture.completedFuture(KEPT)
                        : CompletableFuture.failedFuture(failure));
    }
}
