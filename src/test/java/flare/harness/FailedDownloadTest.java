package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the status reports damage that only a download has noticed. */
@Tag("slow")
class FailedDownloadTest {

    private static final String FINDING = "a download failed";

    @TempDir
    Path directory;

    @Test
    void reportsAStripeUntilItIsReadableOrDeleted() throws IOException {
        reportsDataUntilItIsReadableOrDeleted("2+1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "2+1"})
    @Tag("full")
    void reportsDataUntilItIsReadableOrDeleted(String coding) throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(
                directory,
                "flare { data.nodes = 3, copies = 2, scrub.enabled = false, coding = \"" + coding + "\" }")) {
            assertThat(server.command("repair", "pause").status()).isZero();
            assertThat(server.objects.put("a", new Body(Seed.VALUE, 2_000_000).bytes()))
                    .isEqualTo(200);

            for (Map.Entry<Path, byte[]> file : loseChunks(server).entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
            awaitNoFinding(server);

            loseChunks(server);
            server.objects.delete("a");
            awaitNoFinding(server);
        }
    }

    private Map<Path, byte[]> loseChunks(EmbeddedServer server) throws IOException {
        Map<Path, byte[]> contents = new HashMap<>();
        for (int node = 1; node <= 3; node++) {
            try (Stream<Path> files = Files.walk(directory.resolve("data-" + node + "/chunks"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    contents.put(file, Files.readAllBytes(file));
                    Files.delete(file);
                }
            }
        }
        assertThat(server.objects.send("GET", "/object/a", new byte[0]).statusCode())
                .isEqualTo(500);
        assertThat(server.command("status").output())
                .startsWith("UNHEALTHY some objects cannot be read")
                .contains(FINDING, "survives  no further failure");
        return contents;
    }

    private static void awaitNoFinding(EmbeddedServer server) {
        await().atMost(Duration.ofSeconds(45))
                .untilAsserted(() -> assertThat(
                                server.admin("/admin/status?scope=cluster").body())
                        .contains("verdict")
                        .doesNotContain(FINDING));
    }
}
