package flare.metadata.peer;

import flare.metadata.ChangeSignal;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.metadata.PeerIds;
import flare.metadata.Query;
import flare.metadata.RaftChange;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.group.AddressChange;
import flare.metadata.group.VoterChanges;
import flare.metadata.raft.GroupMembers;
import flare.metadata.raft.RatisNode;
import flare.metadata.raft.RemovedPeerException;
import flare.metadata.recovery.Ownership;
import flare.metadata.recovery.RetiredDirectories;
import flare.model.FlareException;
import flare.util.Poller;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link PeerPlan}: adds local peers, moves aside those that were removed, and changes the votes. Each
 * round begins with a confirmed read of the members, so nothing changes while the group has no majority.
 */
final class PeerManager implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerManager.class);
    private static final Duration READ_LIMIT = Duration.ofSeconds(5);
    private static final Duration CHANGE_LIMIT = Duration.ofMinutes(1);

    private final Supplier<OpenPeer> serving;
    private final PeerSlots slots;
    private final PeerLauncher launcher;
    private final PeerStartup.Result startup;
    private final double reserve;
    private final Clock clock;
    private final ChangeSignal changes;
    private final Poller poller = new Poller();
    private volatile Optional<Origin> origin;
    private volatile boolean forming;
    private volatile boolean hasSettled;
    private volatile boolean closed;

    // Only the poller uses the following fields.
    private final Set<Path> foreign = new HashSet<>();
    /** The last peer in each directory that has confirmed a read. */
    private final Map<Path, String> confirmed = new HashMap<>();

    /** The peers that this process has started, or has tried to start. */
    private final Set<String> present = new HashSet<>();

    private final PeerPace pace = new PeerPace(System::nanoTime);

    PeerManager(
            Supplier<OpenPeer> serving,
            PeerSlots slots,
            PeerStartup.Result startup,
            double reserve,
            Clock clock,
            ChangeSignal changes) {
        this.changes = changes;
        this.serving = serving;
        this.slots = slots;
        this.launcher = startup.launcher();
        this.startup = startup;
        this.reserve = reserve;
        this.clock = clock;
        this.origin = startup.origin();
        this.forming = startup.isNew();
    }

    void start() {
        poller.repeat(Duration.ZERO, pace::nextPause, this::run);
    }

    Optional<Origin> origin() {
        return origin;
    }

    /** Returns true while a new server is still adding its planned voters. */
    boolean isForming() {
        return forming;
    }

    /** Returns true once all planned local peers have been members, with no change of the votes left to make. */
    boolean hasSettled() {
        return hasSettled;
    }

    private void run() {
        try {
            if (!mayRest()) {
                round();
            }
            pace.succeeded();
        } catch (ExecutionException | TimeoutException | IOException | FlareException e) {
            if (pace.failed()) {
                LOG.warn("Cannot manage the local Raft peers, retrying: {}", FlareException.rootMessage(e));
            }
            LOG.debug("Cannot manage the local Raft peers now", e);
        } catch (RuntimeException e) {
            LOG.warn("Cannot manage the local Raft peers, retrying", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns true if the store is idle and nothing has changed since the votes were checked. Sends no request. */
    private boolean mayRest() {
        List<SlotState> states = slots.states();
        return changes.isQuietFor(ChangeSignal.SETTLE_TIME)
                && states.stream().allMatch(slot -> slot.failures() == 0)
                && pace.isSettledOn(facts(states, serving.get().node().members()));
    }

    private static Set<String> facts(List<SlotState> states, GroupMembers members) {
        Set<String> facts = new HashSet<>(members.ids());
        members.voterIds().forEach(id -> facts.add("voter " + id));
        states.forEach(slot -> facts.add(slot.directory() + " " + slot.phase()));
        return facts;
    }

    private void round() throws ExecutionException, TimeoutException, InterruptedException, IOException {
        // Read this first, so that a disk that appears in between is not missed.
        boolean awaitsDisks = slots.awaitsLateDisks();
        List<SlotState> before = slots.states();
        before.stream()
                .filter(slot -> slot.isActive() || slot.failures() > 0)
                .forEach(slot ->
                        slot.id().or(() -> slot.found().flatMap(FoundPeer::id)).ifPresent(present::add));
        OpenPeer peer = await(serving.get().confirm(), READ_LIMIT);
        GroupMembers members = peer.node().members();
        Optional<ClusterState> cluster = await(peer.queryAsync(new Query.GetCluster()), READ_LIMIT)
                .filter(state -> startup.known().map(state.clusterId()::equals).orElse(true));
        if (cluster.isEmpty() || !members.isFinal() || peer.node().lostFiles().isPresent()) {
            return;
        }
        Origin current = new Origin(cluster.get().clusterId(), cluster.get().epoch(), members.group());
        String id = peer.node().peer();
        before.stream()
                .filter(slot -> slot.id().equals(Optional.of(id)))
                .forEach(slot -> confirmed.put(slot.directory(), id));
        if (!recordOrigin(current)) {
            return;
        }
        notice(before, members);
        PeerPlan plan = new PeerPlan(before, members, launcher.process(), current, reserve);
        giveUp(plan, members);
        if (cluster.get().featureLevel() < FeatureLevel.LOCAL_PEERS) {
            // The level of a new single server rises at once. In a cluster, that depends on the other processes.
            forming = forming && startup.founded() && !launcher.canRejoin();
        } else if (before.stream().noneMatch(slot -> mayResume(slot, members))) {
            change(peer.node(), plan, members, current, awaitsDisks);
        }
    }

    /** Returns true if a disk has just appeared, and its peer is about to be started. */
    private boolean mayResume(SlotState slot, GroupMembers members) {
        return (slot.isBusy() && slot.found().isEmpty())
                || slot.idle()
                        .filter(found -> PeerRestarts.isIntact(found, origin))
                        .flatMap(FoundPeer::id)
                        .filter(id -> members.ids().contains(id) && !present.contains(id))
                        .isPresent();
    }

    /** Returns true once the origin is recorded, which must happen before the group gets a second directory. */
    private boolean recordOrigin(Origin current) {
        slots.inspect(current);
        if (slots.all().stream().anyMatch(slot -> slot.origin().equals(Optional.of(current)))) {
            origin = Optional.of(current);
        }
        return origin.equals(Optional.of(current));
    }

    /** Shortens the interval between rounds after a change, and reports each directory of another cluster once. */
    private void notice(List<SlotState> states, GroupMembers members) {
        pace.observe(facts(states, members));
        states.stream()
                .flatMap(slot -> slot.idle().stream())
                .filter(found -> !found.isUnused() && Ownership.of(found, origin) == Ownership.FOREIGN)
                .filter(found -> foreign.add(found.directory()))
                .forEach(found -> LOG.warn(
                        "Ignoring {}, which holds the metadata of another cluster. Move it away if you no longer need it.",
                        found.directory()));
    }

    private void giveUp(PeerPlan plan, GroupMembers members) {
        for (SlotState state : plan.removed()) {
            slots.of(state)
                    .flatMap(PeerSlot::peer)
                    .map(OpenPeer::node)
                    .filter(node -> state.id().equals(Optional.of(node.peer())))
                    .ifPresent(node -> node.fail(new RemovedPeerException(node.peer(), true)));
        }
        for (SlotState state : plan.obsolete()) {
            FoundPeer found = state.idle().orElseThrow();
            boolean failedInSync = found.id()
                            .filter(id -> id.equals(confirmed.get(state.directory())))
                            .isPresent()
                    && slots.of(state).flatMap(slot -> slot.removalOf(found)).isEmpty();
            boolean redundant = plan.isRedundant(state, failedInSync);
            if (state.mayRetry() || state.failures() <= 1) {
                slots.of(state)
                        .ifPresent(slot -> slot.changeIfIdle(found, () -> {
                            if (redundant) {
                                RetiredDirectories.replaceLatest(found.directory());
                            } else {
                                RetiredDirectories.keep(found.directory(), clock.instant());
                            }
                        }));
            }
        }
        Set<String> needed = new HashSet<>(members.ids());
        needed.addAll(PeerPlan.ids(slots.states()));
        launcher.ports().retain(needed);
    }

    private void change(RatisNode node, PeerPlan plan, GroupMembers members, Origin current, boolean awaitsDisks)
            throws ExecutionException, TimeoutException, InterruptedException, IOException {
        if (plan.isJoining()) {
            return;
        }
        if (launcher.canRejoin()) {
            // The other machines wait for the new addresses, and must not join with the old ones.
            recordAddresses(node, members);
        }
        Optional<String> former = launcher.findFormerName(members);
        if (former.isPresent()) {
            await(VoterChanges.step(node.peers(), former.get(), Set.of(), Set.of()), CHANGE_LIMIT);
            return;
        }
        if ((awaitsDisks && plan.lacksOnlyUnseenVoters(present))
                || (plan.retiresTooEarly() && pace.awaitsJoiningPeers())) {
            return;
        }
        // Remove dead members first, because that restores fault tolerance sooner than a new peer does.
        if (plan.hasDeadMembers() || (plan.next().isEmpty() && !plan.expectsPeer())) {
            if (changeVotes(node, plan, members)) {
                forming = false;
                hasSettled = true;
                recordAddresses(node, node.members());
                moveLeader(node, plan);
            }
            if (!node.members().ids().equals(members.ids())) {
                return;
            }
        }
        plan.next().flatMap(slots::of).ifPresent(slot -> launcher.join(slot, members, current));
    }

    /** Returns true if the group is settled. */
    private boolean changeVotes(RatisNode node, PeerPlan plan, GroupMembers members)
            throws ExecutionException, TimeoutException, InterruptedException {
        Set<String> running = new HashSet<>(
                PeerPlan.ids(slots.states().stream().filter(SlotState::isActive).toList()));
        // A stopping process closes this manager before its peers. Those peers must not be removed as dead.
        if (closed) {
            return false;
        }
        Set<String> retiring = new HashSet<>(plan.retiring());
        retiring.retainAll(running);
        running.removeAll(retiring);
        PeerPace.Group group = new PeerPace.Group(members.ids(), members.voterIds(), running);
        if (pace.beginCheck(group)) {
            if (!await(VoterChanges.step(node.peers(), launcher.process(), running, retiring), CHANGE_LIMIT)) {
                return false;
            }
            pace.settle(group);
        }
        return true;
    }

    /** A local leader serves the reads of its process, so it should have the fastest disk. */
    private void moveLeader(RatisNode node, PeerPlan plan)
            throws ExecutionException, TimeoutException, InterruptedException {
        Optional<String> better = plan.betterLeader(node.peer());
        if (better.isPresent() && node.condition().leads() && pace.beginTransfer()) {
            await(node.peers().change(new RaftChange.Transfer(better)), CHANGE_LIMIT);
        }
    }

    private void recordAddresses(RatisNode node, GroupMembers members) throws IOException {
        boolean alone =
                members.voterIds().stream().allMatch(id -> PeerIds.processOf(id).equals(launcher.process()));
        if (alone && members.all().stream().anyMatch(launcher::hasMoved)) {
            AddressChange.attempt(node.peers(), launcher.transport());
            LOG.info("Recorded the new addresses of the local Raft peers");
        }
    }

    private static <T> T await(CompletionStage<T> result, Duration limit)
            throws ExecutionException, TimeoutException, InterruptedException {
        return result.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        closed = true;
        poller.shutdownNow();
    }
}
