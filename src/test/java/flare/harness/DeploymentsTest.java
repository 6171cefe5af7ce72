package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads and downloads objects on each recommended deployment. Untagged, so that {@code mvn verify} starts real servers. */
class DeploymentsTest {

    /** An empty object, small objects, an erasure-coded one, and one with several chunks. */
    private static final List<Integer> SIZES = List.of(0, 100, 16 << 10, 1 << 20, (17 << 20) + 1);

    @TempDir
    Path directory;

    @Test
    void storesObjectsOnOneServer() throws IOException {
        try (ServerProcess server = new ServerProcess("server", directory.resolve("server"))) {
            server.start().awaitReady();
            assertRoundTrips(new ObjectClient(() -> server.object("/")));
        }
    }

    @Test
    void storesObjectsAndBacksUpTheMetadataOnSixDisks() throws IOException {
        try (Topology server = Topology.sixDisks(directory)) {
            assertRoundTrips(server.set("flare.backup.interval", "2s").start().client());
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(Admin.get(server.api(1), "/admin/status?scope=cluster")
                                    .toString())
                            .containsPattern("the newest backup is [^\"]*/meta.backups/"));
        }
    }

    /** The client uses the machines in turn, so it reads each object from another machine than it wrote it to. */
    @Test
    void storesObjectsOnThreeMachines() throws IOException {
        try (Topology cluster = Topology.threeMachines(directory)) {
            assertRoundTrips(cluster.start().client());
        }
    }

    private static void assertRoundTrips(ObjectClient client) throws IOException {
        for (int size : SIZES) {
            String key = "size-" + size;
            Body body = new Body(Seed.VALUE, size);
            assertThat(client.put(key, body.bytes())).as(key).isEqualTo(200);
            assertThat(client.get(key).map(body::is)).as(key).contains(true);
        }
    }
}
