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
 * Lets what stands under a chunk's id change once at a time. A claim is a stage and no lock: it ends on another thread than
 * it began, and nobody blocks a thread to wait for one.
 */
public final class ChunkLocks {

    /** Of each chunk that is claimed, the end of the last claim that waits for it. */
    private final Map<ChunkId, CompletableFuture<Void>> last = new HashMap<>();

    /**
     * Runs the work once all who claimed the chunk before are through; it has the chunk until its stage ends.
     *
     * @param threads for work that had to wait; other work runs here and now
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

    /** Claims the chunk if nobody has it; what is returned gives it back. */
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
