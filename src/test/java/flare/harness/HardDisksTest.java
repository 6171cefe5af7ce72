package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a server on simulated hard disks. The server's log is kept in {@code target}. */
@Tag("full")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class HardDisksTest {

    private static final int OBJECTS = Integer.getInteger("disks.objects", 1_000_000);
    private static final Duration LOAD_TIME = Duration.ofMinutes(Long.getLong("disks.minutes", 20));

    /** A directory that keeps the filled disks for later runs. */
    private static final Optional<Path> FILLED =
            Optional.ofNullable(System.getProperty("disks.filled")).map(Path::of);

    @TempDir
    Path directory;

    @Test
    void snapshotsBulkDeletesAndARebuildCauseNoElectionAndNoFailedRequest() throws Exception {
        try (HardDisks disks = new HardDisks(directory, 12);
                ArchiveLoad load = new ArchiveLoad(disks.server, OBJECTS)) {
            ServerProcess server = disks.server;
            fill(server, load);
            disks.slowDown(150_000_000);
            Path log = Path.of("target", "hard-disks.log");
            Files.deleteIfExists(log);
            server.logTo(log).set("flare.raft.snapshot-entries", 1_000).start().awaitReady();
            // After a change of the ports, the peers first record their new addresses.
            Sleep.millis(10_000);
            long term = term(server);
            long end = System.nanoTime() + LOAD_TIME.toNanos();
            load.start();
            Sleep.millis(30_000);

            // Replacing a voter would end with a deliberate change of the leader.
            int node = lose(disks, diskWithoutVoter(server));
            long copies = copiesOn(server, node);
            Sleep.millis(TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
            load.stop();

            long snapshots = server.log()
                    .lines()
                    .filter(line -> line.contains("Took a snapshot of the metadata"))
                    .count();
            Results.of("twelve hard disks")
                    .with("objects", OBJECTS)
                    .with("minutes", LOAD_TIME.toMinutes())
                    .with("snapshots", snapshots)
                    .with("copies to rebuild", copies)
                    .with("copies left", copiesOn(server, node))
                    .with("latency (ms)", load.millis.toString())
                    .with("failed requests", load.failures.size())
                    .with("elections", term(server) - term)
                    .record();
            assertThat(load.failures).isEmpty();
            assertThat(term(server)).isEqualTo(term);
            assertThat(snapshots).isPositive();
            assertThat(Admin.compareDisks(server).required("lost").asLong()).isZero();
            assertThat(copiesOn(server, node)).isLessThan(copies);
        }
    }

    /** Both runs rebuild about the same number of bytes. */
    @ParameterizedTest
    @ValueSource(ints = {4, 8})
    void recordsTheRateOfARebuild(int remainingDisks) throws IOException {
        try (HardDisks disks = new HardDisks(directory, remainingDisks + 1)) {
            ServerProcess server = disks.server.set("flare.coding", "2+1").set("flare.scrub.enabled", false);
            server.jvm("-XX:TieredStopAtLevel=1").start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            Body body = new Body(Seed.VALUE, 4 << 20);
            int objects = 80 * (remainingDisks + 1);
            for (int i = 0; i < objects; i++) {
                assertThat(client.put("key-" + i, body.bytes())).isEqualTo(200);
            }
            server.stop();
            disks.slowDown(20_000_000);
            server.start().awaitReady();

            int node = lose(disks, server.disks().get(remainingDisks));
            long began = System.nanoTime();
            long copies = copiesOn(server, node);
            await().atMost(Duration.ofMinutes(10))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> copiesOn(server, node) == 0);

            Results.of("rebuild onto " + remainingDisks + " hard disks")
                    .with("shards", copies)
                    .with("seconds", (System.nanoTime() - began) / 1e9)
                    .record();
            assertThat(Admin.compareDisks(server).required("missing").asLong()).isZero();
        }
    }

    private void fill(ServerProcess server, ArchiveLoad load) throws Exception {
        if (FILLED.filter(Files::exists).isPresent()) {
            Programs.run("cp", "-a", FILLED.get() + "/.", directory.toString());
            return;
        }
        server.start().awaitReady();
        load.fill();
        server.stop();
        if (FILLED.isPresent()) {
            Programs.run("cp", "-a", directory.toString(), FILLED.get().toString());
        }
    }

    private static Path diskWithoutVoter(ServerProcess server) {
        return server.disks().stream()
                .filter(disk -> Files.notExists(disk.resolve("meta")))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the id of the disk's node. */
    private static int lose(HardDisks disks, Path disk) throws IOException {
        int node = findNode(disks.server, "directory", disk.toString())
                .required("id")
                .asInt();
        disks.unmount(disk);
        Admin.post(disks.server, "/admin/nodes/" + node + "/lost?force=true");
        return node;
    }

    private static long copiesOn(ServerProcess server, int node) throws IOException {
        return findNode(server, "id", Integer.toString(node)).required("copies").asLong();
    }

    private static JsonNode findNode(ServerProcess server, String field, String value) throws IOException {
        return Admin.get(server, "/admin/status").required("nodes").findParents("url").stream()
                .filter(node -> node.path(field).asText().equals(value))
                .findFirst()
                .orElseThrow();
    }

    private static long term(ServerProcess server) throws IOException {
        return Admin.get(server, "/admin/status")
                .required("raft")
                .required("term")
                .asLong();
    }
}
