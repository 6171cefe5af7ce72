package flare.object.common;

import static flare.object.common.TransferAdmission.CROWDED_SHARE;
import static flare.object.common.TransferAdmission.LIKE_IT;

import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that downloads of chunks may take at once. Each is reckoned with what it holds while its client is slower
 * than the disks, and begins only while there is room for more like it: so slow readers of large objects leave room for
 * reads of small ones, which nobody can hold up for long. Thread-safe.
 */
public final class DownloadBudget {

    /**
     * Of one download: a piece that waits for the socket, one on its way there, two that were read ahead, and its stream. And of one
     * that wants next to nothing.
     */
    static final long MOST_BYTES = (4 * 256 + 32) * 1024;

    static final long LEAST_BYTES = 128 * 1024;

    private final long bytes;
    private final TransferAdmission all;
    private final AtomicLong taken = new AtomicLong();

    /** @param all what they take is taken there too */
    public DownloadBudget(ByteSize size, TransferAdmission all) {
        this.all = all;
        this.bytes = size.bytes();
    }

    /** Answers what is to be given back. Throws {@link FlareException} with SLOW_DOWN if there is no room. */
    public long take(long wantedBytes) {
        return take(wantedBytes, 0);
    }

    /** @param more bytes that this one holds and others don't */
    public long take(long wantedBytes, long more) {
        long share = Math.min(MOST_BYTES, LEAST_BYTES + wantedBytes) + more;
        if (taken.addAndGet(share) > bytes - (LIKE_IT - 1) * share) {
            taken.addAndGet(-share);
            throw new FlareException(
                            Fault.SLOW_DOWN,
                            "the active downloads may need " + taken.get() + " of the " + bytes
                                    + " bytes that download-memory allows, which leaves no room for " + LIKE_IT
                                    + " like this one")
                    .shownToClients();
        }
        try {
            all.take(share);
        } catch (FlareException e) {
            taken.addAndGet(-share);
            throw e;
        }
        return share;
    }

    public void giveBack(long share) {
        taken.addAndGet(-share);
        all.giveBack(share);
    }

    /** Whether there is soon no room for a large one. */
    public boolean isCrowded() {
        return all.isCrowded() || taken.get() > CROWDED_SHARE * (bytes - (LIKE_IT - 1) * MOST_BYTES);
    }

    long takenBytes() {
        return taken.get();
    }
}
