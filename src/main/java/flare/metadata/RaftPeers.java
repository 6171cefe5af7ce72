package flare.metadata;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** Lists and changes the members of the Raft group. Stages fail with {@link flare.model.FlareException}. */
public interface RaftPeers {

    /** Asks every member for its status. A member that does not respond is reported as unreachable. */
    CompletionStage<List<RaftPeerView>> list();

    /**
     * Applies a change and completes when it is committed. Fails with CONFLICT if the group would have no reachable
     * majority, or an even number of voters that the change does not explicitly allow.
     */
    CompletionStage<Void> change(RaftChange change);
}
