package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerPaceTest {

    private static final PeerPace.Group GROUP = new PeerPace.Group(List.of("a", "b"), List.of("a"), Set.of("a", "b"));

    private long nanos = Long.MAX_VALUE - 1;
    private final PeerPace pace = new PeerPace(() -> nanos);

    @Test
    void hurriesOnlyAfterAChange() {
        for (int round = 0; round < 40; round++) {
            pace.nextPause();
        }
        nanos += Duration.ofSeconds(30).toNanos();
        pace.observe(Set.of());
        assertThat(pace.nextPause()).isEqualTo(Duration.ofSeconds(1));
        assertThat(pace.awaitsJoiningPeers()).isFalse();

        pace.observe(Set.of("voter a"));
        assertThat(pace.nextPause()).isEqualTo(Duration.ofMillis(50));
        assertThat(pace.awaitsJoiningPeers()).isTrue();
    }

    @Test
    void restsOnlyBetweenTheChecksOfAGroupThatHasLongBeenUnchanged() {
        Set<String> facts = Set.of("voter a");
        pace.observe(facts);
        pace.settle(GROUP);
        assertThat(pace.isSettledOn(facts)).as("soon after a change").isFalse();

        nanos += Duration.ofSeconds(30).toNanos();
        assertThat(pace.isSettledOn(facts)).as("when a check is due").isFalse();
        pace.settle(GROUP);
        assertThat(pace.isSettledOn(facts)).isTrue();
        assertThat(pace.isSettledOn(Set.of("voter b"))).isFalse();
    }

    @Test
    void checksASettledGroupAgainAfterAChangeOrTenSeconds() {
        assertThat(pace.beginCheck(GROUP)).isTrue();
        pace.settle(GROUP);
        assertThat(pace.beginCheck(GROUP)).isFalse();

        assertThat(pace.beginCheck(new PeerPace.Group(GROUP.members(), GROUP.voters(), Set.of("a"))))
                .isTrue();
        assertThat(pace.beginCheck(GROUP))
                .as("after a check that did not settle")
                .isTrue();

        pace.settle(GROUP);
        nanos += Duration.ofSeconds(10).toNanos();
        assertThat(pace.beginCheck(GROUP)).isTrue();
    }

    @Test
    void transfersTheLeadershipOnceInTenMinutes() {
        assertThat(pace.beginTransfer()).isTrue();
        nanos += Duration.ofMinutes(9).toNanos();
        assertThat(pace.beginTransfer()).isFalse();
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(pace.beginTransfer()).isTrue();
    }

    @Test
    void reportsOnlyLastingFailuresAndNotInEveryRound() {
        nanos += Duration.ofMinutes(4).toNanos();
        assertThat(pace.failed()).isFalse();
        pace.succeeded();
        nanos += Duration.ofMinutes(4).toNanos();
        assertThat(pace.failed()).isFalse();
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(pace.failed()).isTrue();
        assertThat(pace.failed()).isFalse();
    }
}
