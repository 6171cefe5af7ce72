package flare.object.common;

import flare.model.ByteSize;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.Optional;

/**
 * The share of the heap budget for the parity buffers of uploads and the reconstruction buffers of downloads (invariant
 * E11 in invariants.md). If both wait for memory, each gets half of the share. Uploads cannot reserve the whole
 * share, because an upload may be a server-side copy that is waiting for a reconstruction.
 *
 * <p>A server-side copy or a rewrite needs both kinds of memory. It reserves its parity before it opens its source, and
 * keeps that reservation until it ends. No transfer therefore waits for parity while it holds a reconstruction buffer,
 * and the two queues cannot deadlock. Thread-safe.
 */
public final class CodingMemory {

    private static final int SHARE_DIVISOR = 4;

    /** A shard of 4 MiB, plus read buffers of 512 KiB for each of 16 sources. */
    private static final long MAX_RECONSTRUCTION_BYTES = 12L * 1024 * 1024;

    private final MemoryBudget heap;
    private final long heapHeadroom;
    private final MemoryBudget share;
    private final Account parity;
    private final Account reconstructions;

    /** Creates the share. Only the first upload and the first reconstruction may use the heap's last bytes. */
    CodingMemory(MemoryBudget heap, long heapHeadroom) {
        long limit = heap.limit() / SHARE_DIVISOR;
        this.heap = heap;
        this.heapHeadroom = heapHeadroom;
        this.share = heap.child(new ByteSize(limit));
        this.parity = new Account(share.child(new ByteSize(limit - Math.min(MAX_RECONSTRUCTION_BYTES, limit / 2))));
        // More concurrent reconstructions would not finish sooner, but would keep downloads from being admitted.
        this.reconstructions = new Account(share.child(new ByteSize(limit / 4 * 3)));
    }

    /** The part of the share that either the uploads or the reconstructions use. */
    public final class Account {

        private final MemoryBudget budget;
        private volatile boolean waiting;

        private Account(MemoryBudget budget) {
            this.budget = budget;
        }

        Optional<Reservation> tryReserve(long bytes) {
            return this == parity ? tryReserveParity(bytes) : tryReserveReconstruction(bytes);
        }

        /** Reserves memory only if enough remains for the largest reconstruction of a single shard. */
        Optional<Reservation> tryReserveSpare(long bytes) {
            synchronized (CodingMemory.this) {
                long needed = bytes + MAX_RECONSTRUCTION_BYTES;
                // Beyond half of the share, a waiting upload would block all other reconstructions.
                boolean isSpare = budget.reserved() + needed <= share.limit() / 2
                        && !parity.waiting
                        && needed <= Math.min(share.available(), budget.available())
                        && fitsHeap(needed);
                return isSpare ? tryReserve(bytes) : Optional.empty();
            }
        }

        void setWaiting(boolean waiting) {
            this.waiting = waiting;
        }

        private boolean mustYieldTo(Account other) {
            return other.waiting && budget.reserved() >= share.limit() / 2;
        }
    }

    public Account parity() {
        return parity;
    }

    public Account reconstructions() {
        return reconstructions;
    }

    /** One upload may exceed the heap budget, so that uploads that fill the budget cannot all wait for each other. */
    synchronized Optional<Reservation> tryReserveParity(long bytes) {
        boolean allowed = !parity.mustYieldTo(reconstructions) && bytes <= share.available();
        return allowed && (fitsHeap(bytes) || parity.budget.reserved() == 0)
                ? parity.budget.tryReserve(bytes, 0)
                : Optional.empty();
    }

    /**
     * Always succeeds if no other reconstruction holds memory. On a very small heap, that one reconstruction can exceed
     * the share.
     */
    synchronized Optional<Reservation> tryReserveReconstruction(long bytes) {
        boolean allowed = !reconstructions.mustYieldTo(parity)
                && bytes <= Math.min(share.available(), reconstructions.budget.available())
                && fitsHeap(bytes);
        return allowed || reconstructions.budget.reserved() == 0
                ? Optional.of(reconstructions.budget.reserve(bytes))
                : Optional.empty();
    }

    /** Returns true if an upload should give its memory to a waiting upload before it starts its next stripe. */
    public boolean shouldUploadPause() {
        return parity.waiting;
    }

    /** Returns the memory that all uploads together may reserve. The rest of the share is kept for reconstructions. */
    public long parityLimit() {
        return parity.budget.limit();
    }

    public long availableForParity() {
        return parity.waiting ? 0 : Math.min(parity.budget.available(), Math.min(share.available(), heap.available()));
    }

    long reserved() {
        return share.reserved();
    }

    boolean isFullerThan(double fraction) {
        return share.reserved() > fraction * share.limit() || parity.budget.reserved() > fraction * parityLimit();
    }

    private boolean fitsHeap(long bytes) {
        return heap.available() - bytes >= heapHeadroom;
    }
}
