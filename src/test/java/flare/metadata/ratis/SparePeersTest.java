package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.PeerIds;
import flare.metadata.ratis.SparePeers.Candidate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SparePeersTest {

    private static final String LEADER = "a";
    private static final String A2 = PeerIds.local("a", 2);
    private static final String B2 = PeerIds.local("b", 2);
    private static final String C2 = PeerIds.local("c", 2);

    @Test
    void theSecondPeerOfEachOfThreeMachinesIsSpare() {
        assertThat(ofFiveVoters(voter(A2, 5), reader("b", 10), voter(B2, 8), reader("c", 12), listener(C2, 1)))
                .containsExactlyInAnyOrder(A2, B2, C2);
    }

    @Test
    void theOnlyPeerOfAProcessIsNeverSpare() {
        assertThat(ofFiveVoters(voter("b", 1), voter("c", 1), voter("d", 50), voter("e", 50), listener("f", 50)))
                .isEmpty();
    }

    @Test
    void theTwoSlowestVotersOfASingleServerAreSpare() {
        List<String> ids = List.of(A2, PeerIds.local("a", 3), PeerIds.local("a", 4), PeerIds.local("a", 5));
        assertThat(ofFiveVoters(voter(ids.get(0), 9), voter(ids.get(1), 1), voter(ids.get(2), 8), voter(ids.get(3), 2)))
                .containsExactlyInAnyOrder(ids.get(0), ids.get(2));
    }

    @Test
    void aListenerThatServesReadsDoesNotCountTowardTheMajority() {
        Candidate servingListener = new Candidate(C2, false, true, 1);
        assertThat(ofFiveVoters(voter(A2, 5), reader("b", 10), voter(B2, 8), voter("c", 12), servingListener))
                .containsExactlyInAnyOrder(B2, "c");
    }

    @Test
    void aSpareVoterReplacesOneThatIsSlowOrDown() {
        assertThat(ofFiveVoters(voter(A2, 5), reader("b", 10), voter(B2, 8), reader("c", 16)))
                .containsExactly(B2);
    }

    private static Set<String> ofFiveVoters(Candidate... followers) {
        return SparePeers.choose(LEADER, 5, List.of(followers));
    }

    private static Candidate voter(String id, long nanos) {
        return new Candidate(id, true, false, nanos);
    }

    private static Candidate reader(String id, long nanos) {
        return new Candidate(id, true, true, nanos);
    }

    private static Candidate listener(String id, long nanos) {
        return new Candidate(id, false, false, nanos);
    }
}
