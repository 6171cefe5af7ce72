package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.raft.PeerCondition;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerChoiceTest {

    @Test
    void prefersTheLeaderOfTheHighestTerm() {
        assertThat(PeerChoice.of(
                        Map.of("old", leader(1), "new", leader(2), "other", follower(2, 10)), "old", peer -> false))
                .contains("new");
    }

    @Test
    void prefersAFollowerOnAFastDisk() {
        assertThat(PeerChoice.of(Map.of("a", follower(1, 10), "b", follower(1, 10)), "a", "b"::equals))
                .contains("b");
    }

    @Test
    void leavesALeaderOnceAFollowerKnowsANewerOne() {
        assertThat(PeerChoice.of(Map.of("old", leader(1), "other", follower(2, 10)), "old", peer -> false))
                .contains("other");
    }

    @Test
    void keepsAFollowerThatIsSlightlyBehind() {
        assertThat(PeerChoice.of(Map.of("a", follower(1, 10), "b", follower(1, 11)), "a", peer -> false))
                .contains("a");
    }

    @Test
    void leavesAFollowerThatIsStalledOrFarBehind() {
        PeerCondition ahead = follower(1, PeerChoice.MAX_LAG + 11);
        assertThat(PeerChoice.of(Map.of("a", follower(1, 10), "b", ahead), "a", peer -> false))
                .contains("b");
        PeerCondition stalled = new PeerCondition(false, true, true, 1, 10);
        assertThat(PeerChoice.of(Map.of("a", stalled, "b", follower(1, 10)), "a", peer -> false))
                .contains("b");
    }

    private static PeerCondition leader(long term) {
        return new PeerCondition(true, true, false, term, 10);
    }

    private static PeerCondition follower(long term, long applied) {
        return new PeerCondition(false, true, false, term, applied);
    }
}
