package flare.data.store;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk.Space;
import flare.data.disk.FailStopDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks free space. It measures periodically and subtracts the bytes written in between, so that admitting a write
 * needs no system call. It empties the trash once both the trash and the recent writes are larger than the space available
 * for writes, and rejects writes when only the reserved space is left.
 *
 * <p>The stores of one process count each other's writes if they are on the same volume, as with {@code flare server DIR}.
 * If their directories have separate project quotas, this underestimates the free space until the next measurement.
 * Volumes that only share a pool, such as ZFS datasets, are counted separately.
 */
final class SpaceGauge {

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The writes of the current and the previous period of this length count as recent. */
    private static final long WRITE_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** If less than this fraction of the disk is free, compaction becomes more aggressive. */
    private static final double LOW_SPACE_FRACTION = 0.2;

    private static final Map<String, Set<SpaceGauge>> BY_DEVICE = new ConcurrentHashMap<>();

    private final FailStopDisk disk;
    private final Path directory;
    private final double reserve;
    private final Trash trash;
    private final InodeGauge inodes;
    private final AtomicLong writtenSince = new AtomicLong();
    /** The total size of the writes in flight, including the bytes that they have already written. */
    private final AtomicLong inFlightBytes = new AtomicLong();
    /** The size of the largest rejected write. The disk is reported as full until a write of that size fits. */
    private final AtomicLong largestRejected = new AtomicLong();

    private final AtomicBoolean measuring = new AtomicBoolean();
    /** The gauges whose writes use the same free space, including this one. */
    private volatile Set<SpaceGauge> sharing = Set.of(this);

    private volatile Space measured;
    private volatile long measuredAtNanos;
    private volatile RecentWrites recentWrites = new RecentWrites(System.nanoTime(), 0, 0);

    private record RecentWrites(long periodStartNanos, long currentBytes, long previousBytes) {
        RecentWrites plus(long bytes, long nowNanos) {
            return nowNanos - periodStartNanos < WRITE_PERIOD_NANOS
                    ? new RecentWrites(periodStartNanos, currentBytes + bytes, previousBytes)
                    : new RecentWrites(nowNanos, bytes, currentBytes);
        }

        long bytes() {
            return currentBytes + previousBytes;
        }
    }

    /** @param reserve the fraction of the disk to keep free */
    SpaceGauge(FailStopDisk disk, Path directory, double reserve, Trash trash) throws IOException {
        this.inodes = new InodeGauge(disk, directory, reserve);
        this.disk = disk;
        this.directory = directory;
        this.reserve = reserve;
        this.trash = trash;
        this.measured = disk.space(directory);
        this.measuredAtNanos = System.nanoTime();
    }

    /** Shares the accounting with the other gauges of the device until {@link #close}. */
    void share(String device) {
        Set<SpaceGauge> gauges = BY_DEVICE.computeIfAbsent(device, _ -> new CopyOnWriteArraySet<>());
        gauges.add(this);
        sharing = gauges;
    }

    void close() {
        BY_DEVICE.values().forEach(gauges -> gauges.remove(this));
    }

    Space space() {
        // Read writtenSince first. refresh() updates it last, so a race can only underestimate the free space.
        long written = writtenSince.get();
        Space space = measured;
        return new Space(space.total(), Math.max(0, space.usable() - written));
    }

    boolean isStale() {
        return System.nanoTime() - measuredAtNanos > MAX_AGE_NANOS;
    }

    /** Returns true if the writes in flight plus the largest rejected write would need reserved space or inodes. */
    boolean isFull() {
        return isShortOf(largestRejected.get()) || inodes.isShort();
    }

    long freeInodes() {
        return inodes.free();
    }

    boolean isLow() {
        Space space = space();
        return space.usable() < space.total() * LOW_SPACE_FRACTION;
    }

