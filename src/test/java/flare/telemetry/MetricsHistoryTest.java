package flare.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import flare.telemetry.MetricsHistory.History;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsHistoryTest {

    private static final Instant START = Instant.parse("2026-01-31T12:00:00Z");

    private final Metrics metrics = new Metrics();
    private final Consumer<FinishedRequest> requests = new RequestMetrics(metrics);
    private Instant now = START;

    @AfterEach
    void close() {
        metrics.close();
    }

    private void pass(int samples) {
        for (int i = 0; i < samples; i++) {
            metrics.history().sample(now);
            now = now.plus(MetricsHistory.SAMPLE_INTERVAL);
        }
    }

    private void answer(int status, long bytes, Duration took) {
        requests.accept(
                new FinishedRequest("id", now, "127.0.0.1", "PUT", "/", "PutObject", status, "", bytes, 0, took));
    }

    @Test
    void computesRatesAndMeansBetweenSamples() {
        pass(1);
        for (int i = 0; i < 20; i++) {
            answer(i == 0 ? 503 : 200, 1_000, Duration.ofMillis(50));
        }
        pass(2);

        History told = metrics.history().since(START);

        assertThat(told.stepSeconds()).isEqualTo(10);
        assertThat(told.end()).isEqualTo("2026-01-31T12:00:20Z");
        assertThat(told.figures().get("requestsPerSecond")).containsExactly(2f, 0f);
        assertThat(told.figures().get("failedPerSecond")).containsExactly(0.1f, 0f);
        assertThat(told.figures().get("bytesInPerSecond")).containsExactly(2_000f, 0f);
        assertThat(told.figures().get("requestMillis")).containsExactly(50f, null);
        assertThat(told.figures().get("heapBytes")).hasSize(2).allMatch(value -> value > 0);
        assertThat(metrics.history().since(START.plusSeconds(10)).figures().get("requestsPerSecond"))
                .containsExactly(0f);
    }

    @Test
    void keepsOneDayAndLimitsNumberOfPoints() {
        MetricsHistory history = new MetricsHistory(new SimpleMeterRegistry());
        for (int i = 0; i < MetricsHistory.MAX_SAMPLES + 500; i++) {
            history.sample(now);
            now = now.plus(MetricsHistory.SAMPLE_INTERVAL);
        }

        History day = history.since(Instant.MIN);

        assertThat(day.stepSeconds()).isEqualTo(120);
        assertThat(day.figures().values()).allMatch(points -> points.size() == MetricsHistory.MAX_POINTS);
        assertThat(history.since(now.minusSeconds(3_600)).figures().get("requestsPerSecond"))
                .hasSize(359);
    }

    @Test
    void isEmptyBeforeFirstSample() {
        pass(1);

        assertThat(metrics.history().since(Instant.MIN).end()).isNull();
    }
}
