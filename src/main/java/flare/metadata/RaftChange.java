package flare.metadata;

import flare.model.Fault;
import flare.model.FlareException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * An operator's change to the Raft group. A peer that joined later has a random suffix in its id, which may be omitted
 * here.
 */
public sealed interface RaftChange {

    /**
     * Promotes listeners to voters.
     *
     * @param replaced an existing voter to remove when the first of {@code peers} is promoted
     * @param even true to allow an even number of voters
     */
    record Add(List<String> peers, Optional<String> replaced, boolean even) implements RaftChange {
        public Add {
            peers = requireDistinct(peers);
        }
    }

    /** Removes voters or listeners from the group. Their ids cannot be used again. */
    record Remove(List<String> peers, boolean even) implements RaftChange {
        public Remove {
            peers = requireDistinct(peers);
        }
    }

    /** Transfers leadership to the given voter, by default to the one with the most up-to-date log. */
    record Transfer(Optional<String> to) implements RaftChange {}

    private static List<String> requireDistinct(List<String> peers) {
        if (peers.isEmpty() || new HashSet<>(peers).size() < peers.size()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Specify at least one peer, and each peer only once");
        }
        return List.copyOf(peers);
    }
}
