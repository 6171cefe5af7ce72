package flare.object;

import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Distinguishes disks that are full from disks that hold deleted data, which Flare frees a few seconds later. Clients
 * repeat a request after 503, but not after 507. Deleted data whose amount does not change is not being freed, for
 * example because a download or a backup still needs it. Thread-safe.
 */
public final class ReclaimableSpace {

    /** Covers a session renewal, a round of the reclaim worker, a compaction and the health probes that follow. */
    static final Duration FREED_WITHIN = Duration.ofSeconds(15);

    private final Supplier<CompletionStage<Long>> deletedBytes;
    private final LongSupplier nanoTime;
    /** The amount that began the last period of waiting. */
    private long lastBytes;
    /** The largest recent amount, because writes are still rejected for a moment after the space was freed. */
    private long expectedBytes;

    private long expectedUntilNanos;

    /** @param deletedBytes supplies the size of the deleted data that is still on the disks */
    public ReclaimableSpace(Supplier<CompletionStage<Long>> deletedBytes, LongSupplier nanoTime) {
        this.deletedBytes = deletedBytes;
        this.nanoTime = nanoTime;
        this.expectedUntilNanos = nanoTime.getAsLong();
    }

    /** @param trashBytes supplies the size of the trash of all data nodes */
    public static ReclaimableSpace of(Metadata metadata, LongSupplier trashBytes, BooleanSupplier hasNearlyFullNode) {
        return new ReclaimableSpace(
                () -> deletedBytes(metadata, trashBytes.getAsLong(), hasNearlyFullNode.getAsBoolean()),
                System::nanoTime);
    }

    private static CompletionStage<Long> deletedBytes(Metadata metadata, long trashBytes, boolean hasNearlyFullNode) {
        if (metadata.shortage().isPresent() && !hasNearlyFullNode) {
            // The full metadata disk holds no chunks, so deleting chunks does not help.
            return CompletableFuture.completedStage(0L);
        }
        return metadata.readStale(new Query.GetSpace())
                .thenApply(space -> space.deadBytes()
                        + space.freed().stream()
                                .mapToLong(Query.FreedSpace::bytes)
                                .sum()
                        + trashBytes);
    }

    /** Replaces INSUFFICIENT_STORAGE with SLOW_DOWN if space for the write is being freed. Returns other errors unchanged. */
    public CompletionStage<FlareException> classify(FlareException error, long writeBytes) {
        if (error.fault() != Fault.INSUFFICIENT_STORAGE) {
            return CompletableFuture.completedStage(error);
        }
        return deletedBytes
                .get()
                .handle((bytes, unreadable) -> unreadable == null && expected(bytes) >= Math.max(1, writeBytes)
                        ? new FlareException(
                                        Fault.SLOW_DOWN,
                                        "The disks for this object are full, and the server is freeing the space of deleted objects."
                                                + " Try again in a few seconds.",
                                        error)
                                .shownToClients()
                        : error);
    }

    private synchronized long expected(long bytes) {
        long now = nanoTime.getAsLong();
        if (now - expectedUntilNanos >= 0) {
            expectedBytes = 0;
        }
        if (bytes != lastBytes && bytes >= expectedBytes) {
            expectedBytes = bytes;
            lastBytes = bytes;
            expectedUntilNanos = now + FREED_WITHIN.toNanos();
        }
        return expectedBytes;
    }
}
