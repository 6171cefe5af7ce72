package flare.metadata.peer;

import flare.metadata.files.CommitRecord;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.RestoredGroup;
import flare.metadata.group.GroupExistsException;
import flare.metadata.raft.RatisNode;
import flare.metadata.raft.RemovedPeerException;
import flare.metadata.ratis.SnapshotRemains;
import flare.model.FlareException;
import flare.util.DaemonThreads;
import flare.util.io.DiskSet;
import flare.util.io.DiskSet.Disk;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One metadata directory, and the local peer that runs in it. Every disk access runs on a thread of its own, and at
 * most one is in flight, so a hung disk blocks no caller. Thread-safe.
 */
final class PeerSlot {

    /** Starts a peer. Runs on the slot's thread. */
    interface Starter {
        RatisNode start(Consumer<Throwable> onFailure) throws IOException;
    }

    interface DiskTask {
        void run() throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(PeerSlot.class);
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(2);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(2);
    /** Earlier failures are forgotten once a peer has run for this long. */
    private static final Duration RECOVERED_AFTER = Duration.ofMinutes(10);

    private static final Duration REFRESH_AFTER = Duration.ofSeconds(2);
    private static final Duration BUSY_LIMIT = Duration.ofSeconds(10);
    /** A peer that starts or joins may have to copy the whole state. */
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private final Path directory;
    private final DiskSet disks;
    private Optional<Disk> disk;
    private SlotState.Phase phase = SlotState.Phase.BUSY;
    private long phaseNanos = System.nanoTime();
    private Optional<FoundPeer> found = Optional.empty();
    private Optional<String> id = Optional.empty();
    private Optional<Thread> worker = Optional.empty();
    private boolean created;
    private boolean inspecting;
    private boolean dropped;
    private long droppedNanos;
    private boolean restoreRecorded;
    private int failures;
    private long retryNanos = System.nanoTime();
    private double freeShare = 1;
    private Optional<Throwable> lastFailure = Optional.empty();
    private volatile Optional<OpenPeer> peer = Optional.empty();
    private volatile @Nullable Throwable reported;
    private volatile Optional<CommitRecord> commitRecord = Optional.empty();
    private volatile List<RestoreRecord> restores = List.of();

    private PeerSlot(Path directory, Optional<Disk> disk, DiskSet disks) {
        this.directory = directory;
        this.disk = disk;
        this.disks = disks;
    }

    /** Creates a slot and starts to read its directory. */
    static PeerSlot open(Path directory, Optional<Disk> disk, DiskSet disks) {
        PeerSlot slot = new PeerSlot(directory, disk, disks);
        slot.change(() -> slot.restores = RestoreRecord.findIn(slot.parent()));
        return slot;
    }

    Path directory() {
        return directory;
    }

    Optional<OpenPeer> peer() {
        return peer;
    }

    synchronized Optional<Disk> disk() {
        return disk;
    }

    synchronized void setDisk(Disk returned) {
        disk = Optional.of(returned);
    }

    synchronized Optional<Throwable> lastFailure() {
        return lastFailure;
    }

    /** Returns the slot's last failure if it reports the removal of the given peer. */
    Optional<RemovedPeerException> removalOf(FoundPeer stopped) {
        return lastFailure()
                .filter(RemovedPeerException.class::isInstance)
                .map(RemovedPeerException.class::cast)
                .filter(removal -> stopped.id().equals(Optional.of(removal.peer())));
    }

    synchronized SlotState state() {
        long now = System.nanoTime();
        Duration limit = phase == SlotState.Phase.BUSY ? BUSY_LIMIT : START_LIMIT;
        boolean joining = created
                && id.isPresent()
                && peer.map(open -> open.node().isJoining()).orElse(true);
        return new SlotState(
                directory,
                disk,
                phase,
                found,
                id,
                joining,
                now - phaseNanos > limit.toNanos(),
                failures,
                now - retryNanos >= 0,
                freeShare);
    }

