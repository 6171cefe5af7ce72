package flare.metadata.group;

import flare.metadata.RaftPeerView;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses one process's next membership change toward the {@link VoterPlan}. Does no I/O.
 *
 * <p>A process removes only its own members, because only it knows that they are dead or retiring. It may promote the
 * listeners of other processes, so that it can move a vote to another machine by itself. A voter is never demoted,
 * because Ratis closes a demoted voter at the next election. It is removed instead, and its process starts a listener.
 */
final class VoterStep {

    /** The members after a change. */
    record Change(List<String> voters, List<String> listeners) {}

    private final List<RaftPeerView> members;
    private final String process;
    private final Set<String> running;
    private final Set<String> retiring;
    private final List<RaftPeerView> voters;
    private final Set<String> manual;
    private final List<RaftPeerView> planned;

    VoterStep(List<RaftPeerView> members, String process, Set<String> running, Set<String> retiring) {
        this.members = members;
        this.process = process;
        this.running = running;
        this.retiring = retiring;
        this.voters = filter(members, RaftPeerView::voter);
        this.manual = new HashSet<>(VoterPlan.manual(members));
        // A process may have joined with a single peer that has the process's plain id.
        filter(members, peer -> isOwn(peer) && !peer.voter()).forEach(peer -> manual.remove(peer.id()));
        this.planned = VoterPlan.voters(filter(members, this::isUsable), manual);
    }

    /** Returns the next change, or empty if none is needed or none is safe now. */
    Optional<Change> next() {
        return removeUnused().or(this::exchange).or(this::promote).or(this::removeSurplus);
    }

    /** Returns true if all peers of the process are up-to-date members and nothing is left to change. */
    boolean isSettled() {
        return next().isEmpty()
                && !isOwnPeerPending()
                && filter(members, this::isRetiring).isEmpty();
    }

    /** Returns the voters that should remain, and are therefore suitable as leader. */
    List<String> planned() {
        return ids(planned);
    }

    /** Removes dead members and retiring listeners. This never reduces the number of failures tolerated. */
    private Optional<Change> removeUnused() {
        List<RaftPeerView> unused = filter(members, peer -> isDead(peer) || (isRetiring(peer) && !peer.voter()));
        return unused.isEmpty() ? Optional.empty() : change(unused, List.of());
    }

    private Optional<Change> exchange() {
        // A small group grows first, because no other voter may be left to take over as leader.
        if (voters.size() < 3) {
            return Optional.empty();
        }
        return surplus().stream()
                .flatMap(old -> missing().stream().flatMap(next -> spreadChange(List.of(old), List.of(next)).stream()))
                .findFirst();
    }

    private Optional<Change> promote() {
        int count = voters.size() < 3 ? 1 : planned.size() - voters.size();
        List<RaftPeerView> promoted =
                missing().stream().limit(Math.max(0, count)).toList();
        return promoted.isEmpty() ? Optional.empty() : spreadChange(List.of(), promoted);
    }

    /** Removes working voters. Waits while a voter is down or a new peer may soon make the plan larger. */
    private Optional<Change> removeSurplus() {
        boolean waits = !missing().isEmpty()
                || isOwnPeerPending()
                || !planned.stream().allMatch(MembershipPlan::keepsUp)
                || members.stream().anyMatch(this::isCatchingUp);
        boolean weakens = (voters.size() >= 3 && planned.size() < 3)
                || (VoterPlan.survivesMachineLoss(voters) && !VoterPlan.survivesMachineLoss(planned));
        // An interrupted exchange can leave half of the votes on one machine.
        boolean isUrgent = missing().isEmpty()
                && (planned.size() == VoterPlan.MAX_VOTERS || surplus().stream().allMatch(this::isRetiring))
                && !VoterPlan.survivesMachineLoss(voters)
                && VoterPlan.survivesMachineLoss(planned);
        return surplus().isEmpty() || (waits && !isUrgent) || weakens ? Optional.empty() : change(surplus(), List.of());
    }

    private Optional<Change> spreadChange(List<RaftPeerView> removed, List<RaftPeerView> promoted) {
        return VoterPlan.survivesMachineLoss(voters) && !VoterPlan.survivesMachineLoss(votersAfter(removed, promoted))
                ? Optional.empty()
                : change(removed, promoted);
    }

    private Optional<Change> change(List<RaftPeerView> removed, List<RaftPeerView> promoted) {
        List<RaftPeerView> after = votersAfter(removed, promoted);
        if (2 * filter(after, MembershipPlan::keepsUp).size() <= after.size()) {
            return Optional.empty();
        }
        List<RaftPeerView> listeners = filter(members, peer -> !after.contains(peer) && !removed.contains(peer));
        return Optional.of(new Change(ids(after), ids(listeners)));
    }

    private List<RaftPeerView> votersAfter(List<RaftPeerView> removed, List<RaftPeerView> promoted) {
        return Stream.concat(voters.stream().filter(peer -> !removed.contains(peer)), promoted.stream())
                .toList();
    }

    private List<RaftPeerView> surplus() {
        return filter(voters, peer -> isOwn(peer) && !planned.contains(peer));
    }

    private List<RaftPeerView> missing() {
        return filter(planned, peer -> !peer.voter());
    }

    private boolean isUsable(RaftPeerView peer) {
        return !isDead(peer) && !isRetiring(peer) && (peer.voter() || MembershipPlan.keepsUp(peer));
    }

    private boolean isCatchingUp(RaftPeerView peer) {
        return !manual.contains(peer.id()) && peer.isReachable() && !MembershipPlan.keepsUp(peer);
    }

    private boolean isOwnPeerPending() {
        List<String> upToDate = ids(filter(members, MembershipPlan::keepsUp));
        return running.stream().anyMatch(id -> !retiring.contains(id) && !upToDate.contains(id));
    }

    private boolean isOwn(RaftPeerView peer) {
        return peer.process().equals(process);
    }

    private boolean isRetiring(RaftPeerView peer) {
        return isOwn(peer) && retiring.contains(peer.id());
    }

    private boolean isDead(RaftPeerView peer) {
        return isOwn(peer) && !running.contains(peer.id()) && !retiring.contains(peer.id());
    }

    private static List<RaftPeerView> filter(List<RaftPeerView> peers, Predicate<RaftPeerView> test) {
        return peers.stream().filter(test).toList();
    }

    private static List<String> ids(List<RaftPeerView> peers) {
        return peers.stream().map(RaftPeerView::id).toList();
    }
}
