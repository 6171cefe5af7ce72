package flare.metadata.raft;

import flare.metadata.files.MetaDirectory;
import flare.metadata.files.OpenPeerFiles;
import flare.util.DaemonThreads;
import flare.util.Poller;
import flare.util.io.SpaceReserve;
import flare.util.io.WriteObstacle;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a peer from acknowledging writes when its directory was deleted, moved or replaced.
 *
 * <p>If there are other voters, the peer stops, so that a majority never relies on this peer's lost files. A sole
 * voter may hold the last copy of the metadata in its open files. It keeps running read-only, so that the operator can
 * put the directory back or copy the objects out. It accepts writes again when its files are back.
 */
final class DirectoryWatch implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private static final String RESCUE =
            "Do not restart this process: it may hold the last copy of the metadata. Move the"
                    + " original files back. If they are gone, copy all objects to another server while reads still work"
                    + " (docs/recovery.md)";
    private static final String REBUILD = "Restart this process: it rebuilds the state from its snapshot and log";

    /** @param stateOnly true if the log is intact, so that a restart loses nothing */
    private record Loss(String cause, boolean stateOnly) {

        String message() {
            return "The metadata directory is incomplete, so writes are rejected: " + cause + ". "
                    + (stateOnly ? REBUILD : RESCUE);
        }
    }

    private final MetaDirectory directory;
    private final OpenPeerFiles files;
    private final SpaceReserve reserve;
    private final LocalDivision division;
    private final MetadataStateMachine stateMachine;
    private final PeerFailure failure;
    private final Poller timer = new Poller();
    private final AtomicReference<@Nullable Loss> loss = new AtomicReference<>();

    // Only the timer's tasks use the following fields.
    private Optional<Loss> logged = Optional.empty();
    private boolean segmentWasMissing;

    DirectoryWatch(
            MetaDirectory directory,
            OpenPeerFiles files,
            SpaceReserve reserve,
            LocalDivision division,
            MetadataStateMachine stateMachine,
            PeerFailure failure) {
        this.directory = directory;
        this.files = files;
        this.reserve = reserve;
        this.division = division;
        this.stateMachine = stateMachine;
        this.failure = failure;
    }

    /** Starts the periodic checks. The log is measured by the same poller, because that also waits for this disk. */
    void start(LogSpaceWatch logSpace) {
        timer.repeat(PERIOD, PERIOD, () -> check(logSpace));
    }

    /** Returns a description of the lost files and the remedy, or empty if all files are in place. */
    Optional<String> problem() {
        return Optional.ofNullable(loss.get()).map(Loss::message);
    }

    /** A quick check of the log's directory, to run after an entry is committed and before it is acknowledged. */
    void checkLogDirectory() {
        files.logDirectoryLoss().ifPresent(cause -> loss.set(new Loss(cause, false)));
    }

    /**
     * Throws if entries that are synced now would end up in a deleted file. Otherwise, the peer would still count
     * toward a majority until the next periodic check. A sole voter becomes read-only instead.
     */
    void requireLogFiles() throws IOException {
        // A busy log may need its next segment before the periodic check of the free space.
        reserve.releaseIfFull();
        Optional<String> cause = findLossBeforeSync();
        if (cause.isPresent() && division.isSoleVoter()) {
            loss.set(new Loss(cause.get(), false));
        } else if (cause.isPresent()) {
            stop(new Loss(cause.get(), false));
            throw new IOException(cause.get());
        }
    }

    private Optional<String> findLossBeforeSync() {
        try {
            Optional<String> cause = files.lossBeforeSync(division.flushed());
            // Only a sole voter can trust a single check for gaps, because it never installs a snapshot.
            return cause.isEmpty() && division.isSoleVoter() && files.hasLogDirectoryChanged()
                    ? files.segmentLoss(division.flushed(), stateMachine::snapshotIndex)
                    : cause;
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Cannot check the metadata directory", e);
            return Optional.empty();
        }
    }

    private void stop(Loss found) throws IOException {
        try {
            // Keep the peer from being restarted with a log that lacks acknowledged entries.
            if (!found.stateOnly()) {
                directory.recordExpectedIndex(division.flushed());
            }
        } finally {
            failure.report(new StoppedPeerException(
                    found.cause(),
                    found.stateOnly() ? StoppedPeerException.Lost.STATE : StoppedPeerException.Lost.LOG));
        }
    }

    /**
     * Returns true if a snapshot may be written. After files are lost, this is allowed only during shutdown, and only
     * if the directories still exist. The snapshot then saves the entries of a lost log segment. An earlier snapshot is
     * too risky: if damage is detected while it is written, the process stops, and the process may hold the last copy
     * of the metadata.
     */
    boolean allowsSnapshot(BooleanSupplier stopping) throws IOException {
        checkLogDirectory();
        return loss.get() == null
                || (stopping.getAsBoolean()
                        && files.logDirectoryLoss().isEmpty()
                        && files.stateLoss().isEmpty());
    }

    private void check(LogSpaceWatch logSpace) {
        try {
            Loss before = loss.get();
            Optional<Loss> found = findLoss();
            // Discard this result if another thread has found a loss in the meantime.
            if (loss.compareAndSet(before, found.orElse(null))) {
                react(found);
            }
            if (found.isEmpty() && division.hasUnstoredTerm()) {
                // Ratis has only logged the error.
                String reason = WriteObstacle.in(directory.root())
                        .map(obstacle -> ": " + obstacle.errorText())
                        .orElse("");
                failure.report(new IOException(
                        "Cannot store the Raft vote in " + directory.raft() + reason + ". Check the disk."));
            } else if (found.isEmpty()) {
                logSpace.check();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot check the metadata directory", e);
        }
    }

    private Optional<Loss> findLoss() throws IOException {
        Optional<String> cause = files.logDirectoryLoss();
        if (cause.isEmpty()) {
            cause = files.identityLoss();
        }
        if (cause.isEmpty()) {
            cause = segmentLoss();
        }
        if (cause.isEmpty() && division.isSoleVoter()) {
            cause = files.segmentReplacement();
        }
        return cause.isPresent()
                ? Optional.of(new Loss(cause.get(), false))
                : files.stateLoss().map(state -> new Loss(state, true));
    }

    /** Reports a log gap only if two consecutive checks find it, because Ratis may be renaming or purging segments. */
    private Optional<String> segmentLoss() throws IOException {
        boolean installing = stateMachine.isInstallingSnapshot();
        Optional<String> missing = files.segmentLoss(division.flushed(), stateMachine::snapshotIndex)
                .filter(gap -> !installing && !stateMachine.isInstallingSnapshot());
        boolean confirmed = segmentWasMissing || loss.get() != null;
        segmentWasMissing = missing.isPresent();
        return confirmed ? missing : Optional.empty();
    }

    private void react(Optional<Loss> found) throws IOException {
        if (found.isPresent() && !division.isSoleVoter()) {
            stop(found.get());
            return;
        }
        boolean changed = !found.equals(logged);
        logged = found;
        if (changed) {
            found.ifPresentOrElse(
                    lost -> LOG.error("{}", lost.message()),
                    () -> LOG.info(
                            "The files in the metadata directory {} are back. Writes are accepted.", directory.root()));
        }
        if (found.isPresent() && !found.get().stateOnly()) {
            directory.recordExpectedIndex(stateMachine.appliedIndex());
        } else if (changed) {
            directory.forgetExpectedIndex();
        }
    }

    @Override
    public void close() throws IOException {
        DaemonThreads.stop(timer, "A check of the metadata directory " + directory.root());
        files.close();
    }
}
