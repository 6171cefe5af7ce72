package flare.memory;

import flare.model.ByteSize;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the heap that clients' connections, uploads and downloads share, so that a crowd is refused before it ends the
 * process. Each is reckoned with the most that its kind was seen to hold. Thread-safe.
 */
public final class HeapBudget {

    private final long bytes;
    private final AtomicLong taken = new AtomicLong();

    public HeapBudget(ByteSize size) {
        this.bytes = size.bytes();
    }

    /** For what has other bounds. */
    public static HeapBudget unbounded() {
        return new HeapBudget(new ByteSize(Long.MAX_VALUE));
    }

    /** Takes nothing, and answers false, unless {@code toLeave} bytes are free afterwards. */
    public boolean tryTake(long share, long toLeave) {
        if (taken.addAndGet(share) > bytes - toLeave) {
            giveBack(share);
            return false;
        }
        return true;
    }

    /** For what is there already, room or not. */
    public void take(long share) {
        taken.addAndGet(share);
    }

    public void giveBack(long share) {
        taken.addAndGet(-share);
    }

    public long bytes() {
        return bytes;
    }

    public long taken() {
        return taken.get();
    }

    /** May be less than none. */
    public long free() {
        return bytes - taken.get();
    }
}
