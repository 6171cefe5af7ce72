package flare.metadata.group;

import flare.metadata.RaftChange;
import flare.metadata.RaftChange.Add;
import flare.metadata.RaftChange.Remove;
import flare.metadata.RaftChange.Transfer;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftPeers;
import flare.metadata.Unavailable;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects and changes the membership of the Raft group from any member. Changes go to the leader as a compare-and-set
 * on the membership, so one of two concurrent changes is rejected.
 */
public final class GroupAdmin implements RaftPeers, Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupAdmin.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);
    /** Timeout for a membership change request. A peer that is being added keeps catching up after the timeout. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);

    /** The time to wait for a leader election or another membership change to finish. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final RaftGroupId group;
    private final Supplier<RaftConfiguration> local;
    private final PeerRpc statusRpc;
    private final PeerRpc changeRpc;
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "raft-members");
        thread.setDaemon(true);
        return thread;
    });

    public GroupAdmin(RaftGroupId group, Supplier<RaftConfiguration> local, RaftTransport transport) {
        this.statusRpc = new PeerRpc(QUERY_TIMEOUT, transport);
        this.changeRpc = new PeerRpc(CHANGE_TIMEOUT, transport);
        this.group = group;
        this.local = local;
    }

    @Override
    public CompletionStage<List<RaftPeerView>> list() {
        return CompletableFuture.supplyAsync(() -> withLocations(fetchView()), threads);
    }

    private List<RaftPeerView> withLocations(GroupView view) {
        List<CompletableFuture<RaftPeerView>> located = view.views().stream()
                .map(peer -> peer.isReachable()
                        ? statusRpc
                                .location(view.peer(peer.id()), group)
                                .thenApply(location -> peer.withLocation(location.directory(), location.volume()))
                        : CompletableFuture.completedFuture(peer))
                .toList();
        return located.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public CompletionStage<Void> change(RaftChange change) {
        return CompletableFuture.runAsync(() -> changeNow(change), threads);
    }

    <T> CompletionStage<T> supplyAsync(Supplier<T> blocking) {
        return CompletableFuture.supplyAsync(blocking, threads);
    }

    /** Makes one attempt to replace the members of {@code seen}. Transfers leadership first if the leader leaves. */
    void compareAndSet(GroupView seen, List<String> voters, List<String> listeners) throws IOException {
        GroupView view = transferIfLeaderLeaves(seen, voters);
        if (!view.hasMembers(seen.voterIds(), seen.listenerIds())) {
            throw new FlareException(Fault.CONFLICT, "The membership was changed concurrently");
        }
        setMembers(
                view,
                voters.stream().map(view::peer).toList(),
                listeners.stream().map(view::peer).toList());
    }

    CompletionStage<Void> transferAwayFrom(RaftPeerId peer) {
        return CompletableFuture.runAsync(
                () -> {
                    GroupView view = fetchView();
                    if (view.leader()
                            .filter(leader -> leader.getId().equals(peer))
                            .isPresent()) {
                        transfer(view, new Transfer(Optional.empty()));
                    }
                },
                threads);
    }

    /** Sets the address that the local peer is bound to, which may differ from the one in the log. */
    public void setAddress(RaftPeer own) {
        statusRpc.setAddress(own);
        changeRpc.setAddress(own);
    }

    GroupView fetchView() {
        RaftConfiguration conf = local.get();
        return GroupView.fetch(
                statusRpc,
                group,
                conf.getAllPeers(RaftPeerRole.FOLLOWER),
                conf.getAllPeers(RaftPeerRole.LISTENER),
                threads);
    }

    /** Joins as a listener. Returns true once the join is committed, or false if the leader is busy with a change. */
    boolean joinAsListener(RaftPeer own) throws IOException {
        GroupView view = fetchView();
        List<RaftPeer> listeners = new ArrayList<>(view.listeners());
        if (!view.contains(own.getId().toString())) {
            listeners.add(own);
        }
        try {
            // Send the request even if the leader already lists this peer, because that configuration may be
            // uncommitted and the next leader may undo it. Ratis rejects the repeated request until the configuration
            // is committed.
            setMembers(view, view.voters(), listeners);
            return true;
        } catch (IOException e) {
            if (!isBusy(e)) {
                throw e;
            }
            LOG.debug("Cannot join yet because a peer is catching up", e);
            return false;
        }
    }

    /**
     * Records the new address of a sole voter that has moved, because joining peers take the address from the log. With
     * several voters, a moved peer must be replaced instead. Returns false if the caller should check again later.
     */
    boolean moveIfAlone(RaftPeer own) throws IOException {
        RaftConfiguration conf = local.get();
        RaftPeer recorded = conf.getPeer(own.getId());
        boolean alone =
                conf.getPreviousPeers().isEmpty() && conf.getCurrentPeers().size() == 1 && recorded != null;
        if (!alone || recorded.getAddress().equals(own.getAddress())) {
            return true;
        }
        GroupView view = fetchView();
        if (view.leader().isPresent()
                && view.voterIds().equals(List.of(own.getId().toString()))) {
            // Toggle the priority, because Ratis ignores a change in which all ids and priorities stay the same.
            RaftPeer moved = RaftPeer.newBuilder(own)
                    .setPriority(recorded.getPriority() == 0 ? 1 : 0)
                    .build();
            setMembers(view, List.of(moved), view.listeners());
            LOG.info(
                    "The address of Raft peer {} is now {} (was {})",
                    own.getId(),
                    own.getAddress(),
                    recorded.getAddress());
            if (!view.listeners().isEmpty()) {
                LOG.warn(
                        "The listeners {} will use the old address of {} until they are restarted with the "
                                + "new address in flare.raft.peers",
                        view.listenerIds(),
                        own.getId());
            }
        }
        // Check again later, because a concurrent change may have written the old address back.
        return false;
    }

    /** Removes this listener from the group. Throws if the membership has changed since {@code view} was fetched. */
    void leaveAsListener(GroupView view, RaftPeer own) throws IOException {
        setMembers(
                view,
                view.voters(),
                view.listeners().stream()
                        .filter(peer -> !peer.getId().equals(own.getId()))
                        .toList());
    }

    private void changeNow(RaftChange change) {
        if (change instanceof Add add) {
            LOG.info(
                    "Adding the Raft peers {}{}",
                    add.peers(),
                    add.replaced().map(old -> ", replacing " + old).orElse(""));
            GroupView view = fetchLeaderView();
            MembershipPlan plan = MembershipPlan.of(add, view.views());
            apply(plan, view);
            if (plan.goal().size() > 1) {
                changeLeader(plan.goal());
            }
        } else if (change instanceof Remove remove) {
            LOG.info("Removing the Raft peers {}", remove.peers());
            GroupView view = fetchLeaderView();
            MembershipPlan plan = MembershipPlan.of(remove, view.views());
            apply(plan, view);
        } else if (change instanceof Transfer transfer) {
            LOG.info("Transferring Raft leadership to {}", transfer.to().orElse("another voter"));
            transfer(fetchLeaderView(), transfer);
        }
    }

    private void transfer(GroupView view, Transfer transfer) {
        List<RaftPeerView> views = view.views();
        RaftPeerView to = MembershipPlan.successor(transfer, views, MembershipPlan.ids(views, true));
        try {
            transfer(view, to);
        } catch (IOException e) {
            throw conflict("Cannot transfer leadership to " + to.id(), e);
        }
    }

    /**
     * Forces a leader change after voters were added, to work around a Ratis problem. If a voter was added during the
     * leader's term, the leader treats it as still catching up. The leader then ignores higher terms from that voter.
     * It also stops replicating to that voter if another peer fails to join as a listener.
     */
    void changeLeader(List<String> candidates) {
        try {
            GroupView view = fetchLeaderView();
            transfer(view, MembershipPlan.successor(new Transfer(Optional.empty()), view.views(), candidates));
        } catch (IOException | FlareException e) {
            LOG.warn(
                    "The new voters were added, but the leadership transfer that must follow failed. Run "
                            + "'flare raft transfer'.",
                    e);
        }
    }

    private void apply(MembershipPlan plan, GroupView seen) {
        try {
            applySteps(plan, seen);
        } catch (FlareException e) {
            throw new FlareException(e.fault(), e.getMessage() + ". " + describeProgress(plan, seen), e);
        }
    }

    /** Describes the voters after a failed change. A partly applied change may leave an even number of voters. */
    private String describeProgress(MembershipPlan plan, GroupView before) {
        GroupView now = fetchView();
        return now.leader().isEmpty()
                ? "There is no leader now; once there is one, 'flare raft status' shows the voters"
                : MembershipPlan.describeProgress(before.voterIds(), now.voterIds(), plan.goal());
    }

    private void applySteps(MembershipPlan plan, GroupView seen) {
        GroupView view = seen;
        for (int i = 0; i < plan.steps().size(); i++) {
            List<String> voters = plan.steps().get(i);
            boolean last = i == plan.steps().size() - 1;
            List<String> listeners = last
                    ? plan.listeners()
                    : view.listenerIds().stream()
                            .filter(id -> !voters.contains(id))
                            .toList();
            view = step(view, voters, listeners);
        }
    }

    /**
     * Applies one step of a plan. Retries after leader changes, but fails if the membership was changed concurrently.
     */
    private GroupView step(GroupView decidedFor, List<String> voters, List<String> listeners) {
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        GroupView view = decidedFor;
        while (true) {
            try {
                if (view.leader().isEmpty()) {
                    view = pollForLeader(deadline);
                }
                if (!view.hasMembers(voters, listeners)) {
                    if (!view.hasMembers(decidedFor.voterIds(), decidedFor.listenerIds())) {
                        throw new FlareException(Fault.CONFLICT, "The membership was changed concurrently");
                    }
                    view = transferIfLeaderLeaves(view, voters);
                    if (view.leader().isEmpty()) {
                        view = pollForLeader(deadline);
                    }
                    setMembers(
                            view,
                            voters.stream().map(view::peer).toList(),
                            listeners.stream().map(view::peer).toList());
                }
                return fetchView();
            } catch (IOException e) {
                if (!isRetryable(e) || System.nanoTime() > deadline) {
                    throw conflict("Cannot change the voters to " + voters, e);
                }
                LOG.info("The Raft membership change has not succeeded yet, retrying: {}", e.toString());
                view = pollForLeader(deadline);
            }
        }
    }

    /** Waits for a leader, and throws {@link FlareException} if none appears within the transfer timeout. */
    private GroupView fetchLeaderView() {
        GroupView view = fetchView();
        if (view.leader().isEmpty()) {
            view = pollForLeader(System.nanoTime() + TRANSFER_TIMEOUT.toNanos());
        }
        view.requireLeader();
        return view;
    }

    private GroupView pollForLeader(long deadline) {
        GroupView view;
        do {
            pauseUnchecked();
            view = fetchView();
        } while (view.leader().isEmpty() && System.nanoTime() < deadline);
        return view;
    }

    private static boolean isBusy(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ReconfigurationInProgressException) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRetryable(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotLeaderException
                    || cause instanceof LeaderNotReadyException
                    || cause instanceof ReconfigurationInProgressException
                    || cause instanceof TransferLeadershipException
                    || cause instanceof StatusRuntimeException) {
                return true;
            }
        }
        return false;
    }

    /** Transfers leadership if the leader is about to be removed. Otherwise, requests in flight would fail. */
    private GroupView transferIfLeaderLeaves(GroupView view, List<String> stay) throws IOException {
        RaftPeer leader = view.requireLeader();
        if (stay.contains(leader.getId().toString())) {
            return view;
        }
        transfer(view, MembershipPlan.successor(new Transfer(Optional.empty()), view.views(), stay));
        return fetchView();
    }

    private void transfer(GroupView view, RaftPeerView to) throws IOException {
        RaftPeer leader = view.requireLeader();
        if (!leader.getId().toString().equals(to.id())) {
            changeRpc.transfer(leader, group, view.peer(to.id()).getId(), TRANSFER_TIMEOUT);
            awaitLeader();
        }
    }

    /** Waits for the new leader. The old leader responds to a transfer request as soon as it has stepped down. */
    private void awaitLeader() throws IOException {
        long deadline = System.nanoTime() + TRANSFER_TIMEOUT.toNanos();
        while (fetchView().leader().isEmpty()) {
            if (System.nanoTime() > deadline) {
                throw new IOException("no leader was elected within " + TRANSFER_TIMEOUT.toSeconds() + " s");
            }
            pause();
        }
    }

    void setMembers(GroupView view, List<RaftPeer> voters, List<RaftPeer> listeners) throws IOException {
        changeRpc.setConfiguration(
                view.requireLeader(),
                group,
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(view.voters())
                        .setListenersInCurrentConf(view.listeners())
                        .setServersInNewConf(voters)
                        .setListenersInNewConf(listeners)
                        .build());
    }

    private static void pauseUnchecked() {
        try {
            pause();
        } catch (IOException e) {
            throw Unavailable.because("interrupted", e);
        }
    }

    static void pause() throws IOException {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static FlareException conflict(String what, IOException cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return new FlareException(Fault.CONFLICT, what + ": " + root.getMessage(), cause);
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        statusRpc.close();
        changeRpc.close();
    }
}
