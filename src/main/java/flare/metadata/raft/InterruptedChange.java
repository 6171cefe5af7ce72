package flare.metadata.raft;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a peer vote after a crash in the middle of a membership change. If the peer is a voter in only the old or only
 * the new configuration, Ratis 3.3.0 keeps it from voting until a leader contacts it. With two voters, no leader can be
 * elected without that vote.
 */
final class InterruptedChange {

    private InterruptedChange() {}

    /** Starts the peer as a follower if Ratis has left it waiting. Ratis has no public method for that. */
    static void resumeVoting(RaftServer.Division division) throws IOException {
        // Ratis holds this lock when a leader's request starts the follower.
        synchronized (division) {
            RaftConfiguration conf = division.getRaftConf();
            boolean isVoter = Stream.concat(conf.getCurrentPeers().stream(), conf.getPreviousPeers().stream())
                    .anyMatch(peer -> peer.getId().equals(division.getId()));
            if (isVoter && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
                try {
                    Method start = division.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class);
                    start.setAccessible(true);
                    start.invoke(division, RaftPeerRole.FOLLOWER);
                } catch (ReflectiveOperationException e) {
                    throw new IOException(
                            "Cannot start Raft peer " + division.getId() + " as a follower in " + conf, e);
                }
            }
        }
    }
}
