package flare.metadata.group;

import flare.metadata.PeerIds;
import flare.model.FlareException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.RaftConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the local peer's own entry in the group's configuration: joining and moving. */
final class OwnMembership {

    private static final Logger LOG = LoggerFactory.getLogger(OwnMembership.class);

    private final GroupClient client;
    private final JoinBackoff backoff;

    OwnMembership(GroupClient client, Duration joinSilence) {
        this.client = client;
        this.backoff = new JoinBackoff(joinSilence, System::nanoTime);
    }

    /** Joins as a listener. Returns true once the join is committed, or false if the caller must try again. */
    boolean joinAsListener(RaftPeer own) throws IOException {
        GroupView view = client.fetchView();
        List<RaftPeer> listeners = new ArrayList<>(view.listeners());
        // Ratis would wait for a dead listener to catch up, so remove those of this process in a separate change.
        boolean removes =
                listeners.removeIf(peer -> isSibling(peer, own) && !view.infos().containsKey(peer));
        if (!removes && !view.contains(own.getId().toString())) {
            boolean isCatchingUp = view.leaderSendsTo(own.getId().toString());
            if (!isCatchingUp && !backoff.tryStart()) {
                return false;
            }
            listeners.add(own);
        }
        try {
            // Send the request even if the leader already lists this peer, because that configuration may be
            // uncommitted and the next leader may undo it. Ratis rejects the repeated request until the configuration
            // is committed.
            client.setMembers(view, view.voters(), listeners);
            return !removes;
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
        RaftConfiguration conf = client.localConfiguration();
        RaftPeer recorded = conf.getPeer(own.getId());
        boolean alone =
                conf.getPreviousPeers().isEmpty() && conf.getCurrentPeers().size() == 1 && recorded != null;
        if (!alone || recorded.getAddress().equals(own.getAddress())) {
            return true;
        }
        GroupView view = client.fetchView();
        if (view.leader().isPresent()
                && view.voterIds().equals(List.of(own.getId().toString()))) {
            // Toggle the priority, because Ratis ignores a change in which all ids and priorities stay the same.
            RaftPeer moved = RaftPeer.newBuilder(own)
                    .setPriority(recorded.getPriority() == 0 ? 1 : 0)
                    .build();
            client.setMembers(view, List.of(moved), view.listeners());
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

    private static boolean isSibling(RaftPeer peer, RaftPeer own) {
        return !peer.equals(own)
                && PeerIds.processOf(peer.getId().toString())
                        .equals(PeerIds.processOf(own.getId().toString()));
    }

    private static boolean isBusy(IOException failure) {
        return FlareException.causes(failure).anyMatch(ReconfigurationInProgressException.class::isInstance);
    }
}
