package flare.metadata.ratis;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Lets a follower grant pre-votes to several candidates. Ratis 3.3.0 counts a granted pre-vote as a message from the
 * leader, and then rejects other candidates because that leader seems to be alive. A candidate whose log is too short to
 * win can thus repeatedly block the only one that can win.
 *
 * <p>A pre-vote only permits an election. Ratis alone decides on the votes in that election. A heartbeat that
 * arrives during a grant can be missed, which at worst causes a needless election.
 */
public final class PreVotes {

    private final Supplier<Optional<RaftServer.Division>> division;
    private volatile OptionalLong lastGrantNanos = OptionalLong.empty();

    public PreVotes(Supplier<Optional<RaftServer.Division>> division) {
        this.division = division;
    }

    /** Returns the reply of Ratis, or a grant if an earlier pre-vote was the only reason for a rejection. */
    RequestVoteReplyProto correct(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (reply.getServerReply().getSuccess()) {
            lastGrantNanos = OptionalLong.of(System.nanoTime());
            return reply;
        }
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        TermIndex candidateLast = TermIndex.valueOf(request.getCandidateLastEntry());
        boolean grants = candidateLast.compareTo(TermIndex.valueOf(reply.getLastEntry())) >= 0
                && division.get()
                        .filter(peer -> isVoter(candidate, peer) && isLeaderSilentSinceGrant(peer))
                        .isPresent();
        return grants
                ? reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(true))
                        .build()
                : reply;
    }

    private static boolean isVoter(RaftPeerId candidate, RaftServer.Division peer) {
        return peer.getRaftConf().getCurrentPeers().stream()
                .anyMatch(voter -> voter.getId().equals(candidate));
    }

    private boolean isLeaderSilentSinceGrant(RaftServer.Division peer) {
        OptionalLong granted = lastGrantNanos;
        if (granted.isEmpty()) {
            return false;
        }
        // Read the clock before Ratis does, so that only a later message can make its elapsed time the shorter one.
        long sinceGrantMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - granted.getAsLong());
        RoleInfoProto role = peer.getInfo().getRoleInfoProto();
        return role.getRole() == RaftPeerRole.FOLLOWER
                && role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs() >= sinceGrantMillis;
    }
}
