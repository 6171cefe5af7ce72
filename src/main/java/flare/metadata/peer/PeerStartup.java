package flare.metadata.peer;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.SupersededMarker;
import flare.metadata.group.GroupExistsException;
import flare.metadata.group.GrowthCheck;
import flare.metadata.group.Membership;
import flare.metadata.group.RaftMembers;
import flare.metadata.raft.LocalGroup;
import flare.metadata.raft.RatisNode;
import flare.metadata.recovery.Ownership;
import flare.util.Interrupts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the local peers that the disks hold. Founds a group only if nothing indicates that one exists. */
final class PeerStartup {

    /**
     * @param first a running peer
     * @param isNew true if the process has never had more than one peer, and that peer is on a disk
     */
    record Result(
            PeerLauncher launcher,
            OpenPeer first,
            Optional<Origin> origin,
            Optional<UUID> known,
            boolean founded,
            boolean isNew) {}

    private static final Logger LOG = LoggerFactory.getLogger(PeerStartup.class);
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    private final RaftMetadata.Options options;
    private final RaftMetadata.Disks disks;
    private final RatisNode.Replicated replicated;
    private final PeerSlots slots;
    private long nextLogNanos = System.nanoTime();
    /** The recorded restores that have replaced all peers on the present disks, latest first. */
    private List<RestoreRecord> laterRestores = List.of();

    PeerStartup(
            RaftMetadata.Options options, RaftMetadata.Disks disks, RatisNode.Replicated replicated, PeerSlots slots) {
        this.options = options;
        this.disks = disks;
        this.replicated = replicated;
        this.slots = slots;
    }

    /** Returns once a peer is running. Waits indefinitely while a missing disk may hold the metadata. */
    Result run() throws IOException {
        if (!slots.hasDisks()) {
            return startOnlySlot();
        }
        while (true) {
            Optional<Result> started = attempt(readDirectories());
            if (started.isPresent()) {
                return started.get();
            }
            List<Path> missing = slots.missingDisks();
            if (missing.isEmpty()) {
                throw new IOException(noMetadata());
            }
            do {
                reportWaiting();
                pause();
            } while (slots.missingDisks().equals(missing));
        }
    }

    /** With one directory, there is nothing to choose from or to fall back on, so any failure ends the start. */
    private Result startOnlySlot() throws IOException {
        SupersededMarker.requireAbsent(options.directory());
        PeerSlot slot = slots.all().get(0);
        awaitEnd(slot, SlotState.Phase.BUSY);
        String id = slot.state().found().flatMap(FoundPeer::id).orElseGet(() -> Membership.chooseId(configured()));
        PeerLauncher launcher = launcher(PeerIds.processOf(id), Optional.empty());
        launcher.startConfigured(slot);
        awaitEnd(slot, SlotState.Phase.STARTING);
        Optional<OpenPeer> peer = slot.peer();
        if (peer.isPresent()) {
            return new Result(launcher, peer.get(), Optional.empty(), Optional.empty(), false, false);
        }
        Throwable failure = PeerRemedy.addTo(slot.lastFailure().orElseThrow(), id, slot.directory());
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        throw failure instanceof IOException known ? known : new IOException(failure);
    }

    private RaftMembers configured() {
        return RaftMembers.of(options.raft(), options.bind(), disks.advertise());
    }

    private PeerLauncher launcher(String process, Optional<Origin> origin) {
        Path dataDir = options.directory().toAbsolutePath().resolveSibling("");
        return new PeerLauncher(
                options,
                disks,
                replicated,
                new LocalGroup(
                        process, replicated.clock(), dataDir, slots.hasDisks(), () -> slots.commitRecords(origin)));
    }

    private void awaitEnd(PeerSlot slot, SlotState.Phase phase) throws IOException {
        while (slot.state().phase() == phase) {
            pause();
        }
    }

    private List<FoundPeer> readDirectories() throws IOException {
        do {
            pause();
        } while (slots.states().stream().anyMatch(SlotState::isBusy));
        return slots.states().stream()
                .flatMap(slot -> slot.found().stream())
                .filter(found -> !found.isUnused())
                .toList();
    }

