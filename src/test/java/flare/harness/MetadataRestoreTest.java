package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.FlareCommand;
import flare.testing.Results;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores the metadata from a backup after a total loss. Objects in the backup whose chunks still exist must be
 * intact. Objects deleted since the backup must either fail or be intact, and never return other bytes. Nothing may be
 * deleted from the disks until the operator confirms.
 */
@Tag("full")
class MetadataRestoreTest {

    private static final int OBJECT_BYTES = 300_000;
    private static final int OBJECTS = 30;
    private static final int COPIES = 2;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final StringWriter said = new StringWriter();

    @TempDir
    Path directory;

    @Test
    void restoresObjectsAndDeletesNothingUntilOperatorConfirms() throws Exception {
        try (Topology topology = new Topology(directory, 1, 4, COPIES)) {
            Cluster flare =
                    new Cluster(topology.set("flare.chunk-size", 128 * 1024).set("flare.data.packs", false));
            flare.put("kept", 0);
            Set<Path> kept = chunks();
            flare.put("deleted", 1);
            Path backup = flare.export();
            flare.put("later", 2);
            flare.moveAway(1, 2);
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(flare.client.delete("deleted/" + i)).isEqualTo(204);
            }
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.reclaim(flare.api).path("complete").asBoolean());
            flare.api.kill();
            assertThat(flare.importing(backup)).isEqualTo(1);
            assertThat(said.toString()).contains("because it is not empty");
            flare.loseMetadata();

            Path damaged = directory.resolve("damaged.tar");
            byte[] bytes = Files.readAllBytes(backup);
            bytes[bytes.length / 2] ^= 4;
            Files.write(damaged, bytes);
            assertThat(flare.importing(damaged)).isEqualTo(1);
            assertThat(said.toString()).contains("Nothing was imported: ");
            Set<Path> chunks = chunks();
            assertThat(kept.stream()
                            .filter(file -> !chunks.contains(file))
                            .collect(Collectors.groupingBy(Path::getFileName, Collectors.counting())))
                    .as("a chunk of which every copy was moved")
                    .containsValue((long) COPIES);
            flare.restore(backup);

            assertThat(Admin.status(flare.api).path("cluster").path("epoch").asInt())
                    .isEqualTo(1);
            int whole = 0;
            int refused = 0;
            int moved = 0;
            for (int i = 0; i < OBJECTS; i++) {
                try {
                    assertThat(flare.client.get("kept/" + i)).hasValue(body(0, i));
                } catch (IOException e) {
                    moved++;
                }
                assertThat(flare.client.get("later/" + i)).isEmpty();
                try {
                    Optional<byte[]> found = flare.client.get("deleted/" + i);
                    assertThat(found).hasValue(body(1, i));
                    whole++;
                } catch (IOException e) {
                    refused++;
                }
            }
            flare.put("after", 3);
            int written = OBJECTS * 3 * COPIES;
            Sleep.millis(3_000);
            assertThat(chunks())
                    .as("before the operator confirms")
                    .containsAll(chunks)
                    .hasSizeGreaterThanOrEqualTo(chunks.size() + written);
            assertThat(run("reclaim", "--admin", flare.api.admin("").toString()))
                    .isEqualTo(1);
            assertThat(said.toString()).contains("nothing is deleted from disks because the metadata was restored");
            assertThat(Admin.post(flare.api, "/admin/fsck").path("problems").asLong())
                    .isZero();

