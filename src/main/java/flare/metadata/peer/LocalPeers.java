package flare.metadata.peer;

import flare.metadata.ChangeSignal;
import flare.metadata.PeerIds;
import flare.metadata.files.RestoreRecord;
import flare.metadata.group.GroupBeacon;
import flare.metadata.raft.PeerCondition;
import flare.metadata.raft.PeerStart;
import flare.metadata.raft.RatisNode;
import flare.util.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft peers of a process: one in its data directory, or several on its disks. One of them serves the process at a time.
 * A peer that fails is closed and replaced while the others continue (decision 0059).
 *
 * <p>The monitor closes and restarts peers, and never waits for a disk or for the group. {@link PeerManager}
 * makes the changes that need a majority.
 */
final class LocalPeers implements Peers {

    private static final Logger LOG = LoggerFactory.getLogger(LocalPeers.class);
    private static final Duration PERIOD = Duration.ofMillis(100);
    /** The period while nothing changes. A change starts a check at once. */
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(1);

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);
    /** An election normally ends within this time. */
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(5);

    private final PeerSlots slots;
    private final PeerLauncher launcher;
    private final PeerManager manager;
    private final GroupBeacon beacon;
    private final ChangeSignal changes;
    private final double reserve;
    private final Consumer<Throwable> onFailure;
    private final AtomicLong appliedIndex = new AtomicLong(-1);
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final Poller monitor = new Poller();
    private final Runnable wake = this::checkSoon;
    private volatile OpenPeer serving;
    private volatile Optional<String> noMajority = Optional.empty();
    private volatile boolean closed;

    // Only the monitor uses the following fields.
    private long leaderSeenNanos = System.nanoTime();
    private long nextLogNanos = System.nanoTime();
    private boolean isHealthy;

    private LocalPeers(
            PeerSlots slots,
            PeerStartup.Result startup,
            double reserve,
            RatisNode.Replicated replicated,
            Consumer<Throwable> onFailure) {
        this.changes = replicated.changes();
        this.slots = slots;
        this.launcher = startup.launcher();
        this.serving = startup.first();
        this.reserve = reserve;
        this.onFailure = onFailure;
        launcher.restrictTo(serving.node().members().group());
        this.manager = new PeerManager(this::choose, slots, startup, reserve, replicated.clock(), changes);
        this.beacon = new GroupBeacon(
                launcher.configured(),
                new GroupBeacon.OwnGroup(
                        serving.node().members().group(),
                        () -> serving.node().members().all(),
                        () -> slots.running().stream()
                                .map(peer -> peer.node().directory().root())
                                .toList()),
                launcher.transport(),
                this::stopOutdated);
    }

    /**
     * Returns once a peer is running, which may not have a leader yet.
     *
     * @param onFailure called once if no local peer can run any more, or if a disk shows that the metadata is outdated
     */
    static LocalPeers start(
            RaftMetadata.Options options,
            RaftMetadata.Disks disks,
            RatisNode.Replicated replicated,
            Consumer<Throwable> onFailure)
            throws IOException {
        PeerStart.rejectInsecure(options.raft(), options.bind(), replicated.transport());
        PeerSlots slots = new PeerSlots(disks.set(), options.directory());
        try {
            PeerStartup.Result startup = new PeerStartup(options, disks, replicated, slots).run();
            LocalPeers peers = new LocalPeers(slots, startup, options.raft().reserve(), replicated, onFailure);
            peers.monitor.repeat(Duration.ZERO, peers::period, peers::check);
            if (slots.hasDisks()) {
                peers.manager.start();
            }
            peers.beacon.start();
            return peers;
        } catch (IOException | RuntimeException | Error e) {
            // Wait even after an interrupt, so that the directories are unlocked when this method returns.
            boolean interrupted = Thread.interrupted();
            slots.close(slot -> true);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            throw e;
        }
    }

    private Duration period() {
        return isHealthy && changes.trySleep(wake, Duration.ZERO) ? IDLE_PERIOD : PERIOD;
    }

    private void checkSoon() {
        monitor.schedule(Duration.ZERO, this::check);
    }

    private void check() {
        try {
            slots.update();
            boolean wasHealthy = isHealthy;
            isHealthy = !slots.hasDisks();
            if (!slots.hasDisks()) {
                slots.all()
                        .forEach(slot -> slot.lastFailure()
                                .ifPresent(failure -> stop(PeerRemedy.addTo(failure, process(), slot.directory()))));
                return;
            }
            Optional<RestoreRecord> restore = manager.origin().flatMap(slots::findLaterRestore);
            if (restore.isPresent()) {
                stopOutdated("The metadata in use was replaced by a restore at "
                        + restore.get().time() + ", as "
                        + restore.get().file()
                        + " shows. The server started before that disk was present. The writes that it has"
                        + " accepted since then are only in the old metadata. Choose between the two versions, as"
                        + " described under \"Old and restored metadata\" in docs/recovery.md. Do not wipe any disk.");
                return;
            }
            RatisNode node = choose().node();
            boolean hasLeader = !node.failed() && node.condition().follows();
            Optional<List<String>> members =
                    hasLeader ? Optional.of(node.members().ids()) : Optional.empty();
            leaderSeenNanos = hasLeader || wasHealthy ? System.nanoTime() : leaderSeenNanos;
            boolean overdue = System.nanoTime() - leaderSeenNanos > ELECTION_LIMIT.toNanos();
            if (!PeerRestarts.run(slots, launcher, manager.origin(), members, overdue, reserve)) {
                String reason = "No Raft peer of this process can run (" + String.join("; ", slots.problems())
                        + "). Repair the disks";
                stop(
                        slots.missingDisks().isEmpty()
                                ? new IllegalStateException(reason + " and restart the process.")
                                : new MissingDisksException(reason + "."));
                return;
            }
            if (overdue) {
                slots.all().forEach(PeerSlot::refresh);
            }
            launcher.serveSeedPort(node, PeerPlan.ids(slots.states()));
            checkMajority(node, hasLeader, overdue);
            isHealthy = hasLeader && slots.states().stream().noneMatch(SlotState::isBusy);
        } catch (RuntimeException e) {
            LOG.warn("Cannot check the local Raft peers, retrying", e);
        }
    }

    private void stopOutdated(String reason) {
        IllegalStateException failure = new IllegalStateException(reason);
        stop(failure);
        slots.running().forEach(peer -> peer.node().fail(failure));
    }

    private void stop(Throwable failure) {
        if (!closed && stopping.compareAndSet(false, true)) {
            monitor.shutdown();
            onFailure.accept(failure);
        }
    }

    private void checkMajority(RatisNode node, boolean hasLeader, boolean overdue) {
        long now = System.nanoTime();
        if (hasLeader) {
            noMajority = Optional.empty();
            return;
        }
        // Check the disks before the slots, so that a disk that becomes ready in between is not missed.
        boolean hasSlowDisks = !slots.slowDisks().isEmpty();
        noMajority = new Leaderless(
                        process(), node.members().voterIds(), slots.states(), manager.origin(), hasSlowDisks)
                .describe(slots.problems(), overdue);
        if (noMajority.isPresent() && overdue && now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL.toNanos();
            LOG.error("Waiting, because {}.", noMajority.get());
        }
    }

    @Override
    public String process() {
        return launcher.process();
    }

    @Override
    public OpenPeer serving() {
        return serving;
    }

    @Override
    public OpenPeer choose() {
        OpenPeer current = serving;
        if (current.node().confirmed()) {
            return current;
        }
        Map<OpenPeer, PeerCondition> conditions = new HashMap<>();
        slots.running().forEach(peer -> conditions.put(peer, peer.node().condition()));
        OpenPeer chosen = PeerChoice.of(conditions, current, slots::isPreferred).orElse(current);
        synchronized (this) {
            if (!chosen.equals(current) && serving.equals(current)) {
                serving = chosen;
                current.abortCalls();
            }
            return serving;
        }
    }

    /** Every applied entry is committed, so any peer that confirms a read later has applied it too. */
    @Override
    public long appliedIndex() {
        return appliedIndex.accumulateAndGet(serving.node().appliedIndex(), Math::max);
    }

    /** Returns the median free fraction of the local voters' disks, so that one full disk does not stop writes. */
    @Override
    public double freeShare() throws IOException {
        if (!slots.hasDisks()) {
            Optional<Double> measured = serving.node().freeShare();
            return measured.isPresent()
                    ? measured.get()
                    : LogDiskReserve.freeShare(serving.node().directory().root());
        }
        List<String> voters = serving.node().members().voterIds();
        double[] shares = slots.all().stream()
                .filter(slot -> slot.state().id().filter(voters::contains).isPresent())
                // A running peer measures its disk much more often than its slot does.
                .mapToDouble(slot -> slot.peer()
                        .flatMap(peer -> peer.node().freeShare())
                        .orElseGet(() -> slot.state().freeShare()))
                .sorted()
                .toArray();
        return shares.length == 0 ? 1 : shares[shares.length / 2];
    }

    @Override
    public boolean hasStopped() {
        return stopping.get();
    }

    @Override
    public boolean hasSettled() {
        return !slots.hasDisks() || manager.hasSettled();
    }

    @Override
    public List<String> notReadyReasons() {
        return noMajority
                .or(() -> manager.isForming()
                        ? Optional.of("the metadata is still being replicated to the other disks")
                        : Optional.empty())
                .stream()
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        changes.cancel(wake);
        monitor.shutdown();
        manager.close();
        beacon.close();
        try {
            if (!monitor.awaitTermination(ELECTION_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("A check of the local Raft peers is still running");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        launcher.close();
        OpenPeer last = choose();
        if (!last.node().members().voterIds().stream()
                .allMatch(id -> PeerIds.processOf(id).equals(process()))) {
            // A leader closes last, so that it transfers its leadership to another process.
            slots.close(slot -> !slot.peer().equals(Optional.of(last)));
        }
        slots.close(slot -> true);
    }
}
