package flare.metadata.ratis;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Ratis's gRPC transport, changed so that a leader can take office while a listener is being promoted.
 *
 * <p>In the joint configuration, that peer is both a voter and a listener. A new leader of Ratis 3.3.0 creates a log
 * appender for each of the two roles, and then fails because their ids are equal. The same happens after every election
 * and restart. Ratis counts only the second appender's progress, so this class replaces the first with a placeholder.
 * All other appenders are {@link CatchUpAppender}s.
 */
public final class PromotionSafeGrpc implements RpcType {

    /** Returns the class name, because Ratis loads a custom RPC type by its name. */
    @Override
    public String name() {
        return PromotionSafeGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {

        /** The peers that have had an appender, for each term as leader. */
        private final Map<LeaderState, Set<RaftPeerId>> followers = new WeakHashMap<>();

        private final LogAppenders appenders;

        Factory(Parameters parameters) {
            super(parameters);
            this.appenders = LogAppenders.of(parameters);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            RaftPeerId id = follower.getId();
            // If the leader is the promoted peer, it gets only a listener's appender, so there is no duplicate.
            boolean isFirstOfTwo =
                    isFirstAppender(leader, id) && hasBothRoles(server.getRaftConf(), id) && !id.equals(server.getId());
            return isFirstOfTwo
                    ? new Placeholder(server, leader, follower)
                    : new CatchUpAppender(server, leader, follower, appenders);
        }

        private synchronized boolean isFirstAppender(LeaderState leader, RaftPeerId id) {
            return followers.computeIfAbsent(leader, _ -> new HashSet<>()).add(id);
        }

        private static boolean hasBothRoles(RaftConfiguration conf, RaftPeerId id) {
            return conf.getPeer(id, RaftPeerRole.FOLLOWER) != null && conf.getPeer(id, RaftPeerRole.LISTENER) != null;
        }
    }

    /** Sends nothing. Its id belongs to no member, so it is part of no majority, and Ratis removes it when the change ends. */
    private static final class Placeholder extends LogAppenderBase {

        Placeholder(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            super(server, leader, follower);
        }

        @Override
        public RaftPeerId getFollowerId() {
            return RaftPeerId.valueOf(getFollower().getId() + " (placeholder)");
        }

        @Override
        public void run() {}

        @Override
        public long getCallId() {
            return 0;
        }

        @Override
        public Comparator<Long> getCallIdComparator() {
            return Comparator.naturalOrder();
        }
    }
}
