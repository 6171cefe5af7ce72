package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.cli.FlareCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repair brings back packed copies and shards that the metadata refers to, but that are in the trash or quarantine. */
@Tag("slow")
class DiscardedCopiesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SETTINGS = """
            flare.coding = "4+2", flare.copies = 3, flare.data.nodes = 6, flare.copy-lag-time = 1m
            flare.health.timeout = 30s, flare.repair.interval = 100ms, flare.scrub.enabled = false
            """;
    private static final List<Body> BODIES =
            List.of(new Body(1, 50_000), new Body(2, 1_000_000), new Body(3, 5_000_000));

    @Test
    void recoversDeletedObjectsAfterAMetadataRestoreAndQuarantinedShardsOnRequest(@TempDir Path root)
            throws IOException {
        Path data = root.resolve("data");
        String backup = root.resolve("backup.tar").toString();
        try (EmbeddedServer server = new EmbeddedServer(data, SETTINGS)) {
            await().atMost(TIMEOUT).until(() -> server.admin("/health/ready").statusCode() == 200);
            for (int i = 0; i < BODIES.size(); i++) {
                assertThat(server.objects.put("key" + i, BODIES.get(i).bytes())).isEqualTo(200);
            }
            assertThat(server.command("metadata", "export", backup).status()).isZero();
            for (int i = 0; i < BODIES.size(); i++) {
                server.objects.send("DELETE", "/object/key" + i, new byte[0]);
            }
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> chunkFiles(data).isEmpty());
        }
        Files.move(data.resolve("meta"), root.resolve("old-meta"));
        assertThat(FlareCommand.create().execute("metadata", "import", backup, "--dir", data.toString()))
                .isZero();

        try (EmbeddedServer server = new EmbeddedServer(data, SETTINGS)) {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> server.command("fsck", "--disks").status() == 0);
            assertReadable(server);

            for (Path file : chunkFiles(data)) {
                Files.move(file, Path.of(file + ".1-1.corrupt"));
            }
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                assertThat(server.command("fsck", "--disks", "--repair").output())
                        .doesNotContain("damaged: ");
                assertReadable(server);
            });
        }
    }

    private static void assertReadable(EmbeddedServer server) throws IOException {
        for (int i = 0; i < BODIES.size(); i++) {
            assertThat(server.objects.get("key" + i).filter(BODIES.get(i)::is)).isPresent();
        }
    }

    private static List<Path> chunkFiles(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.toString().contains("/chunks/") && Files.isRegularFile(file))
                    .toList();
        }
    }
}