    /** Starts a peer if the slot is idle. {@code isNew} is true if the peer has yet to join the group. */
    synchronized void start(String peerId, boolean isNew, Starter starter) {
        if (phase == SlotState.Phase.IDLE && !dropped) {
            enter(SlotState.Phase.STARTING);
            id = Optional.of(peerId);
            created = isNew;
            reported = null;
            worker = Optional.of(spawn(() -> run(starter)));
        }
    }

    private void run(Starter starter) {
        try {
            if (!isMounted()) {
                throw new IOException("The disk " + parent() + " is missing or no longer mounted");
            }
            started(new OpenPeer(starter.start(cause -> reported = cause), isOnlySlot()));
        } catch (IOException | RuntimeException | Error e) {
            synchronized (this) {
                failed(e);
                change(() -> {});
            }
        }
    }

    private synchronized void started(OpenPeer opened) {
        if (dropped) {
            opened.node().fail(new IOException("The peer was stopped while it was starting"));
            change(() -> close(opened));
        } else {
            peer = Optional.of(opened);
            enter(SlotState.Phase.RUNNING);
        }
    }

    /** Closes the peer if it has failed. */
    synchronized void check() {
        Throwable cause = reported;
        if (cause != null && peer.isPresent()) {
            failed(cause);
            closePeer();
        }
    }

    private void failed(Throwable cause) {
        boolean recovered =
                phase == SlotState.Phase.RUNNING && System.nanoTime() - phaseNanos > RECOVERED_AFTER.toNanos();
        failures = recovered ? 1 : failures + 1;
        long backoff = FIRST_BACKOFF.toNanos() << Math.min(failures - 1, Byte.SIZE);
        retryNanos = System.nanoTime() + Math.min(backoff, MAX_BACKOFF.toNanos());
        lastFailure = Optional.of(cause);
        if (isOnlySlot()) {
            LOG.debug("The only peer has failed. The process reports the cause.", cause);
        } else if (cause instanceof RemovedPeerException) {
            LOG.info("{}. Closing {}.", cause.getMessage(), directory);
        } else if (!dropped && !(cause instanceof GroupExistsException)) {
            LOG.error("Cannot use the metadata in {}: {}", directory, describe(cause));
            LOG.debug("The cause of the failure", cause);
            disk.ifPresent(failing -> disks.reportError(failing, cause));
        }
    }

    static String describe(Throwable cause) {
        return cause instanceof IOException failure ? IoReason.of(failure) : FlareException.rootMessage(cause);
    }

    private void closePeer() {
        OpenPeer closing = peer.orElseThrow();
        peer = Optional.empty();
        closing.abortCalls();
        change(() -> close(closing));
    }

    private void close(OpenPeer closing) throws IOException {
        try {
            closing.close();
        } finally {
            if (disk().isPresent()) {
                SnapshotRemains.delete(
                        closing.node().directory(), closing.node().group());
            }
        }
    }

    private boolean isOnlySlot() {
        return disks.directories().isEmpty();
    }

    private boolean isMounted() {
        return disk().map(disks::isMounted).orElse(true);
    }

    /** Runs a task that changes the directory, if the slot is still idle and contains {@code expected}. */
    synchronized void changeIfIdle(FoundPeer expected, DiskTask task) {
        if (phase == SlotState.Phase.IDLE && !dropped && found.equals(Optional.of(expected))) {
            change(() -> {
                // The last reading may be old, and may show an error that has passed.
                if (FoundPeer.in(directory).equals(expected)) {
                    task.run();
                }
            });
        }
    }

    /** Reads an idle directory again from time to time, because the operator may have put its files back. */
    synchronized void refresh() {
        if (phase == SlotState.Phase.IDLE && !dropped && System.nanoTime() - phaseNanos > REFRESH_AFTER.toNanos()) {
            change(() -> {});
        }
    }

