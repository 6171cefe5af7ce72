package flare.metadata.peer;

import flare.metadata.files.CommitRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.model.text.Durations;
import flare.util.io.DiskSet;
import flare.util.io.DiskSet.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link PeerSlot} of each healthy disk, and that of the data directory. */
final class PeerSlots {

    private static final Logger LOG = LoggerFactory.getLogger(PeerSlots.class);
    private static final String META = "meta";
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

    private final DiskSet disks;
    private final List<PeerSlot> slots = new CopyOnWriteArrayList<>();
    /** The slots of failed disks that may still hold the lock on their directory. */
    private final List<PeerSlot> dropped = new ArrayList<>();

    /** The disks that have been in use since the start. */
    private final Set<Path> seen = new HashSet<>();

    private final long startedNanos = System.nanoTime();
    private boolean closed;

    PeerSlots(DiskSet disks, Path former) {
        this.disks = disks;
        Path absolute = former.toAbsolutePath().normalize();
        // A data directory that cannot be created or reached must not count as damaged metadata.
        if ((!hasDisks() || Files.isDirectory(absolute.resolve("..").normalize()))
                && disks.directories().stream()
                        .noneMatch(disk -> disk.resolve(META).normalize().equals(absolute))) {
            slots.add(PeerSlot.open(absolute, Optional.empty(), disks));
        }
    }

    /** Returns false if the data directory is the only slot. The operator then assigns the votes and replaces peers. */
    boolean hasDisks() {
        return !disks.directories().isEmpty();
    }

    /** Returns true during the grace period after the start, if a disk has not been present yet. */
    synchronized boolean awaitsLateDisks() {
        return System.nanoTime() - startedNanos < disks.gracePeriod().toNanos()
                && !seen.containsAll(disks.directories());
    }

    List<PeerSlot> all() {
        return slots;
    }

    List<SlotState> states() {
        return slots.stream().map(PeerSlot::state).toList();
    }

    Optional<PeerSlot> of(SlotState state) {
        return slots.stream()
                .filter(slot -> slot.directory().equals(state.directory())
                        && slot.disk().equals(state.disk()))
                .findAny();
    }

    boolean isPreferred(OpenPeer peer) {
        return slots.stream()
                .anyMatch(slot -> slot.peer().equals(Optional.of(peer))
                        && slot.disk().filter(Disk::preferred).isPresent());
    }

    List<OpenPeer> running() {
        return slots.stream()
                .flatMap(slot -> slot.peer().stream())
                .filter(peer -> !peer.node().failed())
                .toList();
    }

    /** Returns the configured directories that are not in use, or that have not been read yet. */
    List<Path> missingDisks() {
        List<Path> present = states().stream()
                .filter(state -> state.found().isPresent())
                .flatMap(state -> state.disk().stream())
                .filter(disks.healthy()::contains)
                .map(Disk::directory)
                .toList();
        return disks.directories().stream()
                .filter(directory -> !present.contains(directory))
                .toList();
    }

    /** Returns the missing disks that are only slow: they are still being opened, or their metadata is being read. */
    List<Path> slowDisks() {
        // Read this first. A disk that finishes opening in the meantime is then found among the healthy ones.
        List<Path> present = new ArrayList<>(disks.opening());
        disks.healthy().forEach(disk -> present.add(disk.directory()));
        return missingDisks().stream().filter(present::contains).toList();
    }

    List<CommitRecord> commitRecords(Optional<Origin> origin) {
        return slots.stream()
                .flatMap(slot -> slot.commitRecord(origin).stream())
                .toList();
    }

    /** Returns the restores that are recorded on the disks and in {@code flare.data-dir}. */
    List<RestoreRecord> restores() {
        return slots.stream().flatMap(slot -> slot.restores().stream()).toList();
    }

    /** Returns a restore that has replaced a Raft log. An idle restored peer counts, even if its disk has no record. */
    Optional<RestoreRecord> findLaterRestore(Origin origin) {
        List<RestoreRecord> known = new ArrayList<>(restores());
        states().stream()
                .flatMap(state -> state.idle().stream())
                .forEach(found ->
                        found.origin().ifPresent(its -> known.add(new RestoreRecord(found.directory(), its))));
        return RestoreRecord.replacing(origin, known).stream().findFirst();
    }

