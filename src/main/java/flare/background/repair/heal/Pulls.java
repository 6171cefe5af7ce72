package flare.background.repair.heal;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Instructs data nodes to pull chunks from each other, a few at a time. Each pull tries its sources in order. A shard
 * that no healthy node supplies is reconstructed instead.
 */
final class Pulls {

    private static final Logger LOG = LoggerFactory.getLogger(Pulls.class);

    /**
     * A planned copy. Its PENDING row has been committed, so the pull may start.
     *
     * @param verifiedBytes counts the bytes that a reconstruction verifies, whether or not it succeeds
     */
    record PlannedPull(
            ChunkRecord chunk,
            Optional<Stripe> stripe,
            NodeId target,
            DataNode node,
            long generation,
            AtomicLong verifiedBytes) {

        /** Returns the number of consecutive data node calls that the transfer makes in the worst case. */
        int maxCalls() {
            return chunk.nodes().size() + (stripe.isPresent() ? Reconstructions.MAX_CALLS : 0);
        }
    }

    /**
     * @param failed nodes that failed to supply their copy of the chunk
     * @param suspects other shards of the stripe that a reconstruction found to be corrupt or missing
     */
    record Pulled(List<NodeId> failed, List<ChunkRecord> suspects) {}

    record Started(PlannedPull plan, CompletionStage<Pulled> pull) {}

    private final PullTargets targets;
    private final Copier.Sources sources;
    private final Reconstructions reconstructions;

    Pulls(PullTargets targets, Copier.Sources sources, Reconstructions reconstructions) {
        this.targets = targets;
        this.sources = sources;
        this.reconstructions = reconstructions;
    }

    /** Schedules a pull. It counts against the budgets of the sources that it tries first. */
    Started begin(PlannedPull plan, TransferQueue queue, Map<NodeId, NodeInfo> nodes) {
        List<NodeId> firstSources = plan.chunk.nodes().stream()
                .filter(sources.healthy())
                .min(sources.bestFirst())
                .map(List::of)
                .or(() -> plan.stripe.map(stripe -> reconstructions.firstSources(plan.chunk.id(), stripe, nodes)))
                .orElse(List.of());
        return new Started(
                plan, queue.submit(plan.target, firstSources, plan.chunk.length(), () -> transfer(plan, nodes)));
    }

    /**
     * Transfers one chunk. A shard on an unhealthy node is pulled only if it cannot be reconstructed, because waiting
     * for that node would slow down the repair of every shard on it.
     */
    private CompletionStage<Pulled> transfer(PlannedPull plan, Map<NodeId, NodeInfo> nodes) {
        List<NodeId> holders =
                plan.chunk.nodes().stream().sorted(sources.bestFirst()).toList();
        if (plan.stripe.isEmpty()) {
            return pull(plan, holders, List.of(), nodes);
        }
        List<NodeId> healthy = holders.stream().filter(sources.healthy()).toList();
        List<NodeId> unhealthy = holders.stream()
                .filter(node -> !healthy.contains(node) && !Evacuation.isLost(nodes.get(node)))
                .toList();
        return pull(plan, healthy, List.of(), nodes)
                .exceptionallyCompose(failure -> reconstructions
                        .run(plan, plan.stripe.get(), nodes)
                        .thenApply(suspects -> new Pulled(healthy, suspects)))
                .exceptionallyCompose(failure -> pull(plan, unhealthy, healthy, nodes)
                        .exceptionallyCompose(again -> CompletableFuture.failedStage(failure)));
    }

    private CompletionStage<Pulled> pull(
            PlannedPull plan, List<NodeId> left, List<NodeId> failed, Map<NodeId, NodeInfo> nodes) {
        if (!targets.isAvailable(plan.target)) {
            return CompletableFuture.failedStage(PullTargets.unavailable(plan.target));
        }
        if (left.isEmpty()) {
            return CompletableFuture.failedStage(new FlareException(
                    Fault.DATA_DAMAGED,
                    "none of the nodes " + failed + " supplied a good copy of chunk " + plan.chunk.id()));
        }
        NodeId source = left.get(0);
        List<NodeId> failedToo = new ArrayList<>(failed);
        failedToo.add(source);
        return targets.withTimeout(plan.target, pullFrom(plan, nodes.get(source)))
                .<CompletionStage<Pulled>>handle((receipt, failure) -> {
                    if (failure == null && receipt.matches(plan.chunk)) {
                        return CompletableFuture.completedStage(new Pulled(failed, List.of()));
                    }
                    LOG.atLevel(isReportedElsewhere(source, failure) ? Level.DEBUG : Level.WARN)
                            .log(
                                    "Failed to copy chunk {} from node {} to node {}: {}",
                                    plan.chunk.id(),
                                    source,
                                    plan.target,
                                    failure == null
                                            ? "the length or checksum does not match the record"
                                            : failure.toString());
                    return pull(plan, left.subList(1, left.size()), failedToo, nodes);
                })
                .thenCompose(Function.identity());
    }

    /** A copy is usually missing because its object was just deleted. {@link Copier} reports one that should exist. */
    private boolean isReportedElsewhere(NodeId source, @Nullable Throwable failure) {
        return !sources.healthy().test(source)
                || (failure != null
                        && FlareException.unwrap(failure) instanceof DataNodeException error
                        && error.kind() == DataNodeException.Kind.NOT_FOUND);
    }

    private static CompletionStage<CopyReceipt> pullFrom(PlannedPull plan, @Nullable NodeInfo source) {
        if (source == null) {
            return CompletableFuture.failedStage(new IllegalStateException("The source is not in the node map"));
        }
        return plan.node.pull(
                plan.chunk.id(),
                new DataNode.PullRequest(
                        source.uuid(), source.url(), plan.chunk.length(), plan.chunk.crc32c(), plan.generation));
    }
}
