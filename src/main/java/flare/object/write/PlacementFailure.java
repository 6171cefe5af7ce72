package flare.object.write;

import flare.data.DataNode;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeState;
import flare.object.common.ObjectEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Determines why placement returned too few nodes: either disks are full, in which case a retry does not help, or nodes
 * are down. This requires a request to every node, so it is done only after placement has failed.
 */
final class PlacementFailure {

    private static final long HEALTH_TIMEOUT_MILLIS = 2_000;

    private PlacementFailure() {}

    /**
     * Returns a stage that always fails. The fault is INSUFFICIENT_STORAGE if the quorum could be reached by also using
     * the full nodes, and UNAVAILABLE otherwise.
     */
    static <T> CompletionStage<T> explain(ObjectEnvironment environment, int quorum, int found) {
        return environment
                .metadata()
                .read(new Query.ListNodes())
                .thenCompose(nodes -> fullNodes(environment, nodes))
                .handle((full, failure) -> {
                    boolean outOfSpace = failure == null && found + full >= quorum;
                    throw new FlareException(
                                    outOfSpace ? Fault.INSUFFICIENT_STORAGE : Fault.UNAVAILABLE,
                                    "Not enough data nodes: " + quorum + " required, " + found + " available"
                                            + (outOfSpace ? ", " + full + " full" : ""))
                            .shownToClients();
                });
    }

    private static CompletionStage<Integer> fullNodes(ObjectEnvironment environment, List<Query.NodeUsage> nodes) {
        List<CompletableFuture<Boolean>> checks = nodes.stream()
                .filter(usage -> usage.node().state() == NodeState.ACTIVE)
                .map(usage -> environment.dataNodes().find(usage.node().id()))
                .flatMap(Optional::stream)
                .map(PlacementFailure::isFull)
                .toList();
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        (int) checks.stream().filter(CompletableFuture::join).count());
    }

    private static CompletableFuture<Boolean> isFull(DataNode node) {
        return node.health()
                .toCompletableFuture()
                .copy()
                .orTimeout(HEALTH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .handle((health, failure) -> failure == null && health.disk() == DataNode.DiskState.FULL);
    }
}
