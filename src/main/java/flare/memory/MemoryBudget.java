package flare.memory;

import flare.model.ByteSize;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the heap that clients' connections, uploads and downloads share, so that a crowd is refused before it ends the
 * process. Each is reckoned with the most that its kind was seen to hold. Thread-safe.
 */
public final class MemoryBudget {

    private final long limit;
    private final AtomicLong reserved = new AtomicLong();

    public MemoryBudget(ByteSize size) {
        this.limit = size.bytes();
    }

    /** For what has other bounds. */
    public static MemoryBudget unbounded() {
        return new MemoryBudget(new ByteSize(Long.MAX_VALUE));
    }

    /** Takes nothing, and answers false, unless {@code toLeave} bytes are free afterwards. */
    public boolean tryTake(long share, long toLeave) {
        if (reserved.addAndGet(share) > limit - toLeave) {
            giveBack(share);
            return false;
        }
        return true;
    }

    /** For what is there already, room or not. */
    public void take(long share) {
        reserved.addAndGet(share);
    }

    public void giveBack(long share) {
        reserved.addAndGet(-share);
    }

    public long limit() {
        return limit;
    }

    public long reserved() {
        return reserved.get();
    }

    /** May be less than none. */
    public long available() {
        return limit - reserved.get();
    }
}
