package flare.harness;

import static flare.testing.DiskFailures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import flare.metadata.ChangeSignal;
import flare.testing.FreePorts;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces directories of a server with {@code flare.disks}. */
class DiskReplacementTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path root;

    private final Map<String, byte[]> objects = new HashMap<>();

    @Test
    @Tag("slow")
    void rebuildsTwoOfSixDisksWithoutACommand() throws IOException {
        try (EmbeddedServer server = start(6)) {
            assertThat(server.command("status").output()).contains("4+2");
            store(server);
            List<String> urls = nodes(server, "active", "url");

            takeAway(2);
            takeAway(5);

            read(server);
            awaitNodes(server, "removed", 2);
            assertThat(nodes(server, "active", "url")).containsExactlyInAnyOrderElementsOf(urls);
            assertThat(nodes(server, "active", "directory")).contains(disk(2).toString(), disk(5).toString());
            await().atMost(LIMIT)
                    .untilAsserted(
                            () -> assertThat(server.command("status").output()).contains("rebuild   finished at "));
            assertThat(server.command("fsck", "--disks").status()).isZero();
            read(server);
        }
    }

    @Test
    @Tag("full")
    void anIdleServerStopsPollingAndWakesUpForAReplacedDisk() throws IOException {
        try (EmbeddedServer server = start(6)) {
            store(server);
            // Workers that poll read hundreds of times per interval. Fetching the metrics takes a few reads too.
            AtomicLong last = new AtomicLong();
            await().atMost(LIMIT).pollInterval(Duration.ofSeconds(2)).until(() -> {
                long reads = metadataReads(server);
                return reads - last.getAndSet(reads) < 30;
            });

            takeAway(2);

            // Without the signal, the workers would need several of their occasional polls.
            await().atMost(ChangeSignal.MAX_SLEEP.dividedBy(2))
                    .until(() -> nodes(server, "removed", "id").size() == 1);
            read(server);
        }
    }

    private static long metadataReads(EmbeddedServer server) throws IOException {
        return server.admin("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("flare_metadata_read_seconds_count"))
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("full")
    void namesTheDamagedObjectsAndRecoversThemWhenADiskIsPutBack() throws IOException {
        List<Integer> replaced = new ArrayList<>();
        try (EmbeddedServer server = start(6)) {
            store(server);
        }
        // Keep a majority of the voters, because the test is about the data.
        for (int number = 1; number <= 6; number++) {
            if (Files.notExists(disk(number).resolve("meta"))) {
                replaced.add(0, number);
            } else {
                replaced.add(number);
            }
        }
        for (int number : replaced.subList(0, 3)) {
            takeAway(number);
        }
        try (EmbeddedServer server = start(6)) {
            awaitNodes(server, "lost", 3);
            assertThat(server.command("fsck", "--disks").output()).contains("large");
        }
        int back = replaced.get(0);
        DurableFiles.deleteTree(disk(back));
        Files.move(root.resolve("old" + back), disk(back));
        try (EmbeddedServer server = start(6)) {
            awaitNodes(server, "removed", 3);
            read(server);
        }
    }

    @Test
    @Tag("full")
    void startsAndRestartsIfTheDataDirectoryCannotBeCreated() throws IOException {
        Path dataDir = Files.createFile(root.resolve("file")).resolve("data");
        String disks = "flare.disks = \"%s/disk{1...3}\"".formatted(root);
        assertThatThrownBy(() -> new EmbeddedServer(dataDir, disks).close())
                .hasMessageContainingAll("is not writable", "FLARE_REQUIRE_MOUNTS=false");
        try (EmbeddedServer server = new EmbeddedServer(dataDir, disks + ", flare.data.require-mounts = false")) {
            store(server);
        }
        try (EmbeddedServer server = new EmbeddedServer(dataDir, disks)) {
            read(server);
        }
    }

    @Test
    @Tag("full")
    void anExistingServerOptsInAndGetsTheSettingsOfANewStore() throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(root.resolve("data"), "")) {
            store(server);
        }
        String onlyNewDisks = "flare.disks = [\"%s\", \"%s\"]".formatted(disk(2), disk(3));
        assertThatThrownBy(() -> new EmbeddedServer(root.resolve("data"), onlyNewDisks).close())
                .hasMessageContainingAll("already holds a store", "data-1", "FLARE_DATA_DIR");
        assertThat(disk(2)).doesNotExist();

        String disks =
                "flare.disks = [\"%s\", \"%s\", \"%s\"]".formatted(root.resolve("data/data-1"), disk(2), disk(3));
        try (EmbeddedServer server = new EmbeddedServer(root.resolve("data"), disks)) {
            awaitNodes(server, "active", 3);
            read(server);
            JsonNode cluster = Admin.status(server.flare.admin()).path("cluster");
            assertThat(cluster.path("coding").asText()).isEqualTo("auto");
            assertThat(cluster.path("wantedCopies").asInt()).isGreaterThan(1);
        }
    }

    @Test
    @Tag("full")
    void replacesADiskOfADataOnlyProcessAndReportsAnUnusableNewDisk() throws IOException {
        int port = FreePorts.run(3);
        String common = """
                flare { cluster-secret = %s, repair.interval = 200ms, health.interval = 200ms, session.renew-every = 200ms }
                flare.data { disk-check-interval = 500ms, disk-check-timeout = 1m }
                """.formatted("s".repeat(32));
        String dataOnly = common + """
                flare { roles = [data], disks = "%s/disk{1...3}", data.port = %d }
                """.formatted(root, port);
        String api = common + """
                flare.data-nodes = "http://127.0.0.1:%d,http://127.0.0.1:%d,http://127.0.0.1:%d"
                flare.disks = "%s"
                """.formatted(port, port + 1, port + 2, disk(4));
        try (EmbeddedServer data = new EmbeddedServer(root.resolve("data"), dataOnly)) {
            try (EmbeddedServer server = new EmbeddedServer(root.resolve("api"), api)) {
                await().atMost(LIMIT).until(() -> server.admin("/health/ready").statusCode() == 200);
                store(server);

                takeAway(1);
                Files.createDirectories(disk(1).resolve("photos"));
                await().atMost(LIMIT)
                        .until(() ->
                                nodes(server, "active", "reason").toString().contains(disk(1) + " failed at"));
                assertThat(data.json("/admin/disks").get(0).path("state").asText())
                        .isEqualTo("failed");
                assertThat(data.admin("/health/ready").statusCode()).isEqualTo(200);
                Files.delete(disk(1).resolve("photos"));

                awaitNodes(server, "removed", 1);
                read(server);
            }
            Files.createDirectories(disk(5).resolve(".minio.sys"));
            String more = api + "flare.disks = \"%s/disk{4...5}\"".formatted(root);
            try (EmbeddedServer server = new EmbeddedServer(root.resolve("api"), more)) {
                assertThat(server.command("status").output()).contains(disk(5) + " failed at", ".minio.sys");
            }
        }
    }

    private EmbeddedServer start(int disks) {
        EmbeddedServer server = new EmbeddedServer(root.resolve("data"), """
                flare.disks = "%s/disk{1...%d}"
                flare { data.disk-check-interval = 100ms, data.disk-check-timeout = 1m, repair.interval = 200ms }
                flare { health.interval = 200ms, health.timeout = 30s, session.renew-every = 200ms }
                """.formatted(root, disks));
        await().atMost(LIMIT).until(() -> server.admin("/health/ready").statusCode() == 200);
        return server;
    }

    private void store(EmbeddedServer server) {
        Map.of("large", 3_000_000, "medium", 300_000, "small", 50_000, "inline", 100)
                .forEach((key, size) -> {
                    byte[] bytes = new byte[size];
                    new SplittableRandom(size).nextBytes(bytes);
                    await().atMost(LIMIT).until(() -> server.objects.put(key, bytes) == 200);
                    objects.put(key, bytes);
                });
    }

    private void read(EmbeddedServer server) throws IOException {
        for (Map.Entry<String, byte[]> object : objects.entrySet()) {
            assertThat(server.objects.get(object.getKey()).orElseThrow()).isEqualTo(object.getValue());
        }
    }

    private void takeAway(int number) throws IOException {
        Files.move(disk(number), root.resolve("old" + number));
    }

    private Path disk(int number) {
        return root.resolve("disk" + number);
    }

    private static void awaitNodes(EmbeddedServer server, String state, int count) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(nodes(server, state, "id")).hasSize(count));
    }

    private static List<String> nodes(EmbeddedServer server, String state, String field) throws IOException {
        List<String> values = new ArrayList<>();
        for (JsonNode node : Admin.status(server.flare.admin()).path("nodes")) {
            if (node.path("state").asText().equals(state)) {
                values.add(node.path(field).asText());
            }
        }
        return values;
    }
}
