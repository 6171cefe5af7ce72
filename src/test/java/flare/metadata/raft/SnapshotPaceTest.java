package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SnapshotPaceTest {

    private long nowNanos;
    private final SnapshotPace pace = new SnapshotPace(10, 1000, () -> nowNanos);

    @Test
    void isDueAfterTheConfiguredEntriesOrBytes() {
        for (int i = 0; i < 9; i++) {
            assertThat(pace.isDueAfter(1)).isFalse();
        }
        assertThat(pace.isDueAfter(1)).isTrue();
        pace.begun();
        pace.taken();
        assertThat(pace.isDueAfter(999)).isFalse();
        assertThat(pace.isDueAfter(1)).isTrue();
    }

    @Test
    void countsEntriesAppliedDuringASnapshotTowardTheNextOne() {
        assertThat(pace.isDueAfter(1000)).isTrue();
        pace.begun();
        assertThat(pace.isDueAfter(998)).isFalse();
        pace.taken();
        assertThat(pace.isDueAfter(1)).isFalse();
        assertThat(pace.isDueAfter(1)).isTrue();
    }

    @Test
    void requestsOnceAndAgainIfNoSnapshotWasTaken() {
        assertThat(pace.isDueAfter(1000)).isTrue();
        assertThat(pace.isDueAfter(1000)).isFalse();
        nowNanos += SnapshotPace.INITIAL_BACKOFF.toNanos();
        assertThat(pace.isDueAfter(1)).isTrue();
    }

    @Test
    void isOverdueAtAMultipleOfTheThreshold() {
        assertThat(pace.isDueAfter(3_999)).isTrue();
        assertThat(pace.isOverdue(0, 1L << 30)).isFalse();
        assertThat(pace.isDueAfter(1)).isFalse();
        assertThat(pace.isOverdue(0, 1L << 30)).isTrue();
    }

    @Test
    void waitsUpToTwiceAsLongForTheTransferOfALargeSnapshot() {
        assertThat(pace.isDueAfter(7_999)).isTrue();
        assertThat(pace.isOverdue(1L << 30, 1L << 30)).isTrue();
        assertThat(pace.isOverdue(2L << 30, 1L << 30)).isFalse();
        assertThat(pace.isOverdue(2L << 30, 256 << 20)).as("with a small heap").isTrue();
        assertThat(pace.isDueAfter(1)).isFalse();
        assertThat(pace.isOverdue(100L << 30, 1L << 30)).isTrue();
    }

    @Test
    void doublesTheBackoffAfterEachFailureUpToALimit() {
        Duration expected = SnapshotPace.INITIAL_BACKOFF;
        for (int failures = 1; failures < 20; failures++) {
            assertThat(pace.failed()).isEqualTo(expected);
            assertThat(pace.consecutiveFailures()).isEqualTo(failures);
            nowNanos += expected.toNanos() - 1;
            assertThat(pace.isDueAfter(1000)).isFalse();
            nowNanos++;
            assertThat(pace.isDueAfter(1000)).isTrue();
            expected = expected.multipliedBy(2);
            if (expected.compareTo(SnapshotPace.MAX_BACKOFF) > 0) {
                expected = SnapshotPace.MAX_BACKOFF;
            }
        }
        pace.begun();
        pace.taken();
        assertThat(pace.consecutiveFailures()).isZero();
        assertThat(pace.isDueAfter(1000)).isTrue();
    }
}
