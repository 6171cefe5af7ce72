package flare.node;

import flare.background.repair.heal.Rebalance;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Query;
import flare.metadata.RecodeBackups;
import flare.metadata.RecodeProgress;
import flare.metadata.WorkerCursor;
import flare.metadata.backup.BackupSchedule;
import flare.metadata.codec.EntryCodec;
import flare.model.encryption.MasterKey;
import flare.util.Poller;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces this process's newest backup when the data of live objects is no longer where that backup records it: after
 * a recode, after the moves that follow a change of the nodes, and after the store was put back from an older copy.
 * It is also replaced after a move to or from Vault, after which the key that the backup needs may be gone.
 * A backup after a recode also releases the replaced
 * blobs (invariant E15). All work runs on the poller of the schedule.
 */
final class OutdatedBackups {
    private static final Logger LOG = LoggerFactory.getLogger(OutdatedBackups.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The pause after a failed backup is this many times its duration, and at least this many poll intervals. */
    private static final int BACKOFF_FACTOR = 10;

    private final BlockingMetadata metadata;
    private final BackupSchedule schedule;
    private final boolean isScheduled;
    private final Poller poller;
    private final Runnable wake;
    private boolean sawMoves;
    /** The file keys in Vault as of the newest backup. */
    private Set<String> coveredKeys = Set.of();

    /** @param isScheduled false if the store makes no periodic backups */
    OutdatedBackups(BlockingMetadata metadata, BackupSchedule schedule, boolean isScheduled, Poller poller) {
        this.metadata = metadata;
        this.schedule = schedule;
        this.isScheduled = isScheduled;
        this.poller = poller;
        this.wake = () -> pollAfter(Duration.ZERO);
    }

    void start() {
        pollAfter(POLL_INTERVAL);
    }

    private void pollAfter(Duration pause) {
        poller.schedule(pause, this::poll);
    }

    private void poll() {
        long startNanos = System.nanoTime();
        boolean succeeded;
        try {
            succeeded = coverRollback() && coverVault() && coverRecode() && coverMoves();
        } catch (RuntimeException e) {
            LOG.debug("Cannot check whether the newest backup is outdated", e);
            succeeded = false;
        }
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        if (!succeeded) {
            pollAfter(elapsed.plus(POLL_INTERVAL).multipliedBy(BACKOFF_FACTOR));
        } else if (!metadata.changes().trySleep(wake, elapsed)) {
            pollAfter(POLL_INTERVAL);
        }
    }

    /** Returns false if a backup has failed. */
    private boolean coverRollback() {
        if (!isScheduled || !isAheadOfStore()) {
            return true;
        }
        // A consistent read waits until this process has caught up, as it must after a restart.
        metadata.read(RecodeBackups.QUERY);
        return !isAheadOfStore() || backUp();
    }

    private boolean isAheadOfStore() {
        // The applied index may be published shortly after the state that this process has exported.
        return schedule.newestLogIndex() > Math.max(metadata.appliedIndex(), schedule.writtenLogIndex());
    }

    /** Returns false if a backup has failed. */
    private boolean coverVault() {
        if (!isScheduled || schedule.state().newest().isEmpty()) {
            return true;
        }
        Query.MasterKeys keys = metadata.readLocal(new Query.GetMasterKeys());
        Set<String> inVault = keys.keys().stream()
                .filter(MasterKey::isInVault)
                .map(MasterKey::fileKey)
                .collect(Collectors.toSet());
        if (!inVault.equals(coveredKeys) && !contains(keys.revision()) && !backUp()) {
            return false;
        }
        coveredKeys = inVault;
        return true;
    }

    /** Returns false if a backup has failed. */
    private boolean coverRecode() {
        RecodeBackups backups = RecodeBackups.of(metadata.readLocal(RecodeBackups.QUERY));
        if (backups.recoded() == 0 || !(isScheduled || backups.needsOldBlobs())) {
            return true;
        }
        // During a recode, follow only a backup that another process or an operator has made.
        long needed = isRecoding() ? backups.saved() : backups.recoded();
        if (!contains(needed) && !backUp()) {
            return false;
        }
        if (contains(backups.recoded()) && (isScheduled ? backups.isExportNeeded() : backups.needsOldBlobs())) {
            // The index of an earlier file proves nothing, because the store may have been rolled back since.
            if (schedule.writtenLogIndex() < logIndexOf(backups.recoded()) && !backUp()) {
                return false;
            }
            metadata.submit(backups.record(isScheduled, metadata.term()));
        }
        return true;
    }

    private boolean isRecoding() {
        Query.WorkerState recode = metadata.readLocal(new Query.GetWorker(WorkerCursor.RECODE));
        RecodeProgress moves = new RecodeProgress(
                metadata.readLocal(new Query.GetWorker(WorkerCursor.TRANSITION)).cursor());
        return (recode.started() != 0 && !recode.paused() && isWorking(RecodeProgress.of(recode, Optional.empty())))
                || (moves.run() != 0 && isWorking(moves));
    }

    private static boolean isWorking(RecodeProgress progress) {
        return progress.phase() != RecodeProgress.Phase.DONE && progress.obstacle() == RecodeProgress.Obstacle.NONE;
    }

    /** Returns false if a backup has failed. */
    private boolean coverMoves() {
        if (!isScheduled || schedule.state().newest().isEmpty()) {
            return true;
        }
        Query.WorkerState rebalance = metadata.readLocal(new Query.GetWorker(WorkerCursor.REBALANCE));
        if (!Rebalance.hasFinished(rebalance)) {
            sawMoves = true;
        } else if (sawMoves || !contains(rebalance.started())) {
            sawMoves = !backUp();
            return !sawMoves;
        }
        return true;
    }

    /** Returns true if the newest backup contains the command that has assigned a worker's start number. */
    private boolean contains(long startNumber) {
        return schedule.newestLogIndex() >= logIndexOf(startNumber);
    }

    private static long logIndexOf(long startNumber) {
        return startNumber / EntryCodec.MAX_COMMANDS;
    }

    private boolean backUp() {
        // Restored metadata must not push out the backups before an operator has checked it.
        if (metadata.readLocal(new Query.GetWorker(WorkerCursor.RECLAIM)).paused()) {
            return false;
        }
        schedule.runNow();
        return schedule.state().problem().isEmpty();
    }
}
