package flare.object.common;

import flare.memory.MemoryBudget;
import flare.memory.MemoryBudget.Reservation;
import flare.model.ByteSize;
import java.util.Optional;

/**
 * The share of the heap budget for the parity buffers of uploads and the reconstruction buffers of downloads (invariant
 * E11 in ARCHITECTURE.md). Reconstructions have priority, and never depend on an upload to release memory, because that
 * upload may be a server-side copy that is waiting for the reconstruction. Thread-safe.
 */
public final class CodingMemory {

    private static final int SHARE_DIVISOR = 4;

    /** A shard of 4 MiB, plus read buffers of 512 KiB for each of 16 sources. */
    private static final long MAX_RECONSTRUCTION_BYTES = 12L * 1024 * 1024;

    private final MemoryBudget heap;
    private final long heapHeadroom;
    private final MemoryBudget share;
    private final MemoryBudget parity;
    private final MemoryBudget reconstructions;
    private volatile boolean reconstructionsWaiting;

    /** Creates the share. Only the first upload and the first reconstruction may use the heap's last bytes. */
    CodingMemory(MemoryBudget heap, long heapHeadroom) {
        long limit = heap.limit() / SHARE_DIVISOR;
        this.heap = heap;
        this.heapHeadroom = heapHeadroom;
        this.share = heap.child(new ByteSize(limit));
        this.parity = share.child(new ByteSize(limit - Math.min(MAX_RECONSTRUCTION_BYTES, limit / 2)));
        this.reconstructions = share.child(new ByteSize(limit));
    }

    /**
     * Reserves memory for an admitted upload. Returns empty if a reconstruction is waiting or there is not enough
     * memory. One upload may exceed the heap budget, so that uploads that fill the budget cannot all wait for each other.
     */
    public synchronized Optional<Reservation> tryReserveParity(long bytes) {
        boolean allowed = !reconstructionsWaiting && bytes <= share.available();
        return allowed && (fitsHeap(bytes) || parity.reserved() == 0) ? parity.tryReserve(bytes, 0) : Optional.empty();
    }

    /**
     * Reserves memory for an admitted download. Always succeeds if no other reconstruction holds memory. On a very
     * small heap, that one reconstruction can exceed the share.
     */
    public synchronized Optional<Reservation> tryReserveReconstruction(long bytes) {
        return reconstructions.reserved() == 0 || (bytes <= share.available() && fitsHeap(bytes))
                ? Optional.of(reconstructions.reserve(bytes))
                : Optional.empty();
    }

    /** Records whether any reconstruction is waiting for memory. Uploads get no new memory during that time. */
    public void setReconstructionsWaiting(boolean waiting) {
        reconstructionsWaiting = waiting;
    }

    /** Returns the memory that all uploads together may reserve. The rest of the share is kept for reconstructions. */
    public long parityLimit() {
        return parity.limit();
    }

    public long availableForParity() {
        return Math.min(parity.available(), Math.min(share.available(), heap.available()));
    }

    MemoryBudget share() {
        return share;
    }

    boolean isFullerThan(double fraction) {
        return share.reserved() > fraction * share.limit() || parity.reserved() > fraction * parity.limit();
    }

    private boolean fitsHeap(long bytes) {
        return heap.available() - bytes >= heapHeadroom;
    }
}