    /** Returns true if a write of this size would need reserved space. */
    boolean isShortOf(long bytes) {
        // Read inFlightBytes first. ended() updates it last, so a concurrent write is counted at least once.
        long inFlight = inFlightOnVolume();
        Space space = space();
        return space.usable() - inFlight - bytes < space.total() * reserve;
    }

    private long inFlightOnVolume() {
        long bytes = 0;
        for (SpaceGauge gauge : sharing) {
            bytes += gauge.inFlightBytes.get();
        }
        return bytes;
    }

    /** Returns the amount of free space that new writes may not use. */
    long reserveBytes() {
        return (long) Math.ceil(space().total() * reserve);
    }

    /** Reserves space for a write until {@link #ended} is called. Fails with FULL if too little space is free. */
    void begin(long bytes) {
        if (inodes.isShort()) {
            throw new DataNodeException(
                    Kind.FULL,
                    "Not enough free inodes in " + directory + ": the remaining " + inodes.free() + " are reserved");
        }
        inFlightBytes.addAndGet(bytes);
        if (isShortOf(0)) {
            inFlightBytes.addAndGet(-bytes);
            largestRejected.accumulateAndGet(bytes, Math::max);
            throw new DataNodeException(
                    Kind.FULL,
                    "Not enough free space in " + directory + " for " + bytes + " bytes: " + space().usable()
                            + " bytes are free, of which " + (long) (space().total() * reserve)
                            + " are the reserve and " + inFlightOnVolume() + " are needed by writes in flight");
        }
    }

    /** Like {@link #begin}, but may use half of the reserve, because the copy to restore may be the last one. */
    void beginRestore(long bytes) {
        if (isShortOf(bytes - reserveBytes() / 2)) {
            begin(bytes);
        } else {
            inFlightBytes.addAndGet(bytes);
        }
    }

    /** Releases the reservation of {@code bytes}, and accounts for the bytes that were actually written. */
    void ended(long bytes, long bytesWritten) {
        for (SpaceGauge gauge : sharing) {
            // Skip failed disks: only a measurement resets writtenSince, and they are no longer measured.
            if (gauge.disk.failure().isEmpty()) {
                gauge.writtenSince.addAndGet(bytesWritten);
            }
        }
        inFlightBytes.addAndGet(-bytes);
    }

    /** Measures the free space and empties the trash if necessary. Does nothing if a measurement is running. */
    void measure() {
        if (!measuring.compareAndSet(false, true)) {
            return;
        }
        try {
            refresh();
            if (needsTrashSpace()) {
                // Emptying the trash can take minutes. Keep measuring, so that writes resume as soon as they fit.
                trash.empty(this::refreshIfStale);
                refresh();
            }
        } finally {
            measuring.set(false);
        }
    }

    /** Like {@link #measure()}, but runs the slow step of emptying the trash on the given executor. */
    void measure(Executor emptying) {
        if (measuring.compareAndSet(false, true)) {
            try {
                refresh();
            } finally {
                measuring.set(false);
            }
            if (needsTrashSpace()) {
                emptying.execute(this::measure);
            }
        }
    }

    /** A large deletion alone must not empty the trash, because that is the mistake that the trash can undo. */
    private boolean needsTrashSpace() {
        return trash.usage().files() > 0
                && (isFull() || isShortOf(Math.min(trash.usage().bytes(), recentWrites.bytes())));
    }

    private void refreshIfStale() {
        if (isStale()) {
            refresh();
        }
    }

    private void refresh() {
        long counted = writtenSince.get();
        try {
            measured = disk.space(directory);
        } catch (IOException e) {
            throw new DataNodeException(
                    Kind.REFUSED, "Cannot measure the free space of " + directory + ": " + e.getMessage(), e);
        }
        writtenSince.addAndGet(-counted);
        inodes.measureIfDue();
        measuredAtNanos = System.nanoTime();
        recentWrites = recentWrites.plus(counted, measuredAtNanos);
        if (!isFull()) {
            largestRejected.set(0);
        }
    }
}