    /** Starts {@link PeerSlot#inspect} on each slot whose disk may be used. */
    void inspect(Origin origin) {
        List<Disk> healthy = disks.healthy();
        slots.stream()
                .filter(slot ->
                        slot.disk().map(healthy::contains).orElse(slot.peer().isPresent()))
                .forEach(slot -> slot.inspect(origin));
        slots.stream()
                .filter(slot -> slot.disk().map(healthy::contains).orElse(true))
                .forEach(slot -> slot.recordRestore(origin));
    }

    /** Describes each disk that is missing, and each directory whose peer has failed. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        List<Path> slow = slowDisks();
        missingDisks()
                .forEach(directory -> problems.add(directory
                        + (slow.contains(directory) ? " is still being opened" : " is missing or has failed")));
        for (PeerSlot slot : slots) {
            SlotState state = slot.state();
            state.found()
                    .filter(found -> slot.peer().isEmpty())
                    .flatMap(found -> found.damage()
                            .or(() -> slot.lastFailure().map(PeerSlot::describe))
                            .or(() -> state.acceptsNewPeer() ? Optional.of("it is empty") : Optional.empty()))
                    .ifPresent(reason -> problems.add(slot.directory() + ": " + reason));
        }
        return problems;
    }

    /** Closes each peer that has failed or is on a failed disk, and opens a slot for each new disk. */
    synchronized void update() {
        if (closed) {
            return;
        }
        List<Disk> healthy = disks.healthy();
        for (PeerSlot slot : List.copyOf(slots)) {
            slot.check();
            // A sole voter keeps running, because its open files may be the last copy of the metadata.
            boolean needed =
                    slot.peer().filter(peer -> peer.node().isSoleVoter()).isPresent();
            if (!needed && slot.disk().filter(disk -> !healthy.contains(disk)).isPresent()) {
                slot.peer().ifPresent(peer -> {
                    LOG.warn(
                            "Stopping Raft peer {}, because the disk of {} has failed",
                            peer.node().peer(),
                            slot.directory());
                    peer.node().fail(new IOException("The disk of " + slot.directory() + " has failed"));
                });
                slots.remove(slot);
                slot.drop();
                dropped.add(slot);
            }
        }
        // The wait is limited, because a thread that hangs on the old disk must not block its replacement.
        dropped.removeIf(slot -> !slot.isClosing(CLOSE_LIMIT));
        for (Disk disk : healthy) {
            seen.add(disk.directory());
            Path directory = disk.directory().resolve(META);
            if (dropped.stream().anyMatch(slot -> slot.directory().equals(directory))) {
                continue;
            }
            slots.stream()
                    .filter(slot -> slot.directory().equals(directory))
                    .findAny()
                    .ifPresentOrElse(
                            slot -> slot.setDisk(disk),
                            () -> slots.add(PeerSlot.open(directory, Optional.of(disk), disks)));
        }
    }

    /** Closes the peers that match, and waits a limited time for them. Afterward, no slots are added. */
    void close(Predicate<PeerSlot> which) {
        synchronized (this) {
            closed = true;
        }
        // The last snapshot of the only peer may be the only copy of some entries.
        long deadline = System.nanoTime() + (hasDisks() ? CLOSE_LIMIT.toNanos() : Long.MAX_VALUE / 2);
        List<PeerSlot> closing = slots.stream().filter(which).toList();
        slots.removeAll(closing);
        closing.forEach(PeerSlot::drop);
        try {
            for (PeerSlot slot : closing) {
                // A peer that was still starting is closed by a second thread.
                for (int pass = 0; pass < 2; pass++) {
                    Optional<Thread> thread = slot.drop();
                    if (thread.isPresent()) {
                        TimeUnit.NANOSECONDS.timedJoin(thread.get(), deadline - System.nanoTime());
                    }
                }
                if (slot.drop().filter(Thread::isAlive).isPresent()) {
                    LOG.warn(
                            "The Raft peer in {} did not close within {}",
                            slot.directory(),
                            Durations.format(CLOSE_LIMIT));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
