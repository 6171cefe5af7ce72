package flare.data.store;

import flare.data.disk.DiskThreads;
import flare.model.ChunkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Serializes and deduplicates inventory requests. With very many chunks, a page can take longer than the client's
 * timeout, so a retry joins the request in flight or receives its cached result. Only one request runs at a time, which
 * leaves the other disk threads for reads, writes and health checks.
 */
final class InventoryCalls {

    /** A result that takes at least this long to compute is cached, because the client may have timed out. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private record Call(Optional<ChunkId> after, int limit) {}

    private static final class Result {
        final CompletableFuture<List<ChunkId>> page;
        boolean late;
        long keptUntilNanos;

        Result(CompletableFuture<List<ChunkId>> page) {
            this.page = page;
        }
    }

    private final DiskThreads threads;
    private final BiFunction<Optional<ChunkId>, Integer, List<ChunkId>> inventory;
    private final LongSupplier nanoTime;
    private final Map<Call, Result> results = new HashMap<>();
    private CompletionStage<List<ChunkId>> last = CompletableFuture.completedStage(List.of());

    /** @param inventory returns up to the given number of ids after the given id; runs on the disk threads */
    InventoryCalls(
            DiskThreads threads,
            BiFunction<Optional<ChunkId>, Integer, List<ChunkId>> inventory,
            LongSupplier nanoTime) {
        this.threads = threads;
        this.inventory = inventory;
        this.nanoTime = nanoTime;
    }

    synchronized CompletionStage<List<ChunkId>> page(Optional<ChunkId> after, int limit) {
        long now = nanoTime.getAsLong();
        results.values().removeIf(result -> result.late && now - result.keptUntilNanos >= 0);
        Call call = new Call(after, limit);
        Result known = results.get(call);
        if (known != null) {
            return known.page.copy();
        }
        CompletableFuture<List<ChunkId>> page = last.handle((before, failure) -> call)
                .thenCompose(turn -> threads.call(() -> inventory.apply(turn.after, turn.limit)))
                .toCompletableFuture();
        last = page;
        results.put(call, new Result(page));
        // Return the page only after ended() has run. Otherwise the caller's next request could reuse this result.
        return page.whenComplete((ids, failure) -> ended(call, failure == null, now));
    }

    /** Caches the result if the request was slow. The result is kept for as long as it took to compute. */
    private synchronized void ended(Call call, boolean succeeded, long calledNanos) {
        long now = nanoTime.getAsLong();
        Result result = results.get(call);
        if (result != null && succeeded && now - calledNanos >= SLOW.toNanos()) {
            result.late = true;
            result.keptUntilNanos = now + (now - calledNanos);
        } else {
            results.remove(call);
        }
    }
}
