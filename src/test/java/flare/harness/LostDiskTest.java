package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Empties the directory of a stopped data node, and the metadata directory of a stopped API process. Recovery follows
 * exactly the steps in docs/nodes.md and docs/manual-configuration.md.
 */
@Tag("full")
class LostDiskTest {

    private static final int CHUNK_BYTES = 1024 * 1024;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final long seed = Seed.VALUE;
    private final Ledger ledger = new Ledger();

    @TempDir
    Path directory;

    @Test
    void emptiedDataNodeRegistersAsNewNodeAndItsCopiesAreHealed() throws Exception {
        int copies = 3;
        int objectBytes = 4 * CHUNK_BYTES;
        int objects = 128;
        try (Topology topology = new Topology(directory, 1, 5, copies)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.repair.interval", "500ms")
                    .set("flare.data.trash-ttl", "1s")
                    .start();
            ServerProcess api = topology.api(1);
            ServerProcess node = topology.data(2);
            ObjectClient client = new ObjectClient(() -> api.object("/"));
            Map<String, Optional<Body>> fixed = new TreeMap<>();
            for (int i = 0; i < objects; i++) {
                Body body = new Body(seed + i, objectBytes);
                assertThat(client.put("fixed/" + i, body.bytes())).isEqualTo(200);
                fixed.put("fixed/" + i, Optional.of(body));
            }
            int old = Admin.nodeOf(api, node).path("id").asInt();
            try (Writers writers = new Writers(ledger, new int[] {CHUNK_BYTES, 2 * CHUNK_BYTES + 1});
                    Readers readers = new Readers(client, fixed)) {
                writers.start(1, seed, client);
                readers.start(2, seed);
                Sleep.millis(2_000);

                assertThat(node.stop()).isZero();
                empty(node.directory());
                node.start().awaitLive();
                await().atMost(LIMIT)
                        .until(() -> successor(api, old).path("usable").asBoolean());
                await().atMost(LIMIT)
                        .untilAsserted(
                                () -> assertThat(byId(api, old).path("reason").asText())
                                        .contains("a different node responds", "disk was replaced"));
                JsonNode lost = byId(api, old);
                assertThat(lost.path("state").asText()).isEqualTo("active");
                assertThat(lost.path("usable").asBoolean()).isFalse();

                long ordered = System.nanoTime();
                Admin.post(api, "/admin/nodes/" + old + "/lost");
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(200))
                        .until(() -> byId(api, old).path("copies").asLong() == 0 && Admin.left(api, "heal") == 0);
                double seconds = (System.nanoTime() - ordered) / 1e9;
                // Removal is rejected until the pending deletions on the old node have been written off.
                await().atMost(LIMIT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> Admin.post(api, "/admin/nodes/" + old + "/removed")
                                .isObject());
                assertThat(byId(api, old).path("state").asText()).isEqualTo("removed");
                writers.stop();
                readers.stop();

                double gibibytes = lost.path("bytes").asLong() / (double) (1L << 30);
                Results.of("A11 emptied data node")
                        .with("seed", seed)
                        .with("copies", lost.path("copies").asLong())
                        .with("of (MiB)", gibibytes * 1024)
                        .with("made again in (s)", seconds)
                        .with("for 1 GiB (s)", seconds / gibibytes)
                        .with("reads", readers.reads())
                        .with("failed reads", readers.failures().size())
                        .with("acknowledged", ledger.acknowledged())
                        .with("of unknown outcome", ledger.unknown())
                        .record();
                assertThat(readers.failures()).as("seed %d", seed).isEmpty();
            }
            assertNothingLost(client);
            await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
                assertThat(Admin.reclaim(api).path("complete").asBoolean()).isTrue();
                DiskCensus.assertExact(api, directory);
            });
            assertThat(DiskCensus.assertCopies(topology.datas(), copies))
                    .isGreaterThanOrEqualTo(objects * objectBytes / CHUNK_BYTES);
        }
    }

    @Test
    void peerWithoutMetadataDoesNotVoteAndRejoinsAsNewPeer() throws Exception {
        try (Topology topology = new Topology(directory, 3, 2, 2)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    // Small enough that the entries the new peer needs have been purged from every log.
                    .set("flare.raft.snapshot-entries", 100)
                    .set("flare.raft.segment-size", "256KiB")
                    .start();
            ServerProcess first = topology.api(1);
            ServerProcess second = topology.api(2);
            ServerProcess third = topology.api(3);
            ObjectClient client = new ObjectClient(() -> second.object("/"));
            try (Writers writers = new Writers(ledger, new int[] {1, 4_000, 4_000, 4_000, 300_000})) {
                writers.start(3, seed, client);
                Sleep.millis(4_000);

                third.kill();
                empty(third.directory().resolve("meta"));
                third.start();
                assertThat(third.awaitExit(LIMIT)).isNotZero();
                assertThat(third.logTail())
                        .contains("Peer api-3 has lost its Raft log")
                        .contains("This peer must not vote, because its directory is empty")
                        .contains("flare.raft.join = true, a new name in flare.raft.peer")
                        .contains("'flare raft add NEW --replace api-3'");

                // If the emptied peer voted, there would be a majority.
                first.kill();
                Sleep.millis(2_000);
                int before = ledger.acknowledged();
                third.start();
                assertThat(third.awaitExit(LIMIT)).isNotZero();
                Sleep.millis(6_000);
                assertThat(Admin.leads(second)).isFalse();
                assertThat(ledger.acknowledged())
                        .as("acknowledged with one peer of three")
                        .isEqualTo(before);
                first.start().awaitReady();

                long began = System.nanoTime();
                topology.rejoinAsNewPeer(third, "api-4", second);
                double seconds = (System.nanoTime() - began) / 1e9;
                assertThat(third.logTail()).contains("Installing the leader's snapshot");
                assertThat(PeerChangeTest.voters(second)).hasSize(3).noneMatch(id -> id.equals("api-3"));

                // From here on, a majority needs the new peer's vote and log.
                first.kill();
                await().atMost(LIMIT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> client.put("after", new byte[] {1}) == 200);
                writers.stop();
                assertNothingLost(new ObjectClient(() -> third.object("/")));
                Results.of("A11 emptied peer")
                        .with("seed", seed)
                        .with("a voter again after its start (s)", seconds)
                        .with("acknowledged", ledger.acknowledged())
                        .with("of unknown outcome", ledger.unknown())
                        .record();
            }
        }
    }

    private void assertNothingLost(ObjectClient client) throws IOException {
        for (String key : ledger.keys()) {
            assertThat(ledger.verify(key, client.get(key))).as("seed %d", seed).isEmpty();
        }
    }

    private static JsonNode byId(ServerProcess api, int id) throws IOException {
        for (JsonNode node : Admin.status(api).path("nodes")) {
            if (node.path("id").asInt() == id) {
                return node;
            }
        }
        throw new IOException("no node " + id);
    }

    /** Returns the other node with the same address, or a missing JSON node. */
    private static JsonNode successor(ServerProcess api, int id) throws IOException {
        JsonNode old = byId(api, id);
        for (JsonNode node : Admin.status(api).path("nodes")) {
            if (node.path("id").asInt() != id && node.path("url").equals(old.path("url"))) {
                return node;
            }
        }
        return MissingNode.getInstance();
    }

    private static void empty(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            paths.sorted(Comparator.reverseOrder())
                    .filter(path -> !path.equals(root))
                    .forEach(path -> {
                        try {
                            Files.delete(path);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
    }
}
