package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ApiClocksCheckTest {

    @Test
    void comparesTheClocksOfProcessesThatCanBeReached() throws Exception {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/health/live", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        other.start();
        try {
            InMemoryMetadata metadata = new InMemoryMetadata();
            open(metadata, "http://127.0.0.1:" + other.getAddress().getPort());
            open(metadata, "http://127.0.0.1:1");

            assertThat(severities(metadata, Clock.systemUTC())).containsExactly(Severity.OK);
            assertThat(severities(metadata, Clock.offset(Clock.systemUTC(), Duration.ofSeconds(30))))
                    .containsExactly(Severity.WARN);
            assertThat(severities(metadata, Clock.offset(Clock.systemUTC(), Duration.ofHours(-1))))
                    .containsExactly(Severity.FAIL);
        } finally {
            other.stop(0);
        }
    }

    @Test
    void reportsAMetadataTimeThatIsAheadOfEveryClock() throws Exception {
        Instant now = Instant.parse("2026-12-26T07:00:00Z");
        InMemoryMetadata metadata =
                new InMemoryMetadata(new ClusterSettings(1, 65_536, "round-robin"), now::toEpochMilli);
        assertThat(severities(metadata, Clock.fixed(now.minusSeconds(60), ZoneOffset.UTC)))
                .isEmpty();
        assertThat(severities(metadata, Clock.fixed(now.minusSeconds(61), ZoneOffset.UTC)))
                .containsExactly(Severity.WARN);

        Clock right = Clock.fixed(now.minus(Duration.ofDays(400)), ZoneOffset.UTC);
        assertThat(new ApiClocksCheck(metadata, right)
                        .run()
                        .toCompletableFuture()
                        .get(20, TimeUnit.SECONDS))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.FAIL);
                    assertThat(finding.value()).startsWith("2026-12-26T07:00:00Z is 400 d ahead of every clock");
                    assertThat(finding.wayOut()).contains("2025-11-21T07:00:00Z", "flare metadata reset-time");
                });
    }

    private static void open(InMemoryMetadata metadata, String admin) throws Exception {
        metadata.submit(new Command.OpenSession(UUID.randomUUID(), Optional.of(URI.create(admin))))
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    private static List<Severity> severities(InMemoryMetadata metadata, Clock clock) throws Exception {
        return new ApiClocksCheck(metadata, clock)
                .run().toCompletableFuture().get(20, TimeUnit.SECONDS).stream()
                        .map(Finding::severity)
                        .toList();
    }
}
