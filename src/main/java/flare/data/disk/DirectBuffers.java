package flare.data.disk;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The direct buffers for file I/O, at most one for each concurrent operation. The pool is LIFO so that the next buffer
 * is likely to be in the CPU cache. Thread-local buffers, such as the JDK's own, would often miss the cache, because
 * successive operations run on different threads.
 */
public final class DirectBuffers {

    /** A multiple of the disk block size, as direct I/O requires. */
    private static final int BUFFER_BYTES = 576 * 1024;

    private static final Deque<ByteBuffer> IDLE = new ConcurrentLinkedDeque<>();

    private DirectBuffers() {}

    /** Returns an empty buffer that is aligned for direct I/O. */
    public static ByteBuffer take() {
        ByteBuffer idle = IDLE.pollFirst();
        return idle == null
                ? ByteBuffer.allocateDirect(BUFFER_BYTES + Disk.BLOCK_BYTES).alignedSlice(Disk.BLOCK_BYTES)
                : idle.clear();
    }

    public static void release(ByteBuffer buffer) {
        IDLE.addFirst(buffer);
    }
}