            flare.resumeUntilDisksHave(2 * written);
            await().atMost(LIMIT)
                    .until(() -> Admin.status(flare.api)
                                    .path("counts")
                                    .path("repairs")
                                    .asLong()
                            == 0);
            flare.assertWhole("kept", 0);
            flare.assertWhole("after", 3);
            flare.api.stop();
            flare.api.start().awaitReady();
            assertThat(flare.client.get("after/0")).hasValue(body(3, 0));
            Results.of("E10 metadata restored")
                    .with("objects of the backup", OBJECTS)
                    .with("whole once moved chunks were found again", moved)
                    .with("deleted since the backup: refused", refused)
                    .with("deleted since the backup: whole", whole)
                    .with("chunks kept until resumed", chunks.size())
                    .with("chunks of lost sessions deleted then", chunks.size() - written)
                    .record();
        }
    }

    @Test
    void restoresIdentitiesImportedVersionsAndChangeLogs() throws Exception {
        try (Topology topology = new Topology(directory, 1, 2, COPIES)) {
            Cluster flare = new Cluster(topology);
            GoldenIdentities.write(flare.api.admin("/"));
            new GoldenImport(new GoldenServer(flare.api.object("/"))).write();
            GoldenEvents before = new GoldenEvents(flare.api.object("/"), flare.api.admin("/"));
            before.write();
            String cursor = before.readFeed().cursor();
            Path backup = flare.export();
            flare.api.kill();
            flare.loseMetadata();

            flare.restore(backup);

            GoldenIdentities.assertIntact(flare.api.admin("/"));
            new GoldenImport(new GoldenServer(flare.api.object("/"))).assertIntact();
            GoldenEvents after = new GoldenEvents(flare.api.object("/"), flare.api.admin("/"));
            after.assertIntact();
            after.assertExpired(cursor);
        }
    }

    /**
     * The second restore has no record of the writes after the first restore, but their files are still on the disks.
     */
    @Test
    void restoringBackupTwiceReusesNoIds() throws Exception {
        try (Topology topology = new Topology(directory, 1, 2, COPIES)) {
            Cluster flare = new Cluster(topology);
            flare.put("kept", 0);
            Path backup = flare.export();
            for (int restore = 1; restore <= 2; restore++) {
                flare.api.kill();
                flare.loseMetadata();
                flare.restore(backup);
                flare.put("after", restore);
            }
            assertThat(chunks()).hasSize(3 * OBJECTS * COPIES);

            flare.resumeUntilDisksHave(2 * OBJECTS * COPIES);
            flare.assertWhole("kept", 0);
            flare.assertWhole("after", 2);
        }
    }

    @Test
    void restoreFindsShardsThatWereMovedAfterTheBackup() throws Exception {
        int shards = 3 * OBJECTS;
        try (Topology topology = new Topology(directory, 1, 5, COPIES)) {
            Cluster flare = new Cluster(topology.set("flare.coding", "2+1").set("flare.data.packs", false));
            flare.put("kept", 0);
            assertThat(Admin.storesParity(flare.api)).isTrue();
            Path backup = flare.export();
            Admin.post(flare.api, "/admin/rebalance/cancel");
            flare.moveAway(1, 2);
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.reclaim(flare.api).path("complete").asBoolean() && chunks().size() == shards);
            flare.api.kill();
            flare.loseMetadata();
            flare.restore(backup);
            assertThatThrownBy(() -> flare.assertWhole("kept", 0))
                    .as("a stripe that had two shards on the drained nodes")
                    .isInstanceOf(IOException.class);

            Admin.post(flare.api, "/admin/repair/resume?orphans=true");

            await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
                flare.assertWhole("kept", 0);
                assertThat(Admin.status(flare.api).at("/counts/repairs").asLong(-1))
                        .isZero();
                assertThat(chunks()).hasSize(shards);
            });
            topology.data(3).kill();
            flare.assertWhole("kept", 0);
        }
    }

    /** Data nodes and a single API process that holds the metadata, with short repair and sweep intervals. */
    private final class Cluster {
        private final ServerProcess api;
        private final ObjectClient client;

        private Cluster(Topology topology) {
            this.api = topology.api(1);
            this.client = new ObjectClient(() -> api.object("/"));
            topology.set("flare.repair.interval", "300ms")
                    .set("flare.repair.orphan-interval", "1s")
                    .set("flare.data.trash-ttl", "1s")
                    .start();
        }

        private void put(String prefix, int kind) throws IOException {
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(client.put(prefix + "/" + i, body(kind, i))).isEqualTo(200);
            }
        }

        private void assertWhole(String prefix, int kind) throws IOException {
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(client.get(prefix + "/" + i)).hasValue(body(kind, i));
            }
        }

        /** Drains the nodes until they are empty, and then lets them accept copies again. */
        private void moveAway(int... nodes) throws IOException {
            for (int node : nodes) {
                Admin.post(api, "/admin/nodes/" + node + "/draining");
            }
            await().atMost(LIMIT).until(() -> {
                for (JsonNode node : Admin.status(api).path("nodes")) {
                    if (node.path("state").asText().equals("draining")
                            && node.path("copies").asLong() > 0) {
                        return false;
                    }
                }
                return true;
            });
            for (int node : nodes) {
                Admin.post(api, "/admin/nodes/" + node + "/active");
            }
        }

        private Path export() {
            Path backup = directory.resolve("backup.tar");
            String admin = api.admin("").toString();
            assertThat(run("metadata", "export", backup.toString(), "--admin", admin))
                    .as(said.toString())
                    .isZero();
            return backup;
        }

        private int importing(Path file) {
            return run(
                    "metadata",
                    "import",
                    file.toString(),
                    "--dir",
                    api.directory().toString(),
                    "--peer",
                    "api-1@127.0.0.1:" + api.ports().raft());
        }

        private void loseMetadata() throws IOException {
            delete(api.directory().resolve("meta"));
        }

        private void restore(Path backup) {
            assertThat(importing(backup)).as(said.toString()).isZero();
            api.start().awaitReady();
        }

        /** Resumes deletion and waits until the given number of chunks is left. */
        private void resumeUntilDisksHave(int chunks) throws IOException {
            JsonNode status = Admin.post(api, "/admin/repair/resume?orphans=true");
            assertThat(status.path("state").asText()).isEqualTo("running");
            await().atMost(LIMIT).until(() -> chunks().size() == chunks);
        }
    }

    private int run(String... words) {
        said.getBuffer().setLength(0);
        PrintWriter both = new PrintWriter(said, true);
        return FlareCommand.create().setOut(both).setErr(both).execute(words);
    }

    private static byte[] body(int kind, int number) {
        return new Body(kind * 1_000L + number, OBJECT_BYTES).bytes();
    }

    /** Returns the chunk files outside the trash. */
    private Set<Path> chunks() throws IOException {
        return DiskCensus.chunkFiles(directory).stream()
                .filter(file -> !file.toString().contains("/trash/"))
                .collect(Collectors.toSet());
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            paths.sorted(Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.delete(path);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
