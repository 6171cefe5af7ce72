package flare.chunk;

import flare.util.memory.BufferPool;
import java.util.Objects;
import org.apache.pekko.util.ByteString;

/**
 * The bytes of a shard that is being computed, initially zeros. They are kept in small arrays, because the G1 collector
 * rounds a large array up to whole heap regions. A shard would then take up to twice the memory that its budget allows.
 * Not thread-safe.
 */
public final class ShardBuffer {

    /** The length of the arrays. {@link BufferPool} can reuse one only if it is passed on as a single element. */
    public static final int SEGMENT_BYTES = 256 * 1024;

    private final byte[][] segments;
    private final int capacity;

    public ShardBuffer(int capacity) {
        this.capacity = capacity;
        this.segments = new byte[Math.ceilDiv(capacity, SEGMENT_BYTES)][];
    }

    public int capacity() {
        return capacity;
    }

    /** Adds the product of the factor and the source to the bytes from the offset on, in {@link GaloisField}. */
    public void multiplyAdd(int factor, ByteString source, int offset) {
        Objects.checkFromIndexSize(offset, source.size(), capacity);
        for (int done = 0; done < source.size(); ) {
            int at = offset + done;
            int count = Math.min(source.size() - done, SEGMENT_BYTES - at % SEGMENT_BYTES);
            GaloisField.multiplyAdd(
                    factor, source.slice(done, done + count), segment(at / SEGMENT_BYTES), at % SEGMENT_BYTES);
            done += count;
        }
    }

    /** Multiplies a range of the bytes by 2, in {@link GaloisField}. */
    void timesTwo(int offset, int length) {
        Objects.checkFromIndexSize(offset, length, capacity);
        for (int at = offset; at < offset + length; ) {
            int count = Math.min(offset + length - at, SEGMENT_BYTES - at % SEGMENT_BYTES);
            GaloisField.timesTwo(segment(at / SEGMENT_BYTES), at % SEGMENT_BYTES, count);
            at += count;
        }
    }

    /** Returns the bytes without copying them. The buffer must not be used afterward. */
    public ByteString toByteString() {
        ByteString all = ByteString.emptyByteString();
        for (int index = 0; index < segments.length; index++) {
            all = all.concat(BufferPool.track(segment(index)));
        }
        return all;
    }

    /** Allocates a segment just before its first use, so that it is still in the CPU cache then. */
    private byte[] segment(int index) {
        if (segments[index] == null) {
            segments[index] = BufferPool.takeZeroed(Math.min(SEGMENT_BYTES, capacity - index * SEGMENT_BYTES));
        }
        return segments[index];
    }
}
