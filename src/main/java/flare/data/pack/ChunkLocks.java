package flare.data.pack;

import flare.model.ChunkId;
import flare.util.Futures;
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
    public <T> CompletionStage<T> withLock(ChunkId chunk, Executor threads, Supplier<CompletionStage<T>> work) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        CompletableFuture<Void> previous;
        synchronized (last) {
            previous = last.put(chunk, released);
        }
        CompletionStage<T> result = previous == null
                ? Futures.attempt(work)
                : previous.thenComposeAsync(ignored -> Futures.attempt(work), threads);
        return result.whenComplete((done, failure) -> release(chunk, released));
    }

    /** Acquires the chunk's lock if it is free, and returns an action that releases it. */
    Optional<Runnable> tryLock(ChunkId chunk) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        synchronized (last) {
            if (last.putIfAbsent(chunk, released) != null) {
                return Optional.empty();
            }
        }
        return Optional.of(() -> release(chunk, released));
    }

    private void release(ChunkId chunk, CompletableFuture<Void> released) {
        synchronized (last) {
            last.remove(chunk, released);
        }
        released.complete(null);
    }
}
