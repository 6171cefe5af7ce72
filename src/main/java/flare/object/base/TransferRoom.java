package flare.object.base;

import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the heap that uploads and downloads may take together, so that a crowd is refused before it ends the process. As in
 * {@link DownloadRoom}, one begins only while there is room for more like it: large ones are refused first. Thread-safe.
 */
public final class TransferRoom {

    /** Transfers of its own size that one has to leave room for, itself included. */
    static final int LIKE_IT = 32;

    static final double CROWDED_SHARE = 0.75;

    /** Of one upload whose client is faster than the disks: pieces at the socket, the parser, the chunker and the disk. */
    private static final long MOST_UPLOAD_BYTES = 1024 * 1024;

    private static final long LEAST_UPLOAD_BYTES = 64 * 1024;

    private final long bytes;
    private final AtomicLong taken = new AtomicLong();

    public TransferRoom(ByteSize size) {
        this.bytes = size.bytes();
    }

    /** What an upload is reckoned with. */
    public static long shareOfUpload(Optional<Long> length) {
        return LEAST_UPLOAD_BYTES + Math.min(MOST_UPLOAD_BYTES - LEAST_UPLOAD_BYTES, length.orElse(Long.MAX_VALUE));
    }

    /** Throws {@link FlareException} with SLOW_DOWN if there is no room. */
    public void take(long share) {
        if (taken.addAndGet(share) > bytes - (LIKE_IT - 1) * share) {
            throw new FlareException(
                    Fault.SLOW_DOWN,
                    "the uploads and downloads under way may need " + taken.addAndGet(-share) + " of the " + bytes
                            + " bytes that the server's heap has for them, which leaves no room for " + LIKE_IT
                            + " like this one");
        }
    }

    public void giveBack(long share) {
        taken.addAndGet(-share);
    }

    /** Whether there is soon no room for a large upload. */
    public boolean isCrowded() {
        return taken.get() > CROWDED_SHARE * (bytes - (LIKE_IT - 1) * MOST_UPLOAD_BYTES);
    }
}
