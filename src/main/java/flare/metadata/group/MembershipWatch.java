package flare.metadata.group;

import flare.metadata.PeerIds;
import flare.model.FlareException;
import flare.util.Poller;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a joining process to the group, and detects when this peer has been removed. A removed listener is not notified
 * and would otherwise wait for a leader forever.
 */
public final class MembershipWatch implements Closeable {

    /** The local peer and its state. {@code routable} is true if other peers can reach its address. */
    public record Own(
            RaftPeer peer, boolean routable, BooleanSupplier isMember, BooleanSupplier hasLeader, LongSupplier term) {}

    public interface Events {
        void joined() throws IOException;

        /**
         * Called when this peer is no longer in the group's configuration.
         *
         * @param committed true if the leader has confirmed that the removal is committed
         */
        void removed(boolean committed);

        /** Called if the peer stopped unexpectedly and is still a member. */
        void broken();
    }

    private static final Logger LOG = LoggerFactory.getLogger(MembershipWatch.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final int SILENT_PERIODS = 10;
    private static final Duration QUIET_TIME = Duration.ofSeconds(15);
    /** The time to wait for a leader that can tell whether this peer was removed from the group. */
    private static final Duration REMOVAL_CHECK_TIMEOUT = Duration.ofSeconds(5);

    private final Own own;
    private final GroupClient client;
    private final OwnMembership membership;
    private final Events events;
    private final Poller timer = new Poller();
    private volatile boolean joining;
    private boolean addressRecorded;
    private int silent;
    private long succeededNanos = System.nanoTime();
    private String lastProblem = "";

    public MembershipWatch(Own own, GroupAdmin group, Events events, boolean joining, Duration joinSilence) {
        this.own = own;
        this.client = group.client();
        this.membership = new OwnMembership(client, joinSilence);
        this.events = events;
        this.joining = joining;
        this.addressRecorded = !own.routable;
    }

    public void start() {
        timer.repeat(Duration.ZERO, PERIOD, this::check);
    }

    /** Returns true until the leader has confirmed that this peer is a member. */
    public boolean isJoining() {
        return joining;
    }

    private void check() {
        try {
            if (joining) {
                join();
            }
            addressRecorded = addressRecorded || membership.moveIfAlone(own.peer);
            silent = own.hasLeader.getAsBoolean() ? 0 : silent + 1;
            if (silent == 0) {
                lastProblem = "";
            }
            if (silent >= SILENT_PERIODS) {
                silent = 0;
                checkMembership();
            }
            succeededNanos = System.nanoTime();
        } catch (IOException | RuntimeException e) {
            String problem = e instanceof FlareException ? String.valueOf(e.getMessage()) : e.toString();
            // A check also fails if the peer is closing, and a join if it meets an election or another join.
            boolean isExpected =
                    timer.isShutdown() || (joining && System.nanoTime() - succeededNanos < QUIET_TIME.toNanos());
            if (!isExpected && !problem.equals(lastProblem)) {
                LOG.warn("Cannot check the Raft group's membership, retrying: {}", problem);
                lastProblem = problem;
            }
        }
    }

    private void join() throws IOException {
        // Ask the leader, because the local configuration always lists this peer (Ratis requires that to start).
        if (membership.joinAsListener(own.peer)) {
            joining = false;
            LOG.info(
                    "Peer {} has joined the Raft group as a listener.{}",
                    own.peer.getId(),
                    PeerIds.isLocal(own.peer.getId().toString()) ? "" : " Run 'flare raft add' to make it a voter.");
            events.joined();
        }
    }

    private void checkMembership() {
        if (!joining
                && leadersView()
                        .filter(view -> !view.contains(own.peer.getId().toString()))
                        .isPresent()) {
            events.removed(isRemovalCommitted());
        }
    }

    /** Called when Ratis closes the peer, which happens after its removal or after an internal failure. */
    public void ended() {
        timer.execute(() -> {
            boolean removed;
            try {
                removed = !own.isMember.getAsBoolean() || wasRemoved();
            } catch (IOException | RuntimeException e) {
                if (!timer.isShutdown()) {
                    LOG.warn("Cannot determine whether this peer was removed from the Raft group: {}", e.toString());
                }
                removed = false;
            }
            if (removed) {
                events.removed(isRemovalCommitted());
            } else {
                events.broken();
            }
        });
    }

    /** Asks the leader whether this peer was removed, because a voter may stop before it learns of its own removal. */
    private boolean wasRemoved() throws IOException {
        long deadline = System.nanoTime() + REMOVAL_CHECK_TIMEOUT.toNanos();
        while (true) {
            Optional<GroupView> view = leadersView();
            if (view.isPresent()) {
                return !view.get().contains(own.peer.getId().toString());
            }
            if (System.nanoTime() > deadline) {
                return false;
            }
            GroupClient.pause();
        }
    }

    /**
     * Returns true if the leader has committed a configuration without this peer. The configuration that a leader reports
     * may be uncommitted, so this proposes the same members again, which Ratis rejects until the commit.
     */
    private boolean isRemovalCommitted() {
        try {
            Optional<GroupView> without =
                    leadersView().filter(view -> !view.contains(own.peer.getId().toString()));
            if (without.isPresent()) {
                client.setMembers(
                        without.get(), without.get().voters(), without.get().listeners());
            }
            return without.isPresent();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot confirm the removal of this peer", e);
            return false;
        }
    }

    /** Fetches the leader's view. Ignores a leader from an earlier term, because its view may be out of date. */
    private Optional<GroupView> leadersView() {
        return Optional.of(client.fetchView())
                .filter(view -> view.leader().isPresent()
                        && GroupView.leaderTerm(view.requireLeaderInfo()) >= own.term.getAsLong());
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
