package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds and drains data nodes under load, and kills the target, the source and the coordinator while copies move. Only
 * reads through the killed coordinator may fail, no data may be lost, and the bytes moved must be close to the minimum.
 */
@Tag("full")
class GrowShrinkTest {

    private static final int CHUNK_BYTES = 128 * 1024;
    private static final int OBJECTS = 300;
    private static final int OBJECT_BYTES = 4 * CHUNK_BYTES;
    private static final int[] SIZES = {0, 1, 5_000, CHUNK_BYTES, 3 * CHUNK_BYTES};
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<ServerProcess> added = new ArrayList<>();

    @Test
    void noReadFailsAndNothingIsLostWhileNodesAreAddedAndRemoved() throws Exception {
        long seed = Seed.VALUE;
        Ledger ledger = new Ledger();
        try (Topology topology = new Topology(directory, 1, 4, 2)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.repair.interval", "500ms")
                    .set("flare.repair.rate", "8MiB")
                    .set("flare.data.trash-ttl", "1s")
                    .start();
            ServerProcess api = topology.api(1);
            ObjectClient client = new ObjectClient(() -> api.object("/"));
            Map<String, Optional<Body>> fixed = new TreeMap<>();
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(client.put(key(i), body(i).bytes())).isEqualTo(200);
                fixed.put(key(i), Optional.of(body(i)));
            }
            awaitBalanced(api);
            try (Writers writers = new Writers(ledger, SIZES);
                    Readers readers = new Readers(client, fixed);
                    CopyCountMonitor count = new CopyCountMonitor(directory, 2)) {
                writers.start(2, seed, client);
                readers.start(2, seed);
                long before = moved(api);
                long copies = copies(api);
                grow(api);
                cancelAndResume(api, before);
                awaitBalanced(api);
                double ofTheLeast = (moved(api) - before) / (copies * 2 / 6.0);
                double farthest = farthestOffShare(api);

                shrink(topology, api);
                writers.stop();
                readers.stop();
                count.stop();
                Results.of("E6 copies move and are called off")
                        .with("seed", seed)
                        .with("looks at the disks", count.scans())
                        .with("chunks short of a copy", count.lacking().size())
                        .record();
                assertThat(count.lacking()).isEmpty();
                assertThat(count.scans()).isGreaterThan(10);
                Results.of("E5 nodes come and go")
                        .with("seed", seed)
                        .with("reads", readers.reads())
                        .with("failed reads", readers.failures().size())
                        .with("acknowledged", ledger.acknowledged())
                        .with("of unknown outcome", ledger.unknown())
                        .with("bytes moved, of the least", ofTheLeast)
                        .with("farthest off its share (%)", 100 * farthest)
                        .record();
                assertThat(readers.failures()).isEmpty();
                assertThat(ledger.unknown()).as("writes that failed").isZero();
                assertThat(farthest).isLessThanOrEqualTo(0.1);
                assertThat(ofTheLeast).isLessThanOrEqualTo(1.2);
            }
            killWhileCopiesMove(topology, api, fixed, seed);
            assertThat(wrong(client, ledger)).as("seed %d", seed).isEmpty();
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.reclaim(api).path("complete").asBoolean());
            await().atMost(LIMIT).untilAsserted(() -> DiskCensus.assertExact(api, directory));
        } finally {
            added.forEach(ServerProcess::close);
        }
    }

    private void grow(ServerProcess api) throws IOException {
        for (int number = 5; number <= 6; number++) {
            ServerProcess node = new ServerProcess("data-" + number, directory.resolve("data-" + number))
                    .set("flare.roles.0", "data")
                    .set("flare.data.nodes", 1)
                    .set("flare.data.trash-ttl", "1s")
                    .set("flare.cluster-secret", Topology.SECRET);
            added.add(node);
            node.start().awaitLive();
            Admin.post(
                    api, "/admin/nodes/add?url=http://127.0.0.1:" + node.ports().data());
        }
    }

    private static void cancelAndResume(ServerProcess api, long before) throws IOException {
        await().atMost(LIMIT).until(() -> moved(api) > before + 10);
        Admin.post(api, "/admin/rebalance/cancel");
        // Let the moves in flight finish.
        Sleep.millis(3_000);
        long moved = moved(api);
        Sleep.millis(2_000);
        assertThat(moved(api)).as("moved after the cancellation").isEqualTo(moved);
        assertThat(Admin.post(api, "/admin/rebalance/start").path("state").asText())
                .as("there was more to move")
                .isEqualTo("moving");
        await().atMost(LIMIT).until(() -> moved(api) > moved + 10);
    }

    /** Permanently removes two of the original nodes. */
    private static void shrink(Topology topology, ServerProcess api) throws IOException {
        for (ServerProcess node : topology.datas().subList(0, 2)) {
            int id = idOf(api, node);
            Admin.post(api, "/admin/nodes/" + id + "/draining");
            await().atMost(LIMIT)
                    .until(() -> Admin.nodeOf(api, node).path("copies").asLong() == 0);
            // The node's copies are deleted once no reader can still need them.
            await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
                Admin.post(api, "/admin/nodes/" + id + "/removed");
                return true;
            });
        }
        awaitBalanced(api);
    }

    private void killWhileCopiesMove(Topology topology, ServerProcess api, Map<String, Optional<Body>> fixed, long seed)
            throws IOException {
        ServerProcess source = topology.data(3);
        ServerProcess target = added.get(0);
        Admin.post(api, "/admin/nodes/" + idOf(api, source) + "/place?weight=0.25");
        long before = moved(api);
        await().atMost(LIMIT).until(() -> moved(api) > before + 10);
        try (Readers readers = new Readers(new ObjectClient(() -> api.object("/")), fixed)) {
            readers.start(2, seed);
            for (ServerProcess victim : List.of(target, source)) {
                victim.kill();
                Sleep.millis(1_000);
                victim.start().awaitLive();
            }
            readers.stop();
            Results.of("E6 source and target killed while copies move")
                    .with("seed", seed)
                    .with("reads", readers.reads())
                    .with("failed reads", readers.failures().size())
                    .record();
            assertThat(readers.failures()).isEmpty();
        }
        api.kill();
        api.start().awaitReady();
        awaitBalanced(api);
        assertThat(farthestOffShare(api)).isLessThanOrEqualTo(0.1);
    }

    private static void awaitBalanced(ServerProcess api) {
        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Admin.get(api, "/admin/rebalance")
                        .path("state")
                        .asText()
                        .equals("balanced"));
    }

    private static double farthestOffShare(ServerProcess api) throws IOException {
        double farthest = 0;
        for (JsonNode node : Admin.get(api, "/admin/rebalance").path("nodes")) {
            double share = node.path("shareBytes").asDouble();
            farthest = Math.max(farthest, Math.abs(node.path("bytes").asDouble() - share) / share);
        }
        return farthest;
    }

    private static long moved(ServerProcess api) throws IOException {
        for (JsonNode worker : Admin.status(api).path("workers")) {
            if (worker.path("name").asText().equals("rebalance")) {
                return worker.path("done").asLong();
            }
        }
        return 0;
    }

    private static long copies(ServerProcess api) throws IOException {
        long copies = 0;
        for (JsonNode node : Admin.status(api).path("nodes")) {
            copies += node.path("copies").asLong();
        }
        return copies;
    }

    private static int idOf(ServerProcess api, ServerProcess node) throws IOException {
        return Admin.nodeOf(api, node).path("id").asInt();
    }

    private static String key(int number) {
        return "fixed/" + number;
    }

    private static Body body(int number) {
        return new Body(number, OBJECT_BYTES);
    }

    private static List<String> wrong(ObjectClient client, Ledger ledger) throws IOException {
        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < OBJECTS; i++) {
            Optional<byte[]> found = client.get(key(i));
            if (found.isEmpty() || !body(i).is(found.get())) {
                wrong.add(key(i));
            }
        }
        for (String key : ledger.keys()) {
            ledger.verify(key, client.get(key)).ifPresent(wrong::add);
        }
        return wrong;
    }
}
