package flare.data.pack;

import flare.model.ChunkId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Asynchronous per-chunk locks that serialize changes to a chunk. A lock may be released on a different thread than the
 * one that acquired it, and waiting for a lock never blocks a thread.
 */
public final class ChunkLocks {

    /** For each locked chunk, a future that completes when the last queued holder releases the lock. */
    private final Map<ChunkId, CompletableFuture<Void>> last = new HashMap<>();

    /**
     * Runs the work after all earlier holders have released the lock, and holds the lock until the work completes.
     *
     * @param threads runs the work if it had to wait for the lock; otherwise the work runs on the calling thread
     */
    public <T> CompletionStage<T> during(ChunkId chunk, Executor threads, Supplier<CompletionStage<T>> work) {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> before;
        synchronized (last) {
            before = last.put(chunk, mine);
        }
        CompletionStage<T> result =
                before == null ? begin(work) : before.thenComposeAsync(through -> begin(work), threads);
        return result.whenComplete((done, failure) -> release(chunk, mine));
    }

    /** Acquires the chunk's lock if it is free, and returns an action that releases it. */
    Optional<Runnable> take(ChunkId chunk) {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        synchronized (last) {
            if (last.putIfAbsent(chunk, mine) != null) {
                return Optional.empty();
            }
        }
        return Optional.of(() -> release(chunk, mine));
    }

    private void release(ChunkId chunk, CompletableFuture<Void> mine) {
        synchronized (last) {
            last.remove(chunk, mine);
        }
        mine.complete(null);
    }

    private static <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