    /** Runs a task in the background, and then reads the directory again. */
    private synchronized void change(DiskTask task) {
        enter(SlotState.Phase.BUSY);
        id = Optional.empty();
        worker = Optional.of(spawn(() -> {
            try {
                task.run();
            } catch (IOException | RuntimeException e) {
                synchronized (this) {
                    failed(e);
                }
            }
            if (!isDropped()) {
                FoundPeer contents = FoundPeer.in(directory);
                commitRecord = CommitRecord.read(CommitRecord.inPeer(directory));
                measure();
                synchronized (this) {
                    found = Optional.of(contents);
                    enter(SlotState.Phase.IDLE);
                }
            }
        }));
    }

    /** Measures the free space in the background, and records the origin in the directory of a running peer. */
    synchronized void inspect(Origin origin) {
        if (inspecting || dropped || phase == SlotState.Phase.BUSY) {
            return;
        }
        inspecting = true;
        Optional<OpenPeer> unmarked = peer.filter(open -> origin().isEmpty());
        spawn(() -> {
            unmarked.ifPresent(open -> mark(open.node(), origin));
            measure();
            synchronized (this) {
                inspecting = false;
            }
        });
    }

    /** Returns the record that the directory had when it was last read, unless it belongs to another Raft log. */
    synchronized Optional<CommitRecord> commitRecord(Optional<Origin> wanted) {
        return wanted.isPresent() && origin().equals(wanted) ? commitRecord : Optional.empty();
    }

    /** Returns the restores that were recorded next to the directory when the slot was opened. */
    List<RestoreRecord> restores() {
        return restores;
    }

    /** Makes one attempt, in the background, to record that the group comes from a restore. */
    synchronized void recordRestore(Origin origin) {
        if (restoreRecorded || dropped || found.isEmpty() || RestoredGroup.restoredMillis(origin.group()) == 0) {
            return;
        }
        restoreRecorded = true;
        RestoreRecord restore = RestoreRecord.in(parent(), origin);
        if (restores.stream().anyMatch(known -> known.equals(restore) || known.replaces(origin))) {
            return;
        }
        spawn(() -> {
            try {
                if (isMounted()) {
                    restore.write();
                }
            } catch (IOException e) {
                LOG.warn(
                        "Cannot record the metadata restore in {}: {}. Never start the server with only the disks that were lost before the restore.",
                        restore.file(),
                        IoReason.of(e));
            }
        });
    }

    private Path parent() {
        return Objects.requireNonNull(directory.getParent());
    }

    synchronized Optional<Origin> origin() {
        return found.flatMap(FoundPeer::origin);
    }

    private void mark(RatisNode node, Origin origin) {
        try {
            new PeerRecord(node.address().getPort(), Optional.of(origin)).write(directory);
            FoundPeer contents = FoundPeer.in(directory);
            synchronized (this) {
                found = Optional.of(contents);
            }
        } catch (IOException e) {
            node.fail(e);
        }
    }

    private void measure() {
        try {
            double share = LogDiskReserve.freeShare(disk().map(Disk::directory).orElse(directory));
            synchronized (this) {
                freeShare = share;
            }
        } catch (IOException e) {
            LOG.debug("Cannot determine the free space for {}", directory, e);
        }
    }

    /**
     * Closes the peer and ends the use of the directory.
     *
     * @return the thread that is closing the peer, if there is one
     */
    synchronized Optional<Thread> drop() {
        droppedNanos = dropped ? droppedNanos : System.nanoTime();
        dropped = true;
        if (phase == SlotState.Phase.STARTING) {
            worker.ifPresent(Thread::interrupt);
        } else if (peer.isPresent()) {
            closePeer();
        }
        return worker;
    }

    /** Returns true if a thread still uses the directory of this dropped slot, and the limit has not passed. */
    synchronized boolean isClosing(Duration limit) {
        return worker.filter(Thread::isAlive).isPresent() && System.nanoTime() - droppedNanos < limit.toNanos();
    }

    private synchronized boolean isDropped() {
        return dropped;
    }

    private void enter(SlotState.Phase next) {
        phase = next;
        phaseNanos = System.nanoTime();
    }

    private static Thread spawn(Runnable work) {
        return DaemonThreads.start("peer-disk", work);
    }
}
