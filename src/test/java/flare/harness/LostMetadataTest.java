package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.StartFailedException;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single server loses its metadata directory while it runs. */
@Tag("slow")
class LostMetadataTest {

    private static final String CHUNK_FILES = "flare.data.packs = false";

    private final byte[] body = new byte[600_000];

    @TempDir
    private Path directory;

    LostMetadataTest() {
        new Random(1).nextBytes(body);
    }

    @Test
    void acknowledgesNoWriteWithoutItsMetadataDirectoryAndKeepsTheChunks() throws IOException {
        Path meta = directory.resolve("meta");
        try (EmbeddedServer server = new EmbeddedServer(directory, CHUNK_FILES)) {
            assertThat(server.objects.put("before", body)).isEqualTo(200);

            Path moved = Files.move(meta, directory.resolve("moved"));
            assertReadOnly(server);

            Files.move(moved, meta);
            await().until(() -> server.admin("/health/ready").statusCode() == 200);
            assertThat(server.objects.put("after", body)).isEqualTo(200);

            // The running server may create a file in a directory that is being deleted.
            await().ignoreException(DirectoryNotEmptyException.class)
                    .untilAsserted(() -> DurableFiles.deleteTree(meta));
            assertReadOnly(server);
        }
        assertThat(meta).doesNotExist();
        List<Path> chunks = DurableFiles.files(directory.resolve("data-1/chunks"));
        assertThatThrownBy(() -> new EmbeddedServer(directory, CHUNK_FILES))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContainingAll("is not in " + meta, "Put the metadata directory back");
        assertThat(DurableFiles.files(directory.resolve("data-1/chunks")))
                .isNotEmpty()
                .isEqualTo(chunks);
    }

    /** The first write is sent at once, so it usually arrives before the periodic check. */
    private void assertReadOnly(EmbeddedServer server) throws IOException {
        HttpResponse<String> refused = server.objects.send("PUT", "/object/meanwhile", new byte[1]);
        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.body()).contains("metadata directory").doesNotContain(directory.toString());
        assertThat(server.objects.delete("before")).isEqualTo(503);
        assertThat(server.objects.get("before")).contains(body);
        HttpResponse<String> ready = server.admin("/health/ready");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body()).contains("metadata directory", "Do not restart");
        EmbeddedServer.Result status = server.command("status");
        assertThat(status.status()).isEqualTo(1);
        assertThat(status.output()).contains("PROBLEM", "Do not restart");
    }
}