    private Optional<Result> attempt(List<FoundPeer> used) throws IOException {
        Optional<Origin> newest = Ownership.choose(used, disks.cluster());
        laterRestores = newest.map(present -> RestoreRecord.replacing(present, slots.restores()))
                .orElse(List.of());
        Optional<Origin> origin =
                laterRestores.stream().map(RestoreRecord::origin).findFirst().or(() -> newest);
        List<FoundPeer> own = used.stream()
                .filter(found -> Ownership.of(found, origin) == Ownership.OWN)
                .toList();
        for (FoundPeer found : own) {
            SupersededMarker.requireAbsent(found.directory());
        }
        if (origin.isPresent() && !own.isEmpty()) {
            DivergedMetadata.reject(used, origin.get());
        }
        PeerLauncher launcher = launcher(ProcessName.of(own, configured()), origin);
        if (ProcessName.isGrowing(own, launcher.configured())) {
            GrowthCheck.awaitEmptyMachines(launcher.configured(), replicated.transport());
        }
        launcher.restorePorts(own);
        boolean founds =
                used.isEmpty() && disks.cluster().isEmpty() && !options.raft().join();
        if (founds && !slots.missingDisks().isEmpty()) {
            return Optional.empty();
        }
        boolean founded = founds && found(launcher);
        boolean isNew =
                own.stream().flatMap(found -> found.members().keySet().stream()).noneMatch(PeerIds::isLocal)
                        && slots.states().stream()
                                .noneMatch(slot -> slot.disk().isEmpty()
                                        && slot.found().filter(own::contains).isPresent());
        while (PeerRestarts.run(
                slots, launcher, origin, Optional.empty(), true, options.raft().reserve())) {
            List<OpenPeer> running = slots.running();
            if (!running.isEmpty()) {
                return Optional.of(new Result(launcher, running.get(0), origin, disks.cluster(), founded, isNew));
            }
            pause();
        }
        return Optional.empty();
    }

    /** Returns false if the other processes already have the group, which this one must then join. */
    private boolean found(PeerLauncher launcher) throws IOException {
        PeerSlot slot = PeerPlan.best(slots.states(), options.raft().reserve())
                .flatMap(slots::of)
                .orElseThrow(
                        () -> new IOException("No disk can hold the metadata: " + String.join("; ", slots.problems())));
        launcher.found(slot);
        awaitEnd(slot, SlotState.Phase.STARTING);
        Optional<Throwable> failure = slot.lastFailure();
        if (failure.isPresent() && !(failure.get() instanceof GroupExistsException)) {
            throw new IOException(PeerSlot.describe(failure.get()), failure.get());
        }
        return failure.isEmpty();
    }

    private String describeOutdated() {
        return RestoreRecord.describeOutdated(laterRestores, "restart the server");
    }

    private String noMetadata() {
        if (!laterRestores.isEmpty()) {
            return "No disk holds usable metadata, because " + describeOutdated() + ".";
        }
        return "No disk holds usable metadata"
                + disks.cluster().map(id -> " of cluster " + id).orElse("") + " ("
                + String.join("; ", slots.problems())
                + "). Put the original disks back, or restore the metadata with 'flare metadata recover' or"
                + " 'flare metadata import'.";
    }

    private String describeWaiting() {
        List<Path> slow = slots.slowDisks();
        if (!slow.isEmpty()) {
            return "is waiting for the disks " + slow + ", which are still being opened";
        }
        return "is waiting for the disks " + slots.missingDisks() + ", because "
                + (laterRestores.isEmpty()
                        ? "no other disk holds usable metadata. Mount them. If they are gone, restore the metadata"
                                + " with 'flare metadata recover' or 'flare metadata import'"
                        : describeOutdated());
    }

    private void reportWaiting() {
        String step = describeWaiting();
        disks.onStep().accept(step);
        if (System.nanoTime() - nextLogNanos >= 0) {
            nextLogNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
            LOG.warn("Still starting: this process {}", step);
        }
    }

    private void pause() throws IOException {
        slots.update();
        Interrupts.sleep(PAUSE, e -> new IOException("Interrupted while starting the Raft peers", e));
    }
}
