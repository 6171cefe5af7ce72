package flare.metadata.group;

import flare.metadata.PeerIds;
import flare.metadata.RaftPeerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which members of a Raft group with local peers should vote. Does no I/O. */
public final class VoterPlan {

    static final int MAX_VOTERS = 5;

    private static final List<Integer> SIZES = List.of(MAX_VOTERS, 3);

    private VoterPlan() {}

    /** Returns the maximum number of peers that one process runs, so that all processes together run at least five. */
    public static int peerLimit(int processes) {
        return switch (processes) {
            case 0, 1 -> 5;
            case 2 -> 3;
            case 3, 4 -> 2;
            default -> 1;
        };
    }

    /** Returns the number of voters that a group reaches at least, given the number of disks of each machine. */
    public static int expectedVoters(List<Integer> disks) {
        for (int size : SIZES) {
            int limit = Math.min(peerLimit(disks.size()), voteLimit(size, disks.size()));
            if (disks.stream().mapToInt(count -> Math.min(count, limit)).sum() >= size) {
                return size;
            }
        }
        return 1;
    }

    /**
     * Returns the members that should vote: five if possible, else three, else one. Two remaining voters both keep
     * their votes, so that every acknowledged write stays on two disks. With three or more machines, the loss of one
     * machine leaves a majority. Current voters are preferred.
     *
     * @param usable the members that may vote
     * @param manual the ids of the members that were set up by hand, whose votes never change
     */
    static List<RaftPeerView> voters(List<RaftPeerView> usable, Set<String> manual) {
        List<RaftPeerView> eligible = usable.stream()
                .filter(peer -> peer.voter() || !manual.contains(peer.id()))
                .toList();
        for (int size : SIZES) {
            List<RaftPeerView> chosen = choose(size, eligible, manual);
            if (chosen.size() >= size) {
                return chosen;
            }
        }
        List<RaftPeerView> current =
                eligible.stream().filter(RaftPeerView::voter).toList();
        return current.isEmpty() ? choose(1, eligible, manual) : current;
    }

    /** Returns true if no reachable member is still to become a voter, or to learn of its promotion. */
    public static boolean isReached(List<RaftPeerView> members) {
        List<RaftPeerView> usable = members.stream()
                .filter(peer -> peer.voter() || peer.isReachable())
                .toList();
        return voters(usable, manual(members)).stream()
                .allMatch(peer -> peer.voter() && !peer.role().equals("listener"));
    }

    /** Returns the ids of the members whose process has no local peers. */
    static Set<String> manual(List<RaftPeerView> members) {
        Set<String> automatic = members.stream()
                .map(RaftPeerView::id)
                .filter(PeerIds::isLocal)
                .map(PeerIds::processOf)
                .collect(Collectors.toSet());
        return members.stream()
                .map(RaftPeerView::id)
                .filter(id -> !automatic.contains(PeerIds.processOf(id)))
                .collect(Collectors.toSet());
    }

    /** Returns true if a majority of these voters remains after the loss of any one machine. */
    static boolean survivesMachineLoss(List<RaftPeerView> voters) {
        return voters.stream().allMatch(peer -> 2 * countOnMachine(voters, peer) < voters.size());
    }

    private static List<RaftPeerView> choose(int size, List<RaftPeerView> eligible, Set<String> manual) {
        long machines = eligible.stream().map(RaftPeerView::host).distinct().count();
        int perMachine = voteLimit(size, machines);
        List<RaftPeerView> chosen = new ArrayList<>(
                eligible.stream().filter(peer -> manual.contains(peer.id())).toList());
        while (chosen.size() < size) {
            Optional<RaftPeerView> next = eligible.stream()
                    .filter(peer -> !chosen.contains(peer) && countOnMachine(chosen, peer) < perMachine)
                    .min(Comparator.comparing((RaftPeerView peer) -> !peer.voter())
                            .thenComparingLong(peer -> countOnMachine(chosen, peer))
                            .thenComparing(RaftPeerView::id));
            if (next.isEmpty()) {
                break;
            }
            chosen.add(next.get());
        }
        return chosen;
    }

    /** Returns the maximum number of votes on one machine. */
    private static int voteLimit(int size, long machines) {
        return machines >= 3 ? size / 2 : size;
    }

    private static long countOnMachine(List<RaftPeerView> peers, RaftPeerView of) {
        return peers.stream().filter(peer -> peer.host().equals(of.host())).count();
    }
}
