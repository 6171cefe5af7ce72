package flare.repair.heal;

import flare.config.RepairSettings;
import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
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

/** Instructs data nodes to pull chunks from each other, a few at a time. Each pull tries its sources in order. */
final class Pulls {

    private static final Logger LOG = LoggerFactory.getLogger(Pulls.class);

    /** A planned copy. Its PENDING row has been committed, so the pull may start. */
    record PlannedPull(ChunkRecord chunk, NodeId target, DataNode node, long generation) {}

    record Pulled(List<NodeId> failed) {}

    record Started(PlannedPull plan, CompletionStage<Pulled> pull) {}

    private final PullTargets targets;
    /** Returns a chunk's sources, best first. Called when the pull starts. */
    private final Function<ChunkRecord, List<NodeId>> sources;

    private final RepairSettings settings;

    Pulls(PullTargets targets, Function<ChunkRecord, List<NodeId>> sources, RepairSettings settings) {
        this.targets = targets;
        this.sources = sources;
        this.settings = settings;
    }

    /**
     * Schedules a pull, subject to the limit on parallel pulls. Pulls are spread over time, because a steady flow
     * disturbs clients less than bursts do. The pace is twice the configured repair rate, so that it never becomes the
     * bottleneck.
     *
     * @param before the earlier pulls of this step
     * @param nodes the node map, for the sources' ids and addresses
     */
    Started begin(PlannedPull plan, List<Started> before, Map<NodeId, NodeInfo> nodes) {
        int previous = before.size() - settings.parallel();
        CompletionStage<Void> slot = previous < 0
                ? CompletableFuture.completedStage(null)
                : before.get(previous).pull.handle((pulled, failure) -> null);
        long bytesBefore =
                before.stream().mapToLong(one -> one.plan.chunk.length()).sum();
        return new Started(
                plan,
                slot.thenCombine(spread(bytesBefore), (free, due) -> plan.chunk)
                        .thenCompose(chunk -> pull(plan, sources.apply(chunk), List.of(), nodes)));
    }

    private CompletionStage<Void> spread(long bytes) {
        long millis = bytes * 500 / settings.rate().bytes();
        return millis == 0
                ? CompletableFuture.completedStage(null)
                : new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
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
                        return CompletableFuture.completedStage(new Pulled(failed));
                    }
                    LOG.warn(
                            "Failed to copy chunk {} from node {} to node {}: {}",
                            plan.chunk.id(),
                            source,
                            plan.target,
                            failure == null ? "the length or checksum does not match the record" : failure.toString());
                    return pull(plan, left.subList(1, left.size()), failedToo, nodes);
                })
                .thenCompose(Function.identity());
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
