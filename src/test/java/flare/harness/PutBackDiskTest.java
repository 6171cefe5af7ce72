package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a data node's disk from an image that is too recent for the node's start counter to reveal the rollback. One
 * image is taken while the node runs, and one during its previous run with all processes stopped. The missing copies
 * are never read, and scrubbing is disabled.
 */
@Tag("full")
class PutBackDiskTest {

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int OBJECT_BYTES = 2 * CHUNK_BYTES + 1;
    private static final int OBJECTS = 150;
    private static final int COPIES = 2;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Map<String, Body> stored = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void recreatesCopiesMissingFromRestoredImage() throws Exception {
        try (Topology topology = new Topology(directory, 1, 4, COPIES)) {
            topology.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.scrub.enabled", false)
                    .set("flare.repair.interval", "200ms")
                    .start();
            ServerProcess api = topology.api(1);
            ServerProcess node = topology.data(2);
            ObjectClient client = new ObjectClient(() -> api.object("/"));
            put(client, "before");
            Path image = directory.resolve("image");
            try (RawPut slow = new RawPut(api.object("/"), "slow", new byte[OBJECT_BYTES])) {
                slow.sendUpTo(CHUNK_BYTES / 2);
                copy(node, image);
                put(client, "since");
                assertThat(client.delete("before/0")).isEqualTo(204);
                stored.remove("before/0");
                node.kill();
                Set<String> lacks = putBack(node, image);
                long started = System.nanoTime();
                node.start().awaitLive();
                awaitWhole(api, "taken while it ran", lacks, started);
            }

            node.stop();
            copy(node, image);
            node.start().awaitLive();
            topology.awaitReady();
            put(client, "later");
            topology.all().forEach(ServerProcess::stop);
            Set<String> lacks = putBack(node, image);
            long started = System.nanoTime();
            topology.start();
            awaitWhole(api, "of the start before", lacks, started);

            for (Map.Entry<String, Body> one : stored.entrySet()) {
                assertThat(client.get(one.getKey()))
                        .as(one.getKey())
                        .hasValueSatisfying(
                                bytes -> assertThat(one.getValue().is(bytes)).isTrue());
            }
            DiskCensus.awaitExact(() -> api, directory, LIMIT);
            assertThat(DiskCensus.assertCopies(topology.datas(), COPIES)).isPositive();
        }
    }

    private void put(ObjectClient client, String group) throws IOException {
        for (int i = 0; i < OBJECTS; i++) {
            Body body = new Body(stored.size(), OBJECT_BYTES);
            String key = group + "/" + i;
            assertThat(client.put(key, body.bytes())).isEqualTo(200);
            stored.put(key, body);
        }
    }

    /** Copies the node's directory. Files that are deleted during the copy are omitted, as in a snapshot. */
    private static void copy(ServerProcess node, Path image) throws IOException, InterruptedException {
        new ProcessBuilder("cp", "-a", node.directory().toString(), image.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        assertThat(image).isNotEmptyDirectory();
    }

    /** Restores the image and returns the chunks that the node lost as a result. */
    private static Set<String> putBack(ServerProcess node, Path image) throws IOException {
        Path away = image.resolveSibling("away-" + System.nanoTime());
        Set<String> lacks = DiskCensus.chunkNames(node.directory());
        Files.move(node.directory(), away);
        Files.move(image, node.directory());
        lacks.removeAll(DiskCensus.chunkNames(node.directory()));
        // Delete the old directory so that later scans do not count its files.
        deleteAll(away);
        assertThat(lacks).as("chunks that the image lacks").isNotEmpty();
        return lacks;
    }

    private static void deleteAll(Path directory) throws IOException {
        try {
            assertThat(new ProcessBuilder("rm", "-r", directory.toString())
                            .inheritIO()
                            .start()
                            .waitFor())
                    .isZero();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private static void awaitWhole(ServerProcess api, String image, Set<String> lacks, long started) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    JsonNode disks = Admin.compareDisks(api.admin("/"));
                    assertThat(disks.path("missing").asLong()).as("%s", disks).isZero();
                    assertThat(disks.path("notAsked")).as("%s", disks).isEmpty();
                    assertThat(Admin.left(api, "heal")).isZero();
                });
        Results.of("I15 a disk put back from an image " + image)
                .with("copies lacking", lacks.size())
                .with("all made again after its start (s)", (System.nanoTime() - started) / 1e9)
                .record();
    }
}
