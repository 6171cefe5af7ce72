package flare.repair.heal;

import flare.config.RepairSettings;
import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.model.ChunkRecord;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has data nodes pull chunks from each other, a few at a time. Each pull tries its sources in order. */
final class Pulls {

    private static final Logger LOG = LoggerFactory.getLogger(Pulls.class);

    /** A copy whose PENDING row is committed, so that it may be pulled. */
    record Order(ChunkRecord chunk, NodeId target, DataNode node, long generation) {}

    /** @param failed sources that failed before one succeeded */
    record Pulled(List<NodeId> failed) {}

    record Started(Order order, CompletionStage<Pulled> pull) {}

    private final PullTargets targets;
    private final Function<ChunkRecord, List<NodeId>> sources;
    private final RepairSettings settings;

    /** @param sources returns a chunk's sources, best first; called when the pull starts */
    Pulls(PullTargets targets, Function<ChunkRecord, List<NodeId>> sources, RepairSettings settings) {
        this.targets = targets;
        this.sources = sources;
        this.settings = settings;
    }

    /**
     * Schedules a pull within the configured parallelism. Pulls are spaced out because a steady flow disturbs clients
     * less than bursts do. The spacing uses twice the repair rate, so that the step finishes in time.
     *
     * @param before the earlier pulls of this step
     * @param nodes the node map, for the sources' ids and addresses
     */
    Started begin(Order order, List<Started> before, Map<NodeId, NodeInfo> nodes) {
        int previous = before.size() - settings.parallel();
        CompletionStage<Void> place = previous < 0
                ? CompletableFuture.completedStage(null)
                : before.get(previous).pull.handle((pulled, failure) -> null);
        long bytesBefore =
                before.stream().mapToLong(one -> one.order.chunk.length()).sum();
        return new Started(
                order,
                place.thenCombine(spread(bytesBefore), (free, due) -> order.chunk)
                        .thenCompose(chunk -> pull(order, sources.apply(chunk), List.of(), nodes)));
    }

    private CompletionStage<Void> spread(long bytes) {
        long millis = bytes * 500 / settings.rate().bytes();
        return millis == 0
                ? CompletableFuture.completedStage(null)
                : new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    private CompletionStage<Pulled> pull(
            Order order, List<NodeId> left, List<NodeId> failed, Map<NodeId, NodeInfo> nodes) {
        if (!targets.answers(order.target)) {
            return CompletableFuture.failedStage(PullTargets.gone(order.target));
        }
        if (left.isEmpty()) {
            return CompletableFuture.failedStage(new FlareException(
                    Fault.DATA_DAMAGED,
                    "none of the nodes " + failed + " supplied a good copy of chunk " + order.chunk.id()));
        }
        NodeId source = left.get(0);
        List<NodeId> failedToo = new ArrayList<>(failed);
        failedToo.add(source);
        return targets.limited(order.target, pullFrom(order, nodes.get(source)))
                .<CompletionStage<Pulled>>handle((receipt, failure) -> {
                    if (failure == null && receipt.isOf(order.chunk)) {
                        return CompletableFuture.completedStage(new Pulled(failed));
                    }
                    LOG.warn(
                            "Failed to copy chunk {} from node {} to node {}: {}",
                            order.chunk.id(),
                            source,
                            order.target,
                            failure == null ? "the length or checksum does not match the record" : failure.toString());
                    return pull(order, left.subList(1, left.size()), failedToo, nodes);
                })
                .thenCompose(Function.identity());
    }

    private static CompletionStage<CopyReceipt> pullFrom(Order order, @Nullable NodeInfo source) {
        if (source == null) {
            return CompletableFuture.failedStage(new IllegalStateException("The source is not in the node map"));
        }
        return order.node.pull(
                order.chunk.id(),
                new DataNode.PullRequest(
                        source.uuid(), source.url(), order.chunk.length(), order.chunk.crc32c(), order.generation));
    }
}
