package flare.metadata.raft;

import flare.config.RaftSettings;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Decides when to take a snapshot: after a number of entries or bytes, with exponential backoff after failures (the
 * Ratis trigger would retry on every entry). Used by the apply thread; any thread may ask about failures.
 */
final class SnapshotPace {

    static final Duration INITIAL_BACKOFF = Duration.ofSeconds(5);
    static final Duration MAX_BACKOFF = Duration.ofMinutes(5);
    /** Once the log reaches this multiple of the snapshot threshold, a snapshot is taken even if a follower lags. */
    private static final int OVERDUE = 4;

    /** Replaces {@link #OVERDUE} for large snapshots, which take longer to send. Each log entry takes an estimated 200 bytes of heap. */
    private static final int MAX_OVERDUE = 8;

    private static final long SNAPSHOT_BYTES_PER_MULTIPLE = 256 << 20;
    private static final long HEAP_BYTES_PER_MULTIPLE = 128 << 20;

    private final long maxEntries;
    private final long maxBytes;
    private final LongSupplier nanoTime;
    private long entries;
    private long bytes;
    private long entriesInSnapshot;
    private long bytesInSnapshot;
    private volatile long notBeforeNanos;
    private Duration backoff = INITIAL_BACKOFF;
    private final AtomicInteger consecutiveFailures = new AtomicInteger();

    SnapshotPace(long maxEntries, long maxBytes, LongSupplier nanoTime) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
        this.nanoTime = nanoTime;
        this.notBeforeNanos = nanoTime.getAsLong();
    }

    /** Lowers large thresholds by up to a quarter, so that the peers of a group take their snapshots at different times. */
    static SnapshotPace staggered(RaftSettings settings, String peer) {
        int perMille = new SplittableRandom(peer.hashCode()).nextInt(250);
        LongUnaryOperator lower = limit -> limit - limit / 1000 * perMille;
        return new SnapshotPace(
                lower.applyAsLong(settings.snapshotEntries()),
                lower.applyAsLong(settings.snapshotBytes().bytes()),
                System::nanoTime);
    }

    /**
     * Counts an applied entry and returns true if a snapshot is due. Returns true again after each backoff period until
     * a snapshot is taken.
     */
    boolean isDueAfter(int entryBytes) {
        entries++;
        bytes += entryBytes;
        if (entries < maxEntries && bytes < maxBytes) {
            return false;
        }
        long now = nanoTime.getAsLong();
        if (now - notBeforeNanos < 0) {
            return false;
        }
        notBeforeNanos = now + backoff.toNanos();
        return true;
    }

    /** Returns true if the log is so long that a snapshot must be taken even if a follower is catching up. */
    boolean isOverdue(long snapshotBytes, long heapBytes) {
        long affordable = Math.min(snapshotBytes / SNAPSHOT_BYTES_PER_MULTIPLE, heapBytes / HEAP_BYTES_PER_MULTIPLE);
        int multiple = Math.clamp(affordable, OVERDUE, MAX_OVERDUE);
        return entries / multiple >= maxEntries || bytes / multiple >= maxBytes;
    }

    /** Records that a snapshot begins now. Entries that are applied while it is verified count toward the next one. */
    void begun() {
        entriesInSnapshot = entries;
        bytesInSnapshot = bytes;
    }

    void taken() {
        entries -= entriesInSnapshot;
        bytes -= bytesInSnapshot;
        consecutiveFailures.set(0);
        backoff = INITIAL_BACKOFF;
        notBeforeNanos = nanoTime.getAsLong();
    }

    /** Records a failure and returns the backoff before the next attempt. */
    Duration failed() {
        consecutiveFailures.incrementAndGet();
        Duration now = backoff;
        notBeforeNanos = nanoTime.getAsLong() + now.toNanos();
        Duration doubled = now.multipliedBy(2);
        backoff = doubled.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : doubled;
        return now;
    }

    /** Returns true during the backoff after a failure. */
    boolean isBackingOff() {
        return consecutiveFailures.get() > 0 && nanoTime.getAsLong() - notBeforeNanos < 0;
    }

    int consecutiveFailures() {
        return consecutiveFailures.get();
    }
}
