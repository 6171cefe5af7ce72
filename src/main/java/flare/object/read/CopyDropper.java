package flare.object.read;

import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;

/**
 * Removes a damaged copy from its chunk's record, so that healing replaces it. The data node verifies the copy first,
 * because the corruption may have happened in transit. Another copy is verified in full too, because the reader may
 * have read only a part of it.
 *
 * <p>A shard has only one copy. It is dropped only after enough other shards of its stripe were verified to rebuild it
 * (E6). A copy with a read error is checked again later, and is dropped only if the error lasts.
 *
 * <p>The number of concurrent checks is limited, and reports beyond the limit are ignored. A later read or the scrub
 * finds those copies again.
 */
public final class CopyDropper implements DamageReport {

    private static final int MAX_IN_FLIGHT = 64;
    /** Maximum number of checks of one copy. A check is repeated after a read error or a conflict. */
    private static final int MAX_CHECKS = 3;

    private static final Duration SHARD_CHECK_TIMEOUT = Duration.ofMinutes(1);

    private static final String DROPPED = "dropped";
    private static final String KEPT = "kept";
    private static final String SOUND = "sound";
    private static final String TOO_FEW_SHARDS = "too-few-shards";

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final Duration recheckDelay;
    private final Set<Suspicion> inFlight = ConcurrentHashMap.newKeySet();

    public CopyDropper(ObjectEnvironment environment, ObjectMetrics metrics, Duration recheckDelay) {
        this.environment = environment;
        this.metrics = metrics;
        this.recheckDelay = recheckDelay;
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
        long checkedAt = environment.metadata().status().appliedIndex();
        return node.verify(chunk.id())
                .handle((receipt, failure) -> {
                    if (failure != null && CopyReader.kindOf(FlareException.unwrap(failure)) == Kind.UNREADABLE) {
                        return checksLeft > 1
                                ? checkLater(chunk, id, node, checksLeft - 1)
                                : CompletableFuture.completedStage(KEPT);
                    }
                    if (!isDamaged(chunk, receipt, failure)) {
                        return CompletableFuture.completedStage(SOUND);
                    }
                    return drop(chunk, id, checkedAt)
                            .thenCompose(outcome -> outcome.equals(KEPT) && checksLeft > 1
                                    ? check(chunk, id, node, checksLeft - 1)
                                    : CompletableFuture.completedStage(outcome));
                })
                .thenCompose(Function.identity());
    }

    private CompletionStage<String> checkLater(ChunkRecord chunk, NodeId id, DataNode node, int checksLeft) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        environment
                .materializer()
                .scheduleOnce(FiniteDuration.fromNanos(recheckDelay.toNanos()), () -> due.complete(null));
        return due.thenCompose(now -> check(chunk, id, node, checksLeft));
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

    private CompletionStage<String> drop(ChunkRecord chunk, NodeId node, long checkedAt) {
        if (chunk.shard().isEmpty()) {
            List<ChunkRecord> others = chunk.nodes().stream()
                    .filter(other -> !other.equals(node))
                    .map(other -> chunk.withNodes(List.of(other)))
                    .toList();
            return findGood(others, 1, List.of())
                    .thenCompose(good -> good.isEmpty()
                            ? CompletableFuture.completedStage(KEPT)
                            : submit(new Command.DropCopy(chunk.id(), node, OptionalLong.of(checkedAt))));
        }
        return environment
                .metadata()
                .read(new Query.GetStripe(chunk.id()))
                .thenCompose(stripe -> stripe.isEmpty()
                        ? CompletableFuture.completedStage(DROPPED)
                        : dropShard(stripe.get(), chunk.id(), node, checkedAt));
    }

    private CompletionStage<String> dropShard(Stripe stripe, ChunkId shard, NodeId node, long checkedAt) {
        if (!stripe.shards().get(stripe.positionOf(shard)).nodes().contains(node)) {
            return CompletableFuture.completedStage(DROPPED);
        }
        List<ChunkRecord> others = stripe.shards().stream()
                .filter(other -> !other.id().equals(shard))
                .toList();
        return findGood(others, stripe.dataShards(), List.of())
                .thenCompose(good -> good.size() < stripe.dataShards()
                        ? CompletableFuture.completedStage(TOO_FEW_SHARDS)
                        : submit(new Command.DropShard(shard, node, good, checkedAt)));
    }

    /** Verifies candidates until {@code needed} of them are known to be good, or until too few candidates are left. */
    private CompletionStage<List<Command.ShardLocation>> findGood(
            List<ChunkRecord> candidates, int needed, List<Command.ShardLocation> good) {
        int count = needed - good.size();
        if (count == 0 || count > candidates.size()) {
            return CompletableFuture.completedStage(good);
        }
        CompletionStage<List<Command.ShardLocation>> all = CompletableFuture.completedStage(new ArrayList<>(good));
        for (ChunkRecord shard : candidates.subList(0, count)) {
            all = all.thenCombine(verifyShard(shard), (list, location) -> {
                location.ifPresent(list::add);
                return list;
            });
        }
        return all.thenCompose(found -> findGood(candidates.subList(count, candidates.size()), needed, found));
    }

    /** Returns the shard's location if its node has verified it, and empty in every other case. */
    private CompletionStage<Optional<Command.ShardLocation>> verifyShard(ChunkRecord shard) {
        for (NodeId id : shard.nodes()) {
            Optional<DataNode> node = environment.dataNodes().find(id);
            if (node.isPresent() && !environment.unresponsive().test(id)) {
                return Futures.withTimeout(node.get().verify(shard.id()), SHARD_CHECK_TIMEOUT)
                        .handle((receipt, failure) -> failure == null && receipt.matches(shard)
                                ? Optional.of(
                                        new Command.ShardLocation(shard.id().ordinal(), id))
                                : Optional.empty());
            }
        }
        return CompletableFuture.completedStage(Optional.empty());
    }

    private CompletionStage<String> submit(Command<Command.Done> drop) {
        return environment
                .metadata()
                .submit(drop)
                .thenApply(done -> DROPPED)
                .exceptionallyCompose(failure -> FlareException.hasFault(failure, Fault.CONFLICT)
                        ? CompletableFuture.completedFuture(KEPT)
                        : CompletableFuture.failedFuture(failure));
    }
}
