package flare.object.read;

import flare.model.NodeId;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Recent read latencies of each data node. Thread-safe. */
final class ReadLatencies {

    private static final int WINDOW = 64;
    private static final int SORT_EVERY = 16;
    private static final double PERCENTILE = 0.95;

    private final Map<NodeId, Window> windows = new ConcurrentHashMap<>();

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

    void add(NodeId node, long nanos) {
        windows.computeIfAbsent(node, any -> new Window()).add(nanos);
    }

    /** Returns the 95th percentile of the node's latency, or 0 if there are too few samples. */
    long percentileNanos(NodeId node) {
        Window window = windows.get(node);
        return window == null ? 0 : window.high;
    }
}
