package flare.util.memory;

/**
 * Scales the default sizes of caches and buffers outside the heap. The launcher derives the heap size from the memory of
 * the machine or container, so a small heap means that there is little memory outside the heap too.
 */
public final class NativeBudget {

    /** The minimum heap size at which caches and buffers get their full size. */
    private static final double FULL_SIZE_HEAP_BYTES = 768 << 20;

    private static final long MIN_BYTES = 1 << 20;

    private NativeBudget() {}

    /** Returns {@code fullBytes}, or proportionally less if this JVM has a small heap. */
    public static long scale(long fullBytes) {
        return scale(fullBytes, Runtime.getRuntime().maxMemory());
    }

    /** Returns the size up to which a cache may grow with the stored data. With a small heap, it must not grow. */
    public static long growthLimit(long heapBytes) {
        return heapBytes < FULL_SIZE_HEAP_BYTES ? 0 : heapBytes / 4;
    }

    public static long scale(long fullBytes, long heapBytes) {
        return Math.min(fullBytes, Math.max(MIN_BYTES, (long) (fullBytes * (heapBytes / FULL_SIZE_HEAP_BYTES))));
    }
}
