package flare.metadata.raft;

import flare.config.RaftSettings;
import flare.metadata.MetadataSize;
import flare.metadata.files.LogUsage;
import flare.metadata.group.LogReport;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.ReplicatedState;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures a peer's disk, and starts the snapshots and compactions that {@link LogSpace} or {@code flare reclaim} ask for. */
final class LogSpaceWatch {

    private static final Logger LOG = LoggerFactory.getLogger(LogSpaceWatch.class);
    private static final Duration FREE_MAX_AGE = Duration.ofMillis(100);

    /** A compaction may use one part in this many of the free space. Its flush and the growing log need the rest. */
    private static final int COMPACTION_SPACE_DIVISOR = 3;

    /** The pause after a search for deleted rows, as a multiple of the time that the search took. */
    private static final int COMPACTION_BACKOFF_FACTOR = 5;

    private final LogSpace rules;
    private final long inlineBudgetBytes;
    private final LiveState live;
    private final Path current;
    private final Path state;
    private final MetadataStateMachine stateMachine;
    private final StateMachineCallbacks host;
    private volatile LogUsage usage = LogUsage.UNKNOWN;
    private volatile MetadataSize size = MetadataSize.UNKNOWN;
    private volatile Optional<Double> freeShare = Optional.empty();
    private volatile long freeMeasuredNanos = System.nanoTime();
    private long nextCompactionNanos = System.nanoTime();

    /** @param current the Ratis directory that contains the log */
    LogSpaceWatch(
            RaftSettings settings,
            Path current,
            Path state,
            LiveState live,
            MetadataStateMachine stateMachine,
            StateMachineCallbacks host) {
        this.rules = new LogSpace(settings.reserve(), StoreMemory.orDefault(settings.stateWriteBuffer()));
        this.inlineBudgetBytes = settings.inlineBudget().bytes();
        this.live = live;
        this.current = current;
        this.state = state;
        this.stateMachine = stateMachine;
        this.host = host;
    }

    /** Accesses the disk. One poller calls this periodically. */
    void check() {
        measureFreeSpace();
        live.read(opened -> {
            try {
                usage = LogUsage.measure(current, state);
                size = MetadataSize.onDisk(opened.tableBytes(), inlineBudgetBytes, usage.totalBytes());
                freeSpace(opened, usage);
            } catch (IOException | UncheckedIOException e) {
                // RocksDB refuses files that it is compacting itself. A failed disk also fails the next apply.
                LOG.debug("Cannot measure or free the space of the metadata in {}", state, e);
            }
            return true;
        });
    }

    /** After a compaction, the old tables are still in the snapshots, so later checks request new snapshots. */
    private void freeSpace(ReplicatedState opened, LogUsage measured) throws IOException {
        LogSpace now = rules.allowsFlush(measured) ? rules : rules.withFlushOf(opened.flushBytes(measured.freeBytes()));
        if (now.needsSnapshot(measured, host.isFollowerCatchingUp()) && !stateMachine.isSnapshotPostponed()) {
            host.snapshotDue();
        }
        long began = System.nanoTime();
        if (now.allowsFlush(measured) && began - nextCompactionNanos >= 0) {
            opened.compact(now.compactionGainBytes(measured), measured.freeBytes() / COMPACTION_SPACE_DIVISOR);
            long ended = System.nanoTime();
            nextCompactionNanos = ended + (ended - began) * COMPACTION_BACKOFF_FACTOR;
        }
    }

    /** Measures as the log grows, because fast writes can use up a small disk's reserve between periodic checks. */
    void measureFreeSpace() {
        long now = System.nanoTime();
        if (now - freeMeasuredNanos >= FREE_MAX_AGE.toNanos()) {
            freeMeasuredNanos = now;
            File disk = current.toFile();
            long total = disk.getTotalSpace();
            long free = Math.max(0, disk.getUsableSpace() - rules.headroomBytes(usage));
            freeShare = total == 0 ? Optional.empty() : Optional.of((double) free / total);
        }
    }

    MetadataSize size() {
        return size;
    }

    Optional<Double> freeShare() {
        return freeShare;
    }

    /** Reports the last measurement, and requests a snapshot if that would purge entries up to the given index. */
    LogReport purgeUpTo(long index) {
        LogUsage measured = usage;
        boolean purging = stateMachine.snapshotIndex() < index
                && rules.allowsSnapshot(measured)
                && !stateMachine.isSnapshotPostponed();
        if (purging) {
            host.snapshotDue();
        }
        return new LogReport(measured.logBytes(), purging);
    }
}
