package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recodes a server through the command line while clients verify what they read and write (invariant E7). */
@Tag("full")
class RecodeEndToEndTest {

    private static final int MIB = 1024 * 1024;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Map<String, Optional<Body>> objects = new TreeMap<>();

    @Test
    void halvesTheSpaceOfCopiesAndThenGrowsAndShrinks() throws IOException {
        long size;
        try (EmbeddedServer server = start(6)) {
            for (int seed = 0; seed < 8; seed++) {
                Body body = new Body(seed, seed == 0 ? 18 * MIB : 4 * MIB - seed);
                assertThat(server.objects.put("stored-" + seed, body.bytes())).isEqualTo(200);
                objects.put("stored-" + seed, Optional.of(body));
            }
            size = objects.values().stream()
                    .mapToLong(body -> body.orElseThrow().length())
                    .sum();
            assertSpace(server, 3.0 * size);

            run(server, "settings", "set", "coding=4+2");
            assertThat(run(server, "status")).contains("'flare recode start' would free at least");
            recodeUnderLoad(server, "4+2");
            assertSpace(server, 1.5 * size);

            assertThat(run(server, "status")).contains("flare metadata export").doesNotContain("flare recode start");
            assertThat(server.metric("flare_recode_export_needed")).isEqualTo(1);
            run(server, "metadata", "export", directory.resolve("backup.tar").toString());
            assertThat(run(server, "status")).doesNotContain("flare metadata export");
        }
        try (EmbeddedServer server = start(10)) {
            run(server, "settings", "set", "coding=8+2");
            recodeUnderLoad(server, "8+2");
            assertSpace(server, 1.25 * size);

            run(server, "settings", "set", "coding=6+2");
            assertThat(server.command("node", "drain", "10").output()).contains("Cannot drain", "flare recode start");
            run(server, "recode", "start", "--wait");
            run(server, "node", "drain", "10");
            await().atMost(LIMIT)
                    .until(() ->
                            server.json("/admin/status").at("/nodes/9/copies").asInt(-1) == 0);
            for (Map.Entry<String, Optional<Body>> object : objects.entrySet()) {
                assertThat(server.objects
                                .get(object.getKey())
                                .filter(object.getValue().orElseThrow()::is))
                        .isPresent();
            }
            run(server, "fsck", "--disks");
            assertThat(run(server, "recode", "cancel")).contains("done", "6+2", "flare metadata export");
        }
    }

    private EmbeddedServer start(int nodes) {
        EmbeddedServer server = new EmbeddedServer(directory.resolve("server"), """
                flare.data.nodes = %d, flare.copies = 3, flare.copy-lag-time = 1m, flare.health.timeout = 30s
                flare.repair { interval = 200ms, rate = 20MiB }, flare.session.renew-every = 300ms
                """.formatted(nodes));
        await().atMost(LIMIT)
                .until(() -> server.json("/admin/status").path("nodes").findValues("usable").stream()
                                .filter(JsonNode::asBoolean)
                                .count()
                        == nodes);
        return server;
    }

    private void recodeUnderLoad(EmbeddedServer server, String scheme) throws IOException {
        Ledger ledger = new Ledger();
        try (Readers readers = new Readers(server.objects, objects);
                Writers writers = new Writers(ledger, new int[] {100, 50_000, 400_000})) {
            readers.start(2, 1);
            writers.start(1, 1, server.objects);
            assertThat(run(server, "recode", "start", "--wait"))
                    .contains("Recode: done", "rewritten as " + scheme, "backups");
            readers.stop();
            assertThat(readers.failures()).isEmpty();
        }
        assertThat(KillStormTest.verifyAll(ledger, server.objects)).isEmpty();
        for (String key : ledger.keys()) {
            server.objects.delete(key);
        }
        assertThat(server.json("/admin/status").at("/stripes/bytesByScheme").fieldNames())
                .toIterable()
                .containsExactly(scheme);
    }

    /** Waits until the old blobs are reclaimed, and compares the size of the chunk files with the expected size. */
    private void assertSpace(EmbeddedServer server, double expectedBytes) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            Admin.reclaim(server.flare.admin());
            long bytes = DiskCensus.chunkFiles(directory.resolve("server")).stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            assertThat(bytes / expectedBytes).isBetween(1.0, 1.03);
        });
    }

    private static String run(EmbeddedServer server, String... arguments) {
        EmbeddedServer.Result result = server.command(arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }
}
