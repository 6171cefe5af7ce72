package flare.object.common;

import flare.memory.MemoryBudget;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;

/**
 * What uploads and downloads take of the {@link MemoryBudget}. As in {@link DownloadBudget}, one begins only while there is room for more
 * like it: large ones are refused first. Thread-safe.
 */
public final class TransferAdmission {

    /** Transfers of its own size that one has to leave room for, itself included. */
    static final int LIKE_IT = 32;

    static final double CROWDED_SHARE = 0.75;

    /** Of one upload whose client is faster than the disks: pieces at the socket, the parser, the chunker and the disk. */
    private static final long MOST_UPLOAD_BYTES = 1024 * 1024;

    private static final long LEAST_UPLOAD_BYTES = 64 * 1024;

    /** Large transfers leave one such part of the room to connections: to clients that are refused, and those that want little. */
    private static final int PARTS = 16;

    private final MemoryBudget heap;

    public TransferAdmission(MemoryBudget heap) {
        this.heap = heap;
    }

    /** What an upload is reckoned with. */
    public static long shareOfUpload(Optional<Long> length) {
        return LEAST_UPLOAD_BYTES + Math.min(MOST_UPLOAD_BYTES - LEAST_UPLOAD_BYTES, length.orElse(Long.MAX_VALUE));
    }

    /** Throws {@link FlareException} with SLOW_DOWN if there is no room. */
    public void take(long share) {
        if (!heap.tryTake(share, leftBy(share))) {
            throw new FlareException(
                            Fault.SLOW_DOWN,
                            "the connections, uploads and downloads may need " + heap.reserved() + " of the "
                                    + heap.limit()
                                    + " bytes that the server's heap has for them, which leaves no room for " + LIKE_IT
                                    + " like this one")
                    .shownToClients();
        }
    }

    private long leftBy(long share) {
        return (LIKE_IT - 1) * share + (share > MOST_UPLOAD_BYTES / 2 ? heap.limit() / PARTS : 0);
    }

    public void giveBack(long share) {
        heap.giveBack(share);
    }

    /** Whether there is soon no room for a large upload. */
    public boolean isCrowded() {
        return heap.reserved() > CROWDED_SHARE * (heap.limit() - leftBy(MOST_UPLOAD_BYTES));
    }
}
