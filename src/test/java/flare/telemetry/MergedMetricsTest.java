package flare.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import flare.telemetry.MetricsHistory.History;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MergedMetricsTest {

    private static History told(String end, long step, String name, @Nullable Float... points) {
        return new History("2026-01-31T12:" + end + "Z", step, Map.of(name, Arrays.asList(points)));
    }

    @Test
    void sumsSimultaneousPoints() {
        History joined = MergedMetrics.of(List.of(
                told("00:37", 10, "requestsPerSecond", 1f, 2f, 3f),
                told("00:41", 10, "requestsPerSecond", 10f, null, 30f, 40f)));

        assertThat(joined.end()).isEqualTo("2026-01-31T12:00:41Z");
        assertThat(joined.stepSeconds()).isEqualTo(10);
        assertThat(joined.figures().get("requestsPerSecond")).containsExactly(10f, 1f, 32f, 43f);
    }

    @Test
    void averagesLatencies() {
        History joined = MergedMetrics.of(List.of(
                told("00:40", 10, "requestMillis", null, null, 4f), told("00:40", 10, "requestMillis", null, 7f, 8f)));

        assertThat(joined.figures().get("requestMillis")).containsExactly(null, 7f, 6f);
    }

    @Test
    void usesLongestStep() {
        History joined = MergedMetrics.of(List.of(
                told("01:00", 30, "uploads", 5f, 6f), told("00:59", 10, "uploads", 1f, 1f, 1f, 2f, 2f, 2f, 3f)));

        assertThat(joined.stepSeconds()).isEqualTo(30);
        assertThat(joined.figures().get("uploads"))
                .hasSize(3)
                .last()
                .satisfies(point -> assertThat(point).isBetween(8f, 8.5f));
    }

    @Test
    void returnsOnlyNonEmptyHistory() {
        History young = new History(null, 10, Map.of("uploads", List.of()));
        History old = told("00:40", 10, "uploads", 1f);

        assertThat(MergedMetrics.of(List.of(young, old))).isEqualTo(old);
        assertThat(MergedMetrics.of(List.of(young))).isEqualTo(young);
    }
}
