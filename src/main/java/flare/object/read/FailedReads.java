package flare.object.read;

import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.common.ObjectEnvironment;
import flare.util.Futures;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Remembers chunks for which a download found no good copy. The metadata still lists their copies, so the status would
 * otherwise miss the damage until the next scrub. Changes no data. Thread-safe.
 */
public final class FailedReads {

    private static final int MAX_CHUNKS = 32;
    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(5);

    private final ObjectEnvironment environment;
    private final Set<ChunkId> chunks = new LinkedHashSet<>();

    FailedReads(ObjectEnvironment environment) {
        this.environment = environment;
    }

    /** Records a chunk. At the limit, evicts the oldest entry, which is the most likely to be outdated. */
    synchronized void add(ChunkId chunk) {
        if (chunks.add(chunk) && chunks.size() > MAX_CHUNKS) {
            chunks.remove(chunks.iterator().next());
        }
    }

    /** Returns a chunk that is still unreadable. Forgets the older ones, which were deleted or are readable again. */
    public CompletionStage<Optional<ChunkId>> findUnreadable() {
        return findUnreadable(snapshot());
    }

    private CompletionStage<Optional<ChunkId>> findUnreadable(List<ChunkId> candidates) {
        if (candidates.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        ChunkId id = candidates.get(0);
        return isResolved(id).thenCompose(resolved -> {
            if (!resolved) {
                return CompletableFuture.completedStage(Optional.of(id));
            }
            forget(id);
            return findUnreadable(candidates.subList(1, candidates.size()));
        });
    }

    private synchronized List<ChunkId> snapshot() {
        return List.copyOf(chunks);
    }

    private synchronized void forget(ChunkId chunk) {
        chunks.remove(chunk);
    }

    private CompletionStage<Boolean> isResolved(ChunkId id) {
        return environment
                .metadata()
                .findChunk(id)
                .thenCompose(found -> found.map(chunk -> atLeast(
                                1,
                                Stream.of(
                                        hasGoodCopy(chunk),
                                        chunk.shard().isPresent() ? isDeletedOrRecoverable(id) : isDeleted(chunk))))
                        .orElse(CompletableFuture.completedStage(true)));
    }

    private CompletionStage<Boolean> isDeletedOrRecoverable(ChunkId shard) {
        return environment
                .metadata()
                .read(new Query.GetStripe(shard))
                .thenCompose(found -> found.map(stripe -> atLeast(
                                stripe.dataShards(), stripe.shards().stream().map(this::hasGoodCopy)))
                        .orElse(CompletableFuture.completedStage(true)));
    }

    private CompletionStage<Boolean> isDeleted(ChunkRecord chunk) {
        return atLeast(
                chunk.nodes().size(),
                chunk.nodes().stream()
                        .map(node -> environment
                                .metadata()
                                .read(new Query.ExplainCopies(node, List.of(chunk.id())))
                                .thenApply(statuses -> !statuses.contains(CopyStatus.LOCATED))));
    }

    private CompletionStage<Boolean> hasGoodCopy(ChunkRecord chunk) {
        return atLeast(1, chunk.nodes().stream().map(node -> isGood(chunk, node)));
    }

    private CompletionStage<Boolean> isGood(ChunkRecord chunk, NodeId id) {
        return environment
                .dataNodes()
                .find(id)
                .map(node -> Futures.withTimeout(node.verify(chunk.id()), VERIFY_TIMEOUT)
                        .handle((receipt, failure) -> failure == null && receipt.matches(chunk)))
                .orElse(CompletableFuture.completedFuture(false));
    }

    private static CompletionStage<Boolean> atLeast(int needed, Stream<CompletionStage<Boolean>> conditions) {
        return conditions
                .map(condition -> condition.thenApply(holds -> holds ? 1 : 0))
                .reduce(CompletableFuture.completedStage(0), (sum, next) -> sum.thenCombine(next, Integer::sum))
                .thenApply(count -> count >= needed);
    }
}
