package flare.data.disk;

import flare.model.text.Plurals;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Counts the files that recently had read errors. A single error is probably a bad sector, but several in a short time
 * indicate a failing disk.
 */
public final class ReadFaults {

    private final int limit;
    private final Duration window;
    private final LongSupplier nanos;
    private final Map<Path, Long> failedAtNanos = new HashMap<>();

    /**
     * @param limit the disk counts as failed when this many files have read errors within {@code window}
     * @param nanos a monotonic clock, such as {@link System#nanoTime}
     */
    public ReadFaults(int limit, Duration window, LongSupplier nanos) {
        this.limit = limit;
        this.window = window;
        this.nanos = nanos;
    }

    /** Records a read error and returns true if the limit is reached. Repeated errors on one file count once. */
    public synchronized boolean add(Path file) {
        long now = nanos.getAsLong();
        failedAtNanos.values().removeIf(at -> now - at > window.toNanos());
        failedAtNanos.put(file, now);
        boolean tooMany = failedAtNanos.size() >= limit;
        if (tooMany) {
            failedAtNanos.clear();
        }
        return tooMany;
    }

    @Override
    public String toString() {
        return Plurals.count(limit, "file") + " could not be read within " + window.toSeconds() + " s";
    }
}
