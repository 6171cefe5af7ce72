package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Raises the number of copies from the default of one, and checks the copies of every chunk on disk.
 */
@Tag("full")
class MoreCopiesTest {

    private static final int OBJECTS = 200;
    private static final int OBJECT_BYTES = 100_000;
    private static final int CHUNK_BYTES = 64 * 1024;

    @TempDir
    Path directory;

    @Test
    void existingObjectsGetAdditionalCopies() throws Exception {
        try (ServerProcess server = new ServerProcess("server", directory.resolve("server"))) {
            server.set("flare.chunk-size", CHUNK_BYTES)
                    .set("flare.repair.interval", "200ms")
                    .start()
                    .awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            for (int i = 0; i < OBJECTS; i++) {
                assertThat(client.put("old/" + i, new Body(i, OBJECT_BYTES).bytes()))
                        .isEqualTo(200);
            }
            assertThat(copiesOfEach(server, 1)).isEqualTo(2 * OBJECTS);
            Admin.post(server, "/admin/settings?copies=3");
            long began = System.nanoTime();
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertThat(copiesOfEach(server, 3)).isEqualTo(2 * OBJECTS));
            Results.of("More copies")
                    .with("chunks from one copy to three", 2 * OBJECTS)
                    .with("took (s)", (System.nanoTime() - began) / 1e9)
                    .record();
            for (int i = 0; i < OBJECTS; i++) {
                Body body = new Body(i, OBJECT_BYTES);
                assertThat(client.get("old/" + i))
                        .hasValueSatisfying(bytes -> assertThat(body.is(bytes)).isTrue());
            }
        }
    }

    @Test
    void firstUploadAfterTheChangeGetsAllCopiesWithoutRepair() throws Exception {
        try (ServerProcess server = new ServerProcess("server", directory.resolve("server"))) {
            server.start().awaitReady();
            Admin.awaitUsableNodes(server, 3);
            Admin.post(server, "/admin/repair/pause");
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            Admin.post(server, "/admin/settings?copies=2");
            assertThat(client.put("new", new Body(1, OBJECT_BYTES).bytes())).isEqualTo(200);
            assertThat(copiesOfEach(server, 2)).isOne();
        }
    }

    /** Waits until each chunk has this many copies, and returns the number of chunks. */
    private static int copiesOfEach(ServerProcess server, int copies) throws Exception {
        return DiskCensus.assertCopies(List.of(server), copies);
    }
}
