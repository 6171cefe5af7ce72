package flare.metadata.raft;

import flare.config.RaftSettings;
import flare.metadata.files.LogUsage;
import flare.metadata.group.LogReport;
import flare.metadata.rows.StoreMemory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures a peer's Raft log, and requests the snapshots that {@link LogSpace} or {@code flare reclaim} ask for. */
final class LogSpaceWatch {

    private static final Logger LOG = LoggerFactory.getLogger(LogSpaceWatch.class);
    private static final Duration FREE_MAX_AGE = Duration.ofMillis(100);

    private final LogSpace rules;
    private final Path current;
    private final Path state;
    private final MetadataStateMachine stateMachine;
    private final MetadataStateMachine.Host host;
    private volatile LogUsage usage = LogUsage.UNKNOWN;
    private volatile Optional<Double> freeShare = Optional.empty();
    private volatile long freeMeasuredNanos = System.nanoTime();

    /** @param current the Ratis directory that contains the log */
    LogSpaceWatch(
            RaftSettings settings,
            Path current,
            Path state,
            MetadataStateMachine stateMachine,
            MetadataStateMachine.Host host) {
        this.rules = new LogSpace(settings.reserve(), StoreMemory.orDefault(settings.stateWriteBuffer()));
        this.current = current;
        this.state = state;
        this.stateMachine = stateMachine;
        this.host = host;
    }

    /** Accesses the disk. One thread calls this periodically. */
    void check() {
        measureFreeSpace();
        try {
            usage = LogUsage.measure(current, state);
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot measure the Raft log in {}", current, e);
            return;
        }
        if (rules.needsSnapshot(usage, host.isFollowerCatchingUp()) && !stateMachine.isSnapshotPostponed()) {
            host.snapshotDue();
        }
    }

    /** Measures as the log grows, because fast writes can use up a small disk's reserve between periodic checks. */
    void measureFreeSpace() {
        long now = System.nanoTime();
        if (now - freeMeasuredNanos >= FREE_MAX_AGE.toNanos()) {
            freeMeasuredNanos = now;
            File disk = current.toFile();
            long total = disk.getTotalSpace();
            freeShare = total == 0 ? Optional.empty() : Optional.of((double) disk.getUsableSpace() / total);
        }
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
