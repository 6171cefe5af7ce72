package flare.metadata;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * This process's view of the Raft group.
 *
 * @param peer this process's peer id
 * @param leader the leader's peer id, or empty if no leader is known
 * @param leadingTerm the current term if this process is the leader and ready. Coordinator commands carry this term.
 * @param appliedIndex the last index applied by this process
 * @param committedIndex the last index that this process knows to be committed
 * @param sessionLive true if this process's session is live
 * @param voters the peer ids of the voters, or empty if they are unknown
 */
public record RaftStatus(
        String peer,
        Optional<String> leader,
        long term,
        OptionalLong leadingTerm,
        long appliedIndex,
        long committedIndex,
        boolean sessionLive,
        Set<String> voters) {

    public RaftStatus {
        voters = Set.copyOf(voters);
    }
}
