package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.MetadataSize;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class InlineBudgetTest {

    private static final int OBJECTS = 40;
    private static final int OBJECT_BYTES = 4096;

    /** The first snapshot must follow the fill. Otherwise, the budget could send some of its objects to the data node. */
    private static final String SETTINGS = "flare.raft { inline-budget = 100KiB, snapshot-entries = 200 }";

    @Test
    void smallObjectsGoToTheDataNodesOnceTheMetadataIsLarge(@TempDir Path directory) throws IOException {
        try (EmbeddedServer server = new EmbeddedServer(directory, SETTINGS)) {
            assertThat(server.objects.put("first", body(0))).isEqualTo(200);
            assertThat(countChunks(server)).isZero();
            for (int number = 1; number <= OBJECTS; number++) {
                assertThat(server.objects.put("fill/" + number, body(number))).isEqualTo(200);
            }
            assertThat(server.metric("flare_metadata_inline_stopped")).isZero();
            // The empty objects cause a snapshot, which writes the others to the tables.
            await().atMost(Duration.ofMinutes(2)).until(() -> {
                for (int number = 0; number < OBJECTS; number++) {
                    server.objects.put("empty", new byte[0]);
                }
                return server.metric("flare_metadata_size_bytes") > OBJECTS * OBJECT_BYTES;
            });
            assertThat(server.metric("flare_metadata_inline_stopped")).isEqualTo(1);

            long before = countChunks(server);
            assertThat(server.objects.put("packed", body(0))).isEqualTo(200);
            assertThat(server.objects.put("tiny", new byte[64])).isEqualTo(200);
            assertThat(countChunks(server)).isEqualTo(before + 1);
            assertThat(server.objects.get("packed")).hasValue(body(0));
            assertThat(server.objects.get("first")).hasValue(body(0));
            assertThat(server.command("doctor", "--all").output()).contains("new small objects go to the data nodes");
        }
    }

    @Test
    void theBudgetIsAtMostATenthOfTheDisk() {
        assertThat(MetadataSize.onDisk(0, 8L << 30, 20L << 30).inlineBudgetBytes())
                .isEqualTo(2L << 30);
        assertThat(MetadataSize.onDisk(0, 8L << 30, 1L << 40).inlineBudgetBytes())
                .isEqualTo(8L << 30);
        assertThat(MetadataSize.onDisk(0, 8L << 30, 1L << 30).inlineBudgetBytes())
                .isEqualTo(256L << 20);
    }

    private static byte[] body(int number) {
        return new Body(Seed.VALUE + number, OBJECT_BYTES).bytes();
    }

    private static long countChunks(EmbeddedServer server) throws IOException {
        return server.json("/admin/status").at("/counts/chunks").asLong(-1);
    }
}
