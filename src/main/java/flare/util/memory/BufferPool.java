package flare.util.memory;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reuses the arrays of large stream elements, which keeps them in the CPU cache and saves garbage collections. An array
 * is reused after its only reader calls {@link #release}, or after all three of these calls for the same element:
 *
 * <ol>
 *   <li>{@link #track}: the producer has filled the array, and will not use it again.
 *   <li>{@link #markLastUse}: a stage passes the element to its only remaining reader.
 *   <li>{@link #consumed}: that reader has copied the bytes to a socket or a file.
 * </ol>
 *
 * <p>A slice that covers a whole array counts as the same element. Calls for any other slice have no effect.
 *
 * <p>Omitting a call is always safe. The pool has only weak references, so it cannot leak, and the garbage collector
 * frees the arrays of aborted transfers and of an idle process. Thread-safe.
 */
public final class BufferPool {

    /** The lengths of pooled arrays are multiples of a TLS record's payload. */
    private static final int STEP_BYTES = 16 * 1024;

    private static final int MIN_BYTES = 4 * STEP_BYTES;
    private static final int MAX_BYTES = 20 * STEP_BYTES;

    /** With assertions enabled, released arrays are overwritten so that tests detect any later use. */
    private static final boolean POISONS = BufferPool.class.desiredAssertionStatus();

    private static final byte POISON = (byte) 0xdd;

    /** A stack of idle arrays for each length. The top one is the most likely to be in the CPU cache. */
    private static final List<Deque<WeakReference<byte[]>>> IDLE = Stream.<Deque<WeakReference<byte[]>>>generate(
                    ConcurrentLinkedDeque::new)
            .limit(MAX_BYTES / STEP_BYTES + 1)
            .toList();

    /** A hash table by object identity. A collision evicts the older entry, whose arrays are then not reused. */
    private static final AtomicReferenceArray<@Nullable Entry> TRACKED = new AtomicReferenceArray<>(8192);

    private static final class Entry extends WeakReference<Object> {
        final int slot;
        final List<WeakReference<byte[]>> arrays;
        volatile boolean isLastUse;

        Entry(Object key, List<WeakReference<byte[]>> arrays) {
            super(key);
            this.slot = slotOf(key);
            this.arrays = arrays;
        }
    }

    private BufferPool() {}

    /** Returns an array that may hold another request's data. The caller must overwrite every byte that it passes on. */
    public static byte[] take(int length) {
        if (isPooled(length)) {
            Deque<WeakReference<byte[]>> idle = IDLE.get(length / STEP_BYTES);
            for (var next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
                byte[] array = next.get();
                if (array != null) {
                    return array;
                }
            }
        }
        return new byte[length];
    }

    /** Like {@link #take}, but may return a slightly longer array, so that elements of any length are pooled. */
    public static byte[] takePadded(int length) {
        return take(length < MIN_BYTES ? length : Math.ceilDiv(length, STEP_BYTES) * STEP_BYTES);
    }

    public static byte[] takeZeroed(int length) {
        byte[] array = take(length);
        Arrays.fill(array, (byte) 0);
        return array;
    }

    /** Wraps an array that the caller will not use again. */
    public static ByteString track(byte[] array) {
        return track(array, ByteString.fromArrayUnsafe(array));
    }

    /** Wraps a part of an array that the caller will not use again. */
    public static ByteString track(byte[] array, int offset, int length) {
        return track(array, ByteString.fromArrayUnsafe(array, offset, length));
    }

    /** Copies the remaining bytes to a tracked element. It is compact, because Pekko's HTTP parser copies any other. */
    public static ByteString copyOf(ByteBuffer source) {
        byte[] array = take(source.remaining());
        source.get(array);
        return track(array);
    }

    /** Like {@link #copyOf}, but uses {@link #takePadded}. */
    public static ByteString paddedCopyOf(ByteBuffer source) {
        int length = source.remaining();
        byte[] array = takePadded(length);
        source.get(array, 0, length);
        return track(array, 0, length);
    }

    /** Copies elements of the given total length to a tracked, compact one, and releases them. */
    public static ByteString join(List<ByteString> elements, int length) {
        ByteBuffer joined = ByteBuffer.wrap(take(length));
        for (ByteString element : elements) {
            element.copyToBuffer(joined);
            release(element);
        }
        return track(joined.array());
    }

    /** Moves an element's arrays to {@code successor}, which must contain all of its bytes that are still needed. */
    public static ByteString replace(ByteString element, ByteString successor) {
        return track(untrack(element), successor);
    }

    /** Concatenates two elements that will not be used again. */
    public static ByteString concat(ByteString first, ByteString second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() ? second : first;
        }
        List<WeakReference<byte[]>> arrays = new ArrayList<>(untrack(first));
        arrays.addAll(untrack(second));
        return track(arrays, first.concat(second));
    }

    /** Declares that the element goes to exactly one reader, and that nothing reads it or a slice of it afterward. */
    public static ByteString markLastUse(ByteString element) {
        Entry entry = find(element);
        if (entry != null) {
            entry.isLastUse = true;
        }
        return element;
    }

    /** Reports that a reader has finished with the element. Releases it if that was its last use. */
    public static void consumed(ByteString element) {
        Entry entry = find(element);
        if (entry != null && entry.isLastUse) {
            release(element);
        }
    }

    /** Makes the element's arrays available for reuse. The caller must be its only reader. */
    public static void release(ByteString element) {
        for (WeakReference<byte[]> reference : untrack(element)) {
            byte[] array = reference.get();
            if (array != null) {
                if (POISONS) {
                    Arrays.fill(array, POISON);
                }
                IDLE.get(array.length / STEP_BYTES).addFirst(reference);
            }
        }
    }

    private static boolean isPooled(int length) {
        return length >= MIN_BYTES && length <= MAX_BYTES && length % STEP_BYTES == 0;
    }

    private static ByteString track(byte[] array, ByteString element) {
        return isPooled(array.length) ? track(List.of(new WeakReference<>(array)), element) : element;
    }

    private static ByteString track(List<WeakReference<byte[]>> arrays, ByteString element) {
        if (!arrays.isEmpty() && element.size() >= MIN_BYTES) {
            Entry entry = new Entry(keyOf(element), arrays);
            TRACKED.set(entry.slot, entry);
        }
        return element;
    }

    private static List<WeakReference<byte[]>> untrack(ByteString element) {
        Entry entry = find(element);
        return entry != null && TRACKED.compareAndSet(entry.slot, entry, null) ? entry.arrays : List.of();
    }

    private static @Nullable Entry find(ByteString element) {
        if (element.size() < MIN_BYTES) {
            return null;
        }
        Object key = keyOf(element);
        Entry entry = TRACKED.get(slotOf(key));
        return entry != null && entry.refersTo(key) ? entry : null;
    }

    /** Pekko may wrap a whole array in a new {@link ByteString}, and does not expose the arrays of other elements. */
    private static Object keyOf(ByteString element) {
        return element.isCompact() ? element.compact().toArrayUnsafe() : element;
    }

    private static int slotOf(Object key) {
        return Math.floorMod(System.identityHashCode(key), TRACKED.length());
    }
}
