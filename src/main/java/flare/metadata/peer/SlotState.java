package flare.metadata.peer;

import flare.metadata.files.FoundPeer;
import flare.util.io.DiskSet.Disk;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The state of a {@link PeerSlot} at one moment.
 *
 * @param disk empty for the directory in {@code flare.data-dir}
 * @param found the directory's contents when it was last read; present if the slot is idle
 * @param id the peer that is starting or running
 * @param joining true if this process has created the peer, and the group has not accepted it yet
 * @param overdue true if the phase or the join takes so long that nothing should wait for it
 * @param failures the number of recent failures
 * @param mayRetry false during the backoff after a failure
 */
record SlotState(
        Path directory,
        Optional<Disk> disk,
        Phase phase,
        Optional<FoundPeer> found,
        Optional<String> id,
        boolean joining,
        boolean overdue,
        int failures,
        boolean mayRetry,
        double freeShare) {

    enum Phase {
        /** The directory is being read or moved, or its peer is closing. */
        BUSY,
        IDLE,
        STARTING,
        RUNNING
    }

    /** Returns the directory's contents if nothing is in progress. */
    Optional<FoundPeer> idle() {
        return phase == Phase.IDLE ? found : Optional.empty();
    }

    boolean isBusy() {
        return phase == Phase.BUSY && !overdue;
    }

    /** Returns true if a peer is running or is about to. */
    boolean isActive() {
        return phase == Phase.RUNNING || (phase == Phase.STARTING && !overdue);
    }

    boolean isPreferred() {
        return disk.filter(Disk::preferred).isPresent();
    }

    boolean acceptsNewPeer() {
        return disk.isPresent() && idle().filter(FoundPeer::isUnused).isPresent();
    }
}
