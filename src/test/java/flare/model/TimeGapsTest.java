package flare.model;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.TimeGaps.Gap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimeGapsTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    @Test
    void agreesWithCountingEveryMillisecond() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            List<Gap> list = randomGaps(random, random.nextInt(5));
            TimeGaps gaps = new TimeGaps(list);
            Instant start = Instant.ofEpochMilli(random.nextInt(40));
            Instant now = start.plusMillis(random.nextInt(40));
            Duration period = Duration.ofMillis(random.nextInt(20));
            long running = LongStream.range(start.toEpochMilli(), now.toEpochMilli())
                    .filter(time -> list.stream().noneMatch(gap -> gap.fromMillis() <= time && time < gap.toMillis()))
                    .count();

            assertThat(gaps.discount(start, now)).isEqualTo(start.plusMillis(running));
            assertThat(now.isAfter(gaps.end(start, period)))
                    .isEqualTo(start.isBefore(gaps.start(now, period)))
                    .isEqualTo(running > period.toMillis());
        }
    }

    @Test
    void mergingNeverAddsRunningTimeAndLosesLittle() {
        List<Gap> all = randomGaps(new Random(2), 20 * TimeGaps.MAX_GAPS);
        TimeGaps merged = TimeGaps.NONE;
        for (Gap gap : all) {
            merged = merged.plus(gap);
        }
        long now = all.getLast().toMillis();

        assertThat(merged.gaps()).hasSize(TimeGaps.MAX_GAPS);
        for (long start = 0; start < now; start += 7) {
            Instant exact = new TimeGaps(all).discount(Instant.ofEpochMilli(start), Instant.ofEpochMilli(now));
            assertThat(merged.discount(Instant.ofEpochMilli(start), Instant.ofEpochMilli(now)))
                    .isBetween(exact.minusMillis(now / 50), exact);
        }
    }

    @Test
    void onlyAClockThatReturnsFromAJumpUndoesIt() {
        TimeGaps gaps = TimeGaps.NONE.plus(new Gap(100 * DAY, 102 * DAY, 1));

        assertThat(gaps.isUndoneBy(101 * DAY, 103 * DAY)).isTrue();
        assertThat(gaps.isUndoneBy(108 * DAY, 110 * DAY)).isTrue();
        assertThat(gaps.isUndoneBy(107 * DAY, 110 * DAY)).isFalse();
        assertThat(gaps.isUndoneBy(110 * DAY - 1_000, 110 * DAY)).isFalse();
        assertThat(TimeGaps.NONE.isUndoneBy(109 * DAY, 110 * DAY)).isFalse();
    }

    private static List<Gap> randomGaps(Random random, int count) {
        List<Gap> gaps = new ArrayList<>();
        for (long time = 0; gaps.size() < count; ) {
            long from = time + random.nextInt(8);
            time = from + 1 + random.nextInt(8);
            gaps.add(new Gap(from, time, gaps.size()));
        }
        return gaps;
    }
}
