package flare.metadata.group;

import flare.metadata.RaftChange.Transfer;
import flare.metadata.RaftPeerView;
import flare.metadata.Unavailable;
import flare.model.FlareException;
import flare.util.Interrupts;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocking requests that read and change the group's members and leader. Membership changes go to the leader as a
 * compare-and-set, so one of two concurrent changes is rejected.
 */
final class GroupClient implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupClient.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);
    /** Timeout for a membership change request. A peer that is being added keeps catching up after the timeout. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);

    /** Short, because an unreachable member would delay every report of the space. */
    private static final Duration REPORT_TIMEOUT = Duration.ofMillis(500);

    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final RaftGroupId group;
    private final Supplier<RaftConfiguration> local;
    private final PeerRpc statusRpc;
    private final PeerRpc changeRpc;
    private final ExecutorService threads;

    GroupClient(
            RaftGroupId group, Supplier<RaftConfiguration> local, RaftTransport transport, ExecutorService threads) {
        this.statusRpc = new PeerRpc(QUERY_TIMEOUT, transport);
        this.changeRpc = new PeerRpc(CHANGE_TIMEOUT, transport);
        this.group = group;
        this.local = local;
        this.threads = threads;
    }

    /** Returns the configuration in the local peer's log, which may be out of date. */
    RaftConfiguration localConfiguration() {
        return local.get();
    }

    void setAddress(RaftPeer own) {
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

    List<RaftPeerView> withLocations(GroupView view) {
        List<CompletableFuture<RaftPeerView>> located = view.views().stream()
                .map(peer -> peer.isReachable()
                        ? statusRpc
                                .location(view.peer(peer.id()), group)
                                .thenApply(location -> peer.withLocation(location.directory(), location.volume()))
                        : CompletableFuture.completedFuture(peer))
                .toList();
        return located.stream().map(CompletableFuture::join).toList();
    }

    Stream<RaftPeer> members() {
        RaftConfiguration conf = local.get();
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER).flatMap(role -> conf.getAllPeers(role).stream());
    }

    CompletableFuture<Optional<Message>> ask(String member, Message request) {
        return members()
                .filter(peer -> peer.getId().toString().equals(member))
                .findFirst()
                .map(peer -> statusRpc.ask(peer, group, request))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    List<LogReport> logReports(long purgedIndex) {
        List<CompletableFuture<LogReport>> reports = members()
                .map(peer -> statusRpc
                        .ask(peer, group, LogReport.request(purgedIndex))
                        .thenApply(response ->
                                response.map(LogReport::fromResponse).orElse(LogReport.UNKNOWN))
                        .completeOnTimeout(LogReport.UNKNOWN, REPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return reports.stream().map(CompletableFuture::join).toList();
    }

    void purgeLogs(long index) throws IOException {
        long deadline = System.nanoTime() + PURGE_TIMEOUT.toNanos();
        while (logReports(index).stream().anyMatch(LogReport::purging) && System.nanoTime() - deadline < 0) {
            pause();
        }
    }

    /**
     * Makes one attempt to replace the members of {@code seen}, and may fail after changing only some voters. Transfers
     * leadership first if the leader leaves.
     */
    void compareAndSet(GroupView seen, List<String> voters, List<String> listeners, String executor)
            throws IOException {
        GroupView view = transferIfLeaderLeaves(seen, voters);
        view.requireMembersOf(seen);
        for (List<String> step : SingleVoterChanges.toward(voters, view.views(), executor)) {
            List<String> remainingListeners = Stream.concat(listeners.stream(), voters.stream())
                    .filter(id -> !step.contains(id))
                    .toList();
            GroupView next = view.withMembers(step, remainingListeners);
            setMembers(view, next.voters(), next.listeners());
            view = next;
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

    /** Waits for a leader, and throws {@link FlareException} if none appears within the transfer timeout. */
    GroupView fetchLeaderView() {
        GroupView view = fetchView();
        if (!view.knowsLags()) {
            view = pollForLeader(System.nanoTime() + TRANSFER_TIMEOUT.toNanos());
        }
        if (view.leader().isEmpty()) {
            // Prefer the error that names the unreachable voters.
            MembershipPlan.requireRespondingMajority(view.views());
        }
        view.requireLeader();
        return view;
    }

    /** Waits until the leader's configuration is committed and no change is in progress. Returns empty after a timeout. */
    Optional<GroupView> fetchStableView(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        do {
            GroupView view = pollForLeader(deadline);
            try {
                if (view.knowsLags() && !view.isChanging()) {
                    requireCommitted(view);
                    return Optional.of(view);
                }
            } catch (IOException e) {
                LOG.debug("The Raft configuration is not stable yet", e);
            }
        } while (System.nanoTime() < deadline);
        return Optional.empty();
    }

    /**
     * Fails unless the view's configuration is committed. Sends a no-op membership change, which Ratis accepts only for
     * a committed configuration and does not append to the log.
     */
    void requireCommitted(GroupView view) throws IOException {
        setMembers(view, view.voters(), view.listeners());
    }

    GroupView pollForLeader(long deadline) {
        GroupView view;
        do {
            pauseUnchecked();
            view = fetchView();
        } while (!view.knowsLags() && System.nanoTime() < deadline);
        return view;
    }

    /** Transfers leadership if the leader is about to be removed. Otherwise, requests in flight would fail. */
    GroupView transferIfLeaderLeaves(GroupView view, List<String> stay) throws IOException {
        RaftPeer leader = view.requireLeader();
        if (stay.contains(leader.getId().toString())) {
            return view;
        }
        transfer(view, MembershipPlan.successor(new Transfer(Optional.empty()), view.views(), stay));
        return fetchView();
    }

    void transfer(GroupView view, RaftPeerView to) throws IOException {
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
        if (!SingleVoterChanges.isSingleChange(view.voters(), voters)) {
            throw new IllegalArgumentException(
                    "Cannot safely change the voters from " + view.voters() + " to " + voters);
        }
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
        Interrupts.sleep(PAUSE, e -> new IOException("interrupted", e));
    }

    @Override
    public void close() throws IOException {
        statusRpc.close();
        changeRpc.close();
    }
}
