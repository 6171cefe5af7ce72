package flare.metadata.ratis;

import flare.metadata.PeerIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the followers that may receive entries late, in large batches (decision 0059). The others make up a majority
 * with the leader, and include every follower that serves reads and one follower in every other process.
 */
final class SparePeers {

    record Candidate(String id, boolean votes, boolean servesReads, long appendNanos) {}

    private SparePeers() {}

    /** @param voters the number of voters, including the leader and any that it does not replicate to */
    static Set<String> choose(String leader, int voters, List<Candidate> followers) {
        Set<String> processes = new HashSet<>(Set.of(PeerIds.processOf(leader)));
        List<Candidate> spare = new ArrayList<>();
        for (Candidate follower : byPreference(followers)) {
            boolean isFirstOfProcess = processes.add(PeerIds.processOf(follower.id));
            if (!isFirstOfProcess && !follower.servesReads) {
                spare.add(follower);
            }
        }
        // Prefer voters that get every entry anyway, unless they are slower than a spare voter plus its timeout.
        List<Candidate> majority = followers.stream()
                .filter(Candidate::votes)
                .sorted(Comparator.comparingLong(
                        voter -> voter.appendNanos * (spare.contains(voter) ? AppendPace.TIMEOUT_FACTOR + 1 : 1)))
                .limit(voters / 2)
                .toList();
        spare.removeAll(majority);
        return spare.stream().map(Candidate::id).collect(Collectors.toUnmodifiableSet());
    }

    private static List<Candidate> byPreference(List<Candidate> followers) {
        return followers.stream()
                .sorted(Comparator.comparing((Candidate follower) -> !follower.servesReads)
                        .thenComparing(follower -> !follower.votes)
                        .thenComparingLong(Candidate::appendNanos))
                .toList();
    }
}
