package flare.metadata.peer;

import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.LogMarkers;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects commands that grow the metadata when the log's disk is nearly full. Without a reserve, writes would use the
 * last byte and leave no space for deletes or votes. Measures on demand, at most once per {@link #MAX_AGE_NANOS}.
 */
final class LogDiskReserve {

    interface Gauge {
        double freeShare() throws IOException;
    }

    static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Logger LOG = LoggerFactory.getLogger(LogDiskReserve.class);

    private final double reserve;
    private final Gauge gauge;
    private final LongSupplier nanoTime;
    private long measuredAtNanos;
    private Optional<String> shortage = Optional.empty();

    /** @param reserve fraction of the disk to keep free */
    LogDiskReserve(double reserve, Gauge gauge, LongSupplier nanoTime) {
        this.reserve = reserve;
        this.gauge = gauge;
        this.nanoTime = nanoTime;
        this.measuredAtNanos = nanoTime.getAsLong() - MAX_AGE_NANOS;
    }

    static double freeShare(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        return (double) store.getUsableSpace() / store.getTotalSpace();
    }

    /** Returns the error for commands that grow the metadata, or empty if there is enough free space. */
    synchronized Optional<FlareException> rejection() {
        long now = nanoTime.getAsLong();
        if (now - measuredAtNanos >= MAX_AGE_NANOS) {
            measuredAtNanos = now;
            measure();
        }
        return shortage.map(message -> new FlareException(Fault.INSUFFICIENT_STORAGE, message).shownToClients());
    }

    /**
     * Measures the free space. If that fails, the previous result is kept, because the log detects write errors itself.
     */
    private void measure() {
        double free;
        try {
            free = gauge.freeShare();
        } catch (IOException e) {
            LOG.warn(LogMarkers.REPEATING, "Cannot determine the free space on the metadata disk", e);
            return;
        }
        boolean wasShort = shortage.isPresent();
        shortage = free < reserve ? Optional.of(message(free)) : Optional.empty();
        if (shortage.isPresent() && !wasShort) {
            LOG.warn(LogMarkers.REPEATING, "Rejecting new writes: {}. Reads and deletes still work.", shortage.get());
        } else if (shortage.isEmpty() && wasShort) {
            LOG.info(LogMarkers.REPEATING, "The metadata disk has enough free space again. Writes are accepted.");
        }
    }

    private String message(double free) {
        return String.format(
                Locale.ROOT,
                "%.1f %% of the metadata disk is free, less than the %.1f %% required by flare.raft.reserve",
                free * 100,
                reserve * 100);
    }
}
