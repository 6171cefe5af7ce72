package flare.metadata.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.RaftChange.Add;
import flare.metadata.RaftChange.Remove;
import flare.metadata.RaftChange.Transfer;
import flare.metadata.RaftPeerView;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MembershipPlanTest {

    private final List<RaftPeerView> members = new ArrayList<>();

    @Test
    void growsFromOneToThreeOneAtATime() {
        voters("a");
        listener("b-00000001", 5);
        listener("c-00000002", 0);

        MembershipPlan plan = MembershipPlan.of(add("b", "c"), members);

        assertThat(plan.steps()).containsExactly(List.of("a", "b-00000001"), List.of("a", "b-00000001", "c-00000002"));
        assertThat(plan.listeners()).isEmpty();
    }

    @Test
    void rejectsASecondVoterWithoutTheEvenFlag() {
        voters("a");
        listener("b", 0);

        refused(() -> MembershipPlan.of(add("b"), members), "would leave 2 voters");
        assertThat(MembershipPlan.of(new Add(List.of("b"), Optional.empty(), true), members)
                        .steps())
                .containsExactly(List.of("a", "b"));
    }

    @Test
    void replacesAnUnreachableVoterInOneStep() {
        voters("a", "b");
        silent("c", true);
        listener("d", 3);

        MembershipPlan plan = MembershipPlan.of(new Add(List.of("d"), Optional.of("c"), false), members);

        assertThat(plan.steps()).containsExactly(List.of("a", "b", "c", "d"), List.of("a", "b", "d"));
    }

    @Test
    void replacesADeadVoterWhileAnotherLags() {
        voters("a");
        member("b", "follower", true, MembershipPlan.MAX_LAG + 1);
        silent("c", true);
        listener("d", 0);

        assertThat(MembershipPlan.of(new Add(List.of("d"), Optional.of("c"), false), members)
                        .goal())
                .containsExactly("a", "b", "d");
    }

    @Test
    void explainsHowToContinueAnInterruptedReplacement() {
        assertThat(MembershipPlan.describeProgress(List.of("a"), List.of("a", "x"), List.of("x", "y", "z")))
                .contains("'flare raft add y z --replace a'");
    }

    @Test
    void addsBeforeRemovingInASmallGroup() {
        voters("a");
        listener("b-0a1b2c3d", 0);
        assertThat(MembershipPlan.of(new Add(List.of("b"), Optional.of("a"), false), members)
                        .steps())
                .containsExactly(List.of("a", "b-0a1b2c3d"), List.of("b-0a1b2c3d"));
    }

    @Test
    void promotesOnlyListenersThatRespondAndHaveCaughtUp() {
        voters("a", "b", "c");
        silent("d", false);
        listener("e", MembershipPlan.MAX_LAG + 1);

        refused(() -> MembershipPlan.of(add("d"), members), "d does not respond");
        refused(() -> MembershipPlan.of(add("e"), members), "e is 10001 entries behind");
        refused(() -> MembershipPlan.of(add("a"), members), "a is already a voter");
        refused(() -> MembershipPlan.of(add("f"), members), "Unknown peer f; the members are a, b, c, d, e.");
        refused(
                () -> MembershipPlan.of(new Add(List.of("e"), Optional.of("d"), false), members),
                "e is 10001 entries behind");
    }

    @Test
    void neverRemovesAVoterThatTheMajorityNeeds() {
        voters("a", "b", "c");
        silent("d", true);
        silent("e", true);

        refused(() -> MembershipPlan.of(remove("a"), members, "a"), "would leave 4 voters");
        refused(() -> MembershipPlan.of(remove("a", "b"), members, "a"), "3 voters need a majority of 2");
        refused(() -> MembershipPlan.of(remove("a", "b", "c", "d", "e"), members, "a"), "Cannot remove all voters");
        assertThat(MembershipPlan.of(remove("d", "e"), members, "a").steps())
                .containsExactly(List.of("a", "b", "c", "e"), List.of("a", "b", "c"));
    }

    @Test
    void startsNoChangeThatTheCurrentVotersCannotCommit() {
        voters("a", "b");
        List.of("c", "d", "e").forEach(id -> silent(id, true));
        listener("f", 0);

        String reason = "needs a majority of the 5 voters, but there is no response from c, d, e";
        refused(() -> MembershipPlan.of(remove("c", "d"), members, "a"), reason);
        refused(() -> MembershipPlan.of(remove("f"), members, "a"), reason);
        refused(() -> MembershipPlan.of(new Add(List.of("f"), Optional.of("c"), false), members), reason);
    }

    @Test
    void splitsARemovalAndRemovesFailedVotersFirst() {
        voters("a");
        silent("b", true);
        member("c", "follower", true, MembershipPlan.MAX_LAG + 1);
        voters("d", "e");

        assertThat(MembershipPlan.of(remove("b", "c", "d", "e"), members, "a").steps())
                .containsExactly(List.of("a", "c", "d", "e"), List.of("a", "d", "e"), List.of("a", "e"), List.of("a"));
    }

    @Test
    void removesTheExecutingPeerInTheLastStep() {
        voters("a", "b", "c");

        assertThat(MembershipPlan.of(remove("b", "c"), members, "c").steps())
                .containsExactly(List.of("a", "c"), List.of("a"));
    }

    @Test
    void aLaggingVoterDoesNotCountTowardTheMajority() {
        voters("a");
        member("b", "follower", true, MembershipPlan.MAX_LAG + 1);
        voters("c", "d");
        silent("e", true);
        listener("f", 0);

        refused(
                () -> MembershipPlan.of(remove("c", "d"), members, "a"),
                "3 voters need a majority of 2. A voter counts only if it responds and is at most 10000 entries behind,"
                        + " and the number of such voters would be 1. b at host:1 is 10001 entries behind,"
                        + " e at host:1 does not respond");
        refused(() -> MembershipPlan.of(new Remove(List.of("d"), true), members, "a"), "4 voters need a majority of 3");
        assertThat(MembershipPlan.of(new Remove(List.of("b"), true), members, "a")
                        .steps())
                .containsExactly(List.of("a", "c", "d", "e"));
        assertThat(MembershipPlan.of(new Add(List.of("f"), Optional.of("b"), false), members)
                        .steps())
                .containsExactly(List.of("a", "b", "c", "d", "e", "f"), List.of("a", "c", "d", "e", "f"));
    }

    @Test
    void theRestOfAnInterruptedRemovalStillRejectsAnEvenNumberOfVoters() {
        voters("a", "b", "c", "d", "e");
        MembershipPlan plan = MembershipPlan.of(remove("d", "e"), members, "a");
        List<RaftPeerView> before = List.copyOf(members);
        assertThat(plan.remainder(false, before, members)).contains(remove("d", "e"));

        // Another operator removes c after the first step.
        members.removeIf(peer -> List.of("c", "d").contains(peer.id()));
        Remove rest = (Remove) plan.remainder(false, before, members).orElseThrow();
        assertThat(rest.peers()).containsExactly("e");
        refused(() -> MembershipPlan.of(rest, members, "a"), "would leave 2 voters");
    }

    @Test
    void neverAdvisesUndoingAConcurrentChange() {
        List<String> before = List.of("a", "b", "c", "d", "e");
        List<String> goal = List.of("a", "b", "c");

        assertThat(MembershipPlan.describeProgress(before, List.of("a", "b", "c", "e", "promoted"), goal))
                .isEqualTo("The voters are now: a, b, c, e, promoted. Another change has also affected them");
    }

    @Test
    void explainsHowToContinueAPartialChange() {
        assertThat(MembershipPlan.describeProgress(List.of("a"), List.of("a", "b"), List.of("a", "b", "c")))
                .isEqualTo(
                        "The voters are now: a, b. To continue, run 'flare raft add c'; to undo, run 'flare raft remove b'."
                                + " Until then, the number of voters is even, so one voter adds no fault tolerance");
        assertThat(MembershipPlan.describeProgress(
                        List.of("a", "b", "c"), List.of("a", "b", "d"), List.of("a", "b", "d", "e")))
                .isEqualTo("The voters are now: a, b, d. To continue, run 'flare raft add e --even'");
        assertThat(MembershipPlan.describeProgress(List.of("a"), List.of("a", "b"), List.of("b")))
                .isEqualTo("The voters are now: a, b. To continue, run 'flare raft remove a'");
        assertThat(MembershipPlan.describeProgress(List.of("a"), List.of("a"), List.of("a", "b", "c")))
                .isEqualTo("The voters are now: a");
        assertThat(MembershipPlan.describeProgress(List.of("a", "b"), List.of("b", "x"), List.of("a", "b", "c")))
                .isEqualTo("The voters are now: b, x. Another change has also affected them");
        assertThat(MembershipPlan.describeProgress(List.of("a"), List.of("a", "b", "c"), List.of("a", "c", "b")))
                .isEqualTo("The voters are now: a, b, c, as requested");
    }

    @Test
    void removesAListenerWhateverTheNumberOfVoters() {
        voters("a", "b");
        silent("c-12345678", false);

        MembershipPlan plan = MembershipPlan.of(remove("c"), members, "a");

        assertThat(plan.steps()).containsExactly(List.of("a", "b"));
        assertThat(plan.listeners()).isEmpty();
    }

    @Test
    void requiresTheFullIdIfTheShortIdIsAmbiguous() {
        voters("a", "b", "c");
        listener("d-00000001", 0);
        silent("d-00000002", false);

        refused(() -> MembershipPlan.of(remove("d"), members, "a"), "d is ambiguous");
        assertThat(MembershipPlan.of(remove("d-00000002"), members, "a").listeners())
                .containsExactly("d-00000001");
    }

    @Test
    void transfersLeadershipToAReachableVoter() {
        voters("a", "b");
        silent("c", true);
        listener("d", 0);

        assertThat(MembershipPlan.successor(new Transfer(Optional.empty()), members, List.of("a", "b", "c"))
                        .id())
                .isEqualTo("b");
        refused(
                () -> MembershipPlan.successor(new Transfer(Optional.of("c")), members, List.of()),
                "c does not respond");
        refused(() -> MembershipPlan.successor(new Transfer(Optional.of("d")), members, List.of()), "d is not a voter");
        refused(
                () -> MembershipPlan.successor(new Transfer(Optional.empty()), members, List.of("c")),
                "No other voter is reachable");
    }

    @Test
    void rejectsAChangeWithoutPeersOrWithDuplicates() {
        refused(() -> remove(), "at least one peer");
        refused(() -> add("a", "a"), "each peer only once");
    }

    @Test
    void rejectsManualChangesOfLocalPeers() {
        voters("a", "a~00000001", "x");
        listener("a~00000002", 0);
        listener("y", 0);

        refused(() -> MembershipPlan.of(add("a~00000002", "y"), members), "assigns their votes by itself");
        refused(() -> MembershipPlan.of(new Add(List.of("y"), Optional.of("a"), false), members), "by hand");
        refused(() -> MembershipPlan.of(remove("a~00000002"), members, "a"), "by hand");
        refused(() -> MembershipPlan.of(remove("a"), members, "a"), "make sure that the process is stopped");
        refused(() -> MembershipPlan.of(remove("a"), members, "a"), "is still running");
    }

    @Test
    void removesAllPeersOfAProcessThatIsGone() {
        voters("a", "a~00000001", "b~00000002", "b~00000003");
        silent("c-0000000c", true);
        silent("c-0000000c~00000004", false);

        refused(() -> MembershipPlan.of(remove("c-0000000c~00000004"), members, "a"), "'flare raft remove c-0000000c'");
        MembershipPlan plan = MembershipPlan.of(remove("c"), members, "a");
        assertThat(plan.goal()).containsExactly("a", "a~00000001", "b~00000002", "b~00000003");
        assertThat(plan.listeners()).isEmpty();
    }

    private static void refused(org.assertj.core.api.ThrowableAssert.ThrowingCallable call, String sentence) {
        assertThatThrownBy(call).isInstanceOf(FlareException.class).hasMessageContaining(sentence);
    }

    private static Add add(String... peers) {
        return new Add(List.of(peers), Optional.empty(), false);
    }

    private static Remove remove(String... peers) {
        return new Remove(List.of(peers), false);
    }

    /** Adds voters, of which the first is the leader. */
    private void voters(String... ids) {
        for (String id : ids) {
            member(id, members.isEmpty() ? "leader" : "follower", true, 0);
        }
    }

    private void listener(String id, long lag) {
        member(id, "listener", false, lag);
    }

    private void silent(String id, boolean voter) {
        members.add(new RaftPeerView(id, "host:1", "unreachable", voter, -1, -1, -1, -1));
    }

    private void member(String id, String role, boolean voter, long lag) {
        members.add(new RaftPeerView(id, "host:1", role, voter, 1, 100, 100 - lag, lag));
    }
}
