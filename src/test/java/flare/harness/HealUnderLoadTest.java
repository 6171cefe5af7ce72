package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.harness.Readers.Reading;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Permanently kills one of five data nodes under load. No read may fail, and the node's copies must be recreated from
 * the other nodes. Records the effect on concurrent reads.
 */
@Tag("full")
class HealUnderLoadTest {

    private static final int COPIES = 3;
    private static final int CHUNK_BYTES = 1024 * 1024;
    private static final int OBJECT_BYTES = 4 * CHUNK_BYTES;
    private static final int OBJECTS = 128;
    private static final int[] SIZES = {CHUNK_BYTES, 2 * CHUNK_BYTES + 1};
    private static final long MEASURE_MILLIS = 10_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void healsKilledNodeWithoutFailingReads() throws Exception {
        long seed = Seed.VALUE;
        Ledger ledger = new Ledger();
        try (Topology topology = new Topology(directory, 1, 5, COPIES)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.repair.interval", "500ms")
                    .set("flare.repair.lost-after", "8s")
                    .set("flare.data.trash-ttl", "1s")
                    .start();
            ServerProcess api = topology.api(1);
            ServerProcess node = topology.data(2);
            ObjectClient client = new ObjectClient(() -> api.object("/"));
            Map<String, Optional<Body>> fixed = new TreeMap<>();
            for (int i = 0; i < OBJECTS; i++) {
                Body body = new Body(seed + i, OBJECT_BYTES);
                assertThat(client.put("fixed/" + i, body.bytes())).isEqualTo(200);
                fixed.put("fixed/" + i, Optional.of(body));
            }
            try (Writers writers = new Writers(ledger, SIZES);
                    Readers readers = new Readers(client, fixed)) {
                writers.start(1, seed, client);
                readers.start(2, seed);
                Sleep.millis(MEASURE_MILLIS);
                Reading healthy = readers.sinceLast();

                node.kill();
                long killed = System.nanoTime();
                await().atMost(LIMIT)
                        .until(() ->
                                Admin.nodeOf(api, node).path("state").asText().equals("lost"));
                long lost = System.nanoTime();
                long copies = Admin.nodeOf(api, node).path("copies").asLong();
                Reading waiting = readers.sinceLast();
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(200))
                        .until(() ->
                                Admin.nodeOf(api, node).path("copies").asLong() == 0 && Admin.left(api, "heal") == 0);
                long healed = System.nanoTime();
                Reading healing = readers.sinceLast();
                Sleep.millis(MEASURE_MILLIS);
                Reading after = readers.sinceLast();
                writers.stop();
                readers.stop();

                Results.of("B9 heal under load")
                        .with("seed", seed)
                        .with("copies", copies)
                        .with("made again after LOST (s)", (healed - lost) / 1e9)
                        .with("fewer copies for (s)", (healed - killed) / 1e9)
                        .with("reads", readers.reads())
                        .with("failed reads", readers.failures().size())
                        .with("acknowledged", ledger.acknowledged())
                        .with("of unknown outcome", ledger.unknown())
                        .with("reads before", describe(healthy))
                        .with("reads until LOST", describe(waiting))
                        .with("reads while healing", describe(healing))
                        .with("reads after", describe(after))
                        .record();
                assertThat(readers.failures()).as("seed %d", seed).isEmpty();
                assertThat(ledger.unknown()).as("writes that failed").isZero();
            }
            for (String key : ledger.keys()) {
                assertThat(ledger.verify(key, client.get(key)))
                        .as("seed %d", seed)
                        .isEmpty();
            }
            List<ServerProcess> others =
                    topology.datas().stream().filter(one -> one != node).toList();
            await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
                assertThat(Admin.reclaim(api).path("complete").asBoolean()).isTrue();
                assertThat(DiskCensus.assertCopies(others, COPIES))
                        .isGreaterThanOrEqualTo(OBJECTS * OBJECT_BYTES / CHUNK_BYTES);
            });
        }
    }

    private static String describe(Reading reading) {
        return "%.0f MB/s p99 %.0f ms".formatted(reading.bytesPerSecond() / 1e6, reading.p99Millis());
    }
}
