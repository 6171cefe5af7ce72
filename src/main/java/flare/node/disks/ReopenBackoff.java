package flare.node.disks;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Delays the reopening of a disk that keeps failing. Such a disk finally stays out of service, because its node would
 * otherwise never be silent for long enough to be marked LOST. Not thread-safe.
 */
final class ReopenBackoff {

    static final int MAX_FAILURES = 10;

    private static final int MAX_INTERVALS = 28;
    private static final long FORGET_NANOS = Duration.ofHours(1).toNanos();

    private final long intervalNanos;
    private final LongSupplier nanoTime;
    private Optional<UUID> node = Optional.empty();
    private String volume = "";
    private int failures;
    private int attempts;
    private long failedNanos;

    ReopenBackoff(Duration interval, LongSupplier nanoTime) {
        this.intervalNanos = interval.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Records the failure of a disk that was in service. */
    void addFailure(DiskContent content) {
        addOpenFailure(content);
        failures++;
    }

    void addOpenFailure(DiskContent content) {
        long now = nanoTime.getAsLong();
        if (!isSameDisk(content) || now - failedNanos > FORGET_NANOS) {
            failures = 0;
            attempts = 0;
        }
        node = content.node();
        volume = content.mount().volume();
        attempts = Math.min(attempts + 1, MAX_FAILURES);
        failedNanos = now;
    }

    boolean isDue(DiskContent content) {
        return attempts == 0
                || !isSameDisk(content)
                || nanoTime.getAsLong() - failedNanos >= intervalNanos * Math.min(1L << attempts, MAX_INTERVALS);
    }

    boolean isLockedOut(DiskContent content) {
        return failures >= MAX_FAILURES && isSameDisk(content);
    }

    private boolean isSameDisk(DiskContent content) {
        return content.node().equals(node) && content.mount().volume().equals(volume);
    }
}
