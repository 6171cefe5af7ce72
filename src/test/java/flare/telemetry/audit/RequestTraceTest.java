package flare.telemetry.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.telemetry.FinishedRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestTraceTest {
    private static final TraceFilter ALL = new TraceFilter("", "", "", 0);

    private final AtomicLong nanos = new AtomicLong();
    private final RequestTrace trace = new RequestTrace(nanos::get);
    private final UUID reader = UUID.randomUUID();

    @Test
    void collectsOnlyWhileAReaderPolls() {
        assertThat(trace.observe(AuditEntry.NONE).isOn()).isFalse();
        trace.poll(reader, ALL);
        assertThat(trace.observe(AuditEntry.NONE).isOn()).isTrue();

        nanos.addAndGet(RequestTrace.LEASE.toNanos() + 1);
        publish("photos", "anna", 200, 1);

        assertThat(trace.isOn()).isFalse();
        assertThat(trace.poll(reader, ALL)).isEqualTo(new RequestTrace.Page(List.of(), 0, true));
    }

    @Test
    void appliesAllPartsOfTheFilterAndOmitsTheQuery() {
        TraceFilter filter = new TraceFilter("photos", "anna", "4xx", 100);
        trace.poll(reader, filter);

        publish("other", "anna", 403, 100);
        publish("photos", "other", 403, 100);
        publish("photos", "anna", 500, 100);
        publish("photos", "anna", 403, 99);
        publish("photos", "anna", 404, 100);

        assertThat(trace.poll(reader, filter).records())
                .singleElement()
                .asString()
                .contains("\"status\":404")
                .doesNotContain("secret");
    }

    @Test
    void dropsAndCountsTheRecordsOfASlowReader() {
        trace.poll(reader, ALL);
        IntStream.range(0, 5000).forEach(request -> publish("photos", "anna", 200, 1));

        RequestTrace.Page page = trace.poll(reader, ALL);

        assertThat(page.dropped()).isPositive().isEqualTo(5000 - page.records().size());
        assertThat(String.join("", page.records()).length()).isLessThan(RequestTrace.MAX_QUEUED_BYTES + 1000);
    }

    @Test
    void limitsTheNumberOfReaders() {
        IntStream.range(0, RequestTrace.MAX_READERS).forEach(number -> trace.poll(new UUID(0, number), ALL));

        assertThatThrownBy(() -> trace.poll(reader, ALL)).hasMessageContaining("traces are running");
        assertThat(trace.poll(new UUID(0, 0), ALL).started()).isFalse();
    }

    private void publish(String bucket, String user, int status, long millis) {
        trace.publish(
                new FinishedRequest(
                        "1",
                        Instant.EPOCH,
                        "::1",
                        "GET",
                        "/a?X-Amz-Signature=secret",
                        "GetObject",
                        status,
                        "",
                        0,
                        0,
                        Duration.ofMillis(millis)),
                trace.observe(AuditEntry.NONE).set(AuditField.BUCKET, bucket).set(AuditField.USER, user),
                Map.of());
    }
}
