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

    /** Results that take this long are cached, because the client may have timed out. */
    private static final Duration LATE = Duration.ofSeconds(1);

    private record Call(Optional<ChunkId> after, int limit) {}

    private static final class Answer {
        final CompletableFuture<List<ChunkId>> page;
        boolean late;
        long keptUntilNanos;

        Answer(CompletableFuture<List<ChunkId>> page) {
            this.page = page;
        }
    }

    private final DiskThreads threads;
    private final BiFunction<Optional<ChunkId>, Integer, List<ChunkId>> inventory;
    private final LongSupplier nanoTime;
    private final Map<Call, Answer> answers = new HashMap<>();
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
        answers.values().removeIf(answer -> answer.late && now - answer.keptUntilNanos >= 0);
        Call call = new Call(after, limit);
        Answer known = answers.get(call);
        if (known != null) {
            return known.page.copy();
        }
        CompletableFuture<List<ChunkId>> page = last.handle((before, failure) -> call)
                .thenCompose(turn -> threads.call(() -> inventory.apply(turn.after, turn.limit)))
                .toCompletableFuture();
        last = page;
        answers.put(call, new Answer(page));
        // Complete only after the result has been cached or removed, so that the caller's next request is not joined.
        return page.whenComplete((ids, failure) -> ended(call, failure == null, now));
    }

    /** Caches a slow result for as long as it took to compute, which at most doubles its staleness. */
    private synchronized void ended(Call call, boolean answered, long calledNanos) {
        long now = nanoTime.getAsLong();
        Answer answer = answers.get(call);
        if (answer != null && answered && now - calledNanos >= LATE.toNanos()) {
            answer.late = true;
            answer.keptUntilNanos = now + (now - calledNanos);
        } else {
            answers.remove(call);
        }
    }
}
