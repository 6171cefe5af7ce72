package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.PeerIds;
import flare.metadata.files.FoundPeer;
import flare.metadata.peer.SlotState.Phase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderlessTest {

    private static final String ADVICE = "flare metadata recover";
    private static final String FIRST = PeerIds.local("a", 1);
    private static final String SECOND = PeerIds.local("a", 2);
    private static final List<String> VOTERS = List.of("a", FIRST, SECOND);
    private static final SlotState RUNNING = slot("a", Phase.RUNNING, Optional.empty());

    @Test
    void advisesARecoveryIfTheMajorityIsMissingOrDamaged() {
        assertThat(describe(VOTERS, false, RUNNING)).contains(ADVICE, "2 of its 3 voters");
        assertThat(describe(VOTERS, false, RUNNING, slot(FIRST, Phase.IDLE, Optional.of("damaged"))))
                .contains(ADVICE);
    }

    @Test
    void doesNotAdviseARecoveryWhileAMajorityIsOnThePresentDisks() {
        for (Phase phase : Phase.values()) {
            assertThat(describe(VOTERS, false, RUNNING, slot(FIRST, phase, Optional.empty())))
                    .doesNotContain(ADVICE);
        }
    }

    @Test
    void doesNotAdviseARecoveryBeforeAllPresentDisksHaveBeenConsidered() {
        assertThat(describe(VOTERS, true, RUNNING)).doesNotContain(ADVICE);
        SlotState unknownPeer = slot(PeerIds.local("a", 3), Phase.STARTING, Optional.empty());
        assertThat(describe(VOTERS, false, RUNNING, unknownPeer)).doesNotContain(ADVICE);
        Leaderless early = new Leaderless("a", VOTERS, List.of(RUNNING), Optional.empty(), false);
        assertThat(early.describe(List.of(), false).orElseThrow()).doesNotContain(ADVICE);
    }

    @Test
    void pointsToTheOtherServersIfTheyCanCompleteTheMajority() {
        assertThat(describe(List.of("a", FIRST, "b"), false, RUNNING))
                .contains("other servers")
                .doesNotContain(ADVICE);
    }

    private static String describe(List<String> voters, boolean hasSlowDisks, SlotState... slots) {
        return new Leaderless("a", voters, List.of(slots), Optional.empty(), hasSlowDisks)
                .describe(List.of(), true)
                .orElseThrow();
    }

    private static SlotState slot(String id, Phase phase, Optional<String> damage) {
        FoundPeer found = new FoundPeer(Path.of(id), Optional.of(id), Optional.empty(), Map.of(), false, damage);
        Optional<String> active = Optional.of(id).filter(peer -> phase == Phase.STARTING || phase == Phase.RUNNING);
        return new SlotState(
                Path.of(id), Optional.empty(), phase, Optional.of(found), active, false, false, 0, true, 1);
    }
}
