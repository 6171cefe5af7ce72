package flare.metadata;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists and changes the members of the Raft group. On error, the futures fail with a {@code FlareException}. */
public interface RaftPeers {

    /** Asks every member for its status. A member that does not respond is reported as unreachable. */
    CompletionStage<List<RaftPeerView>> list();

    /**
     * Applies a change and completes when it is committed. Fails with CONFLICT if the group would lose its reachable
     * majority, or would have an even number of voters (unless the change allows that).
     */
    CompletionStage<Void> change(RaftChange change);

    /** Returns the total size of the Raft logs of the members that respond promptly. */
    default CompletionStage<Long> logBytes() {
        return CompletableFuture.completedStage(0L);
    }

    /** Makes the members purge their logs up to an index. Does not wait long for slow members. */
    default CompletionStage<Void> purgeLogs(long index) {
        return CompletableFuture.completedStage(null);
    }
}
