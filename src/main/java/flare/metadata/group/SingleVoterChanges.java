package flare.metadata.group;

import flare.metadata.RaftPeerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Splits a membership change into steps that add or remove one voter each, so that the majorities of consecutive
 * configurations always overlap. Joint consensus does not ensure that in Ratis 3.3.0, because a new leader drops the old
 * half of a joint configuration even if it is uncommitted.
 */
final class SingleVoterChanges {

    private SingleVoterChanges() {}

    /**
     * Returns the voters after each step. There is one step even if the voters stay the same.
     *
     * @param executor the id of the peer that applies the steps
     */
    static List<List<String>> toward(List<String> goal, List<RaftPeerView> members, String executor) {
        List<String> voters = new ArrayList<>(MembershipPlan.ids(members, true));
        List<List<String>> steps = new ArrayList<>();
        for (String id : goal) {
            if (!voters.contains(id)) {
                voters.add(id);
                steps.add(List.copyOf(voters));
            }
        }
        // Healthy voters leave last, so that each step has a working majority. Among them, the executor leaves
        // last, because it stops once it is removed.
        List<RaftPeerView> leaving = members.stream()
                .filter(peer -> peer.voter() && !goal.contains(peer.id()))
                .sorted(Comparator.comparing(MembershipPlan::keepsUp)
                        .thenComparing(RaftPeerView::isReachable)
                        .thenComparing(peer -> peer.id().equals(executor)))
                .toList();
        for (RaftPeerView peer : leaving) {
            voters.remove(peer.id());
            steps.add(List.copyOf(voters));
        }
        return steps.isEmpty() ? List.of(goal) : steps;
    }

    static boolean isSingleChange(List<?> before, List<?> after) {
        return Math.abs(before.size() - after.size()) <= 1 && (before.containsAll(after) || after.containsAll(before));
    }
}
