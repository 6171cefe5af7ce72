package flare.object.read;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Recent read latencies of each data node, and of reconstructions. Thread-safe. */
final class ReadLatencies {

    private static final int WINDOW = 64;
    private static final int SORT_EVERY = 16;
    private static final double PERCENTILE = 0.95;

    private final Map<Origin, Window> windows = new ConcurrentHashMap<>();

    private static final class Window {
        private final long[] latest = new long[WINDOW];
        private int count;
        private volatile long high;

        synchronized void add(long nanos) {
            latest[count++ % WINDOW] = nanos;
            if (count % SORT_EVERY == 0) {
                long[] sorted = Arrays.copyOf(latest, Math.min(count, WINDOW));
                Arrays.sort(sorted);
                high = sorted[(int) Math.ceil(sorted.length * PERCENTILE) - 1];
                // Prevent overflow. The counter must stay at or above WINDOW, because that means the window is full.
                count = count >= 2 * WINDOW ? count - WINDOW : count;
            }
        }
    }

    void add(Origin origin, long nanos) {
        windows.computeIfAbsent(origin, any -> new Window()).add(nanos);
    }

    /** Returns the 95th percentile of the origin's latency, or 0 if there are too few samples. */
    long percentileNanos(Origin origin) {
        Window window = windows.get(origin);
        return window == null ? 0 : window.high;
    }
}
