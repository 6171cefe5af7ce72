package flare.metadata.raft;

import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether a follower is catching up with this leader. A snapshot taken during that time would purge log entries
 * that the follower still needs. The follower would have to start over, and under load it might never finish.
 */
final class CatchUp {

    /** A follower that is silent for this long is considered down. It gets a snapshot when it returns. */
    private static final Duration DOWN_AFTER = Duration.ofSeconds(30);

    private CatchUp() {}

    static boolean isInProgress(DivisionInfo own, long snapshotIndex) {
        if (!own.isLeader()) {
            return false;
        }
        // Both arrays are in the order of the leader's log appenders.
        long[] silentMillis = own.getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs)
                .toArray();
        // Null if this peer has just lost leadership.
        long @Nullable [] next = own.getFollowerNextIndices();
        return next != null && isInProgress(next, silentMillis, snapshotIndex, own.getLastAppliedIndex());
    }

    /** A follower is catching up if it lacks more than half of the entries since the last snapshot. */
    static boolean isInProgress(long[] next, long[] silentMillis, long snapshotIndex, long appliedIndex) {
        long half = snapshotIndex + (appliedIndex - snapshotIndex) / 2;
        for (int i = 0; i < Math.min(next.length, silentMillis.length); i++) {
            if (next[i] <= half && silentMillis[i] < DOWN_AFTER.toMillis()) {
                return true;
            }
        }
        return false;
    }
}
