package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class AppendPaceTest {

    private static final long MILLISECOND = 1_000_000;
    private static final long MAX_DELAY = AppendPace.MAX_DELAY.toNanos();

    private long now;
    private final AppendPace pace = new AppendPace(() -> now);

    @Test
    void anEntryAfterAQuietPeriodIsDueAtOnce() {
        assertThat(pace.delayNanos(1, 1, 0)).isZero();
        pace.sent(1);
        now += MAX_DELAY;
        assertThat(pace.delayNanos(2, 2, 1)).isZero();
    }

    @Test
    void entriesWaitForTheEndOfThePeriodWhileMoreKeepComing() {
        pace.sent(1);
        for (long last = 2; now < MAX_DELAY; last++, now += 5 * MILLISECOND) {
            assertThat(pace.delayNanos(2, last, last)).isPositive();
        }
        assertThat(pace.delayNanos(2, 50, 50)).isZero();
    }

    @Test
    void entriesAreDueSoonAfterTheWritesHaveStopped() {
        pace.sent(1);
        assertThat(pace.delayNanos(2, 9, 9)).isPositive();
        now += 10 * MILLISECOND;
        assertThat(pace.delayNanos(2, 9, 9)).isZero();
    }

    @Test
    void aFullBatchIsDueAtOnce() {
        pace.sent(1);
        long last = 2 + AppendPace.MAX_BACKLOG;
        assertThat(pace.delayNanos(2, last, last)).isZero();
    }

    @Test
    void anEntryIsDueIfTheOthersDoNotCommitItWithinTwiceTheUsualTime() {
        append(100, 10 * MILLISECOND);
        long timeout = pace.delayNanos(101, 101, 100);
        assertThat(timeout).isCloseTo(20 * MILLISECOND, within(MILLISECOND));

        now += timeout;
        assertThat(pace.delayNanos(101, 102, 101))
                .as("the first one was committed")
                .isEqualTo(timeout);
        now += timeout;
        assertThat(pace.delayNanos(101, 103, 101)).isZero();
    }

    @Test
    void aFollowerCountsAsSlowUntilItHasReachedTheEndOfTheLog() {
        append(100, MILLISECOND);
        pace.sent(5_000);
        now += 900 * MILLISECOND;
        pace.acknowledged(4_999);
        assertThat(pace.appendNanos()).isEqualTo(900 * MILLISECOND);
        pace.acknowledged(5_000);
        assertThat(pace.appendNanos()).isLessThan(30 * MILLISECOND);
    }

    private void append(int entries, long nanosEach) {
        for (int index = 1; index <= entries; index++) {
            pace.sent(index);
            now += nanosEach;
            pace.acknowledged(index);
        }
    }
}
