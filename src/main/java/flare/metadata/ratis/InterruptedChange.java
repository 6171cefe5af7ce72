package flare.metadata.ratis;

import flare.metadata.ratis.RatisMember.Methods;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a peer vote after a crash in the middle of a membership change. Until a leader completes the change, Ratis 3.3.0
 * keeps a new voter in the role of a listener. After a restart, it also keeps a peer waiting if the peer is a voter in
 * only the old or only the new configuration. With two voters, no leader can be elected without that peer's vote.
 *
 * <p>Voting is safe, because Raft requires a peer to act on the latest configuration in its log. Ratis still checks the
 * candidate's term and log, stores the vote, and requires a majority in both configurations.
 */
public final class InterruptedChange {

    private static final Logger LOG = LoggerFactory.getLogger(InterruptedChange.class);
    private static final String REASON = "interrupted membership change";

    private InterruptedChange() {}

    /** Makes the peer a follower if it is a voter that Ratis keeps from voting. Ratis has no public method for that. */
    public static void resumeVoting(RaftServer.Division division) {
        // Ratis holds this lock when a leader's request changes the role.
        synchronized (division) {
            RaftConfiguration conf = division.getRaftConf();
            LifeCycle.State state = division.getInfo().getLifeCycleState();
            boolean isNewVoter = contains(conf.getCurrentPeers(), division.getId());
            boolean isVoter = isNewVoter || contains(conf.getPreviousPeers(), division.getId());
            try {
                if ((isVoter || hasLeftOneVoter(division, conf)) && state == LifeCycle.State.STARTING) {
                    Methods.START_AS_PEER.resolve().invoke(division, RaftPeerRole.FOLLOWER);
                } else if (isNewVoter
                        && state == LifeCycle.State.RUNNING
                        && division.getInfo().isListener()) {
                    promote(division);
                }
            } catch (ReflectiveOperationException e) {
                LOG.error(
                        "Cannot make Raft peer {} a follower in {}, so it does not vote. Restart this process.",
                        division.getId(),
                        conf,
                        e);
            }
        }
    }

    /**
     * Makes this peer vote for the other of two voters while this peer is being removed, even if that candidate's log is
     * shorter. A leader sends entries before it has synced them, so a crash can leave the longer log with this peer,
     * which Ratis never elects.
     *
     * <p>The candidate lacks no committed entry, because every majority of the two voters includes the candidate. That
     * does not hold for three voters, so a removal of more voters is split into steps ({@code SingleVoterChanges}).
     */
    public static RequestVoteRequestProto favorRemainingVoter(
            RaftServer.Division division, RequestVoteRequestProto request) {
        // Read the log first. Ratis changes the configuration before it appends, and rejects if the log has grown.
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        RaftConfiguration conf = division.getRaftConf();
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        boolean isJoint = conf.getPreviousPeers().size() == 2
                && contains(conf.getPreviousPeers(), division.getId())
                && contains(conf.getPreviousPeers(), candidate)
                && conf.getCurrentPeers().size() == 1;
        boolean isLeaving = (isJoint || hasLeftOneVoter(division, conf)) && contains(conf.getCurrentPeers(), candidate);
        // A candidate without a committed entry has lost files, or was restored from an older copy.
        // The known commit index may be old after a restart, but CommitRecord then keeps the candidate from starting.
        // Requiring later entries could block all elections, because the candidate may never have synced them.
        boolean hasLostEntries = request.getCandidateLastEntry().getIndex()
                < division.getRaftLog().getLastCommittedIndex();
        if (last == null || !isLeaving || hasLostEntries) {
            return request;
        }
        // Report a longer log, because Ratis compares the peers' priorities if the logs are equal.
        return request.toBuilder()
                .setCandidateLastEntry(
                        TermIndex.valueOf(last.getTerm(), last.getIndex() + 1).toProto())
                .build();
    }

    /**
     * Returns true if an uncommitted configuration has removed this peer and leaves one voter. That voter may still have the
     * joint configuration, in which it needs this peer's vote. Both configurations commit nothing without that voter.
     */
    private static boolean hasLeftOneVoter(RaftServer.Division division, RaftConfiguration conf) {
        return conf.getPreviousPeers().isEmpty()
                && conf.getCurrentPeers().size() == 1
                && conf.getPeer(division.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null
                && conf.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex();
    }

    private static boolean contains(Collection<RaftPeer> peers, RaftPeerId id) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(id));
    }

    /** Changes the role and then restarts the election timer, because the new voter may have the longest log. */
    private static void promote(RaftServer.Division division) throws ReflectiveOperationException {
        Methods.SET_ROLE.resolve().invoke(division, RaftPeerRole.FOLLOWER, REASON);
        Methods.CHANGE_TO_FOLLOWER
                .resolve()
                .invoke(
                        division,
                        division.getInfo().getCurrentTerm(), /* force */
                        true, /* allowListener */
                        false,
                        REASON,
                        new AtomicBoolean());
    }
}
