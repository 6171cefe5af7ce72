package flare.metadata;

import java.util.List;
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
}
