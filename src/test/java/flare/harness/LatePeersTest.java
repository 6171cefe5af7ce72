package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.testing.Results;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts peers one by one, as after a power cut. The first peer must wait for the others and report that it is waiting.
 */
@Tag("full")
class LatePeersTest {

    /** Longer than every startup timeout. */
    private static final Duration LATE = Duration.ofSeconds(70);

    private static final Body BODY = new Body(1, 100_000);

    @TempDir
    Path directory;

    @Test
    void peerWaitsIndefinitelyForOthersAndReportsWhy() throws Exception {
        try (Topology topology = new Topology(directory, 3, 1, 1)) {
            ServerProcess first = topology.api(1).start();
            topology.data(1).start().awaitLive();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(reason(first)).contains("waits for every peer in flare.raft.peers"));
            topology.api(2).start();
            topology.api(3).start();
            topology.awaitReady();
            ObjectClient client = new ObjectClient(() -> first.object("/"));
            assertThat(client.put("key", BODY.bytes())).isEqualTo(200);
            topology.apis().forEach(ServerProcess::kill);

            first.start().awaitLive();
            long begun = System.nanoTime();
            Thread.sleep(LATE.toMillis());
            assertThat(first.isAlive()).as(first.logTail()).isTrue();
            assertThat(reason(first)).contains("is waiting for a Raft leader");
            assertThat(Admin.status(first).path("problem").asText()).contains("is waiting for a Raft leader");
            assertThat(first.stop()).as(first.logTail()).isZero();
            first.start().awaitLive();

            topology.api(2).start();
            long second = System.nanoTime();
            first.awaitReady();
            Results.of("Late peers")
                    .with("first waited (s)", Duration.ofNanos(second - begun).toSeconds())
                    .with("ready after the second started (s)", (System.nanoTime() - second) / 1e9)
                    .record();
            assertThat(client.get("key"))
                    .hasValueSatisfying(bytes -> assertThat(BODY.is(bytes)).isTrue());
        }
    }

    private static String reason(ServerProcess api) throws IOException, InterruptedException {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(api.admin("/health/ready")).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(503);
        JsonNode reasons = new ObjectMapper().readTree(response.body()).path("reasons");
        return reasons.path(0).asText();
    }
}
