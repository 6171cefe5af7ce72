package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads at 2 KiB per second outlast all timeouts, with default settings and the system's own socket buffers. */
@Tag("full")
class SlowDownloadTest {

    private static final int SECONDS = Integer.getInteger("storm.slow-seconds", 330);
    private static final int BYTES_PER_SECOND = 2048;
    private static final int MIB = 1024 * 1024;

    /** {@code curl --limit-rate} can read this many seconds' worth at once, and then pauses. */
    private static final int BURST_SECONDS = 100;

    @TempDir
    Path directory;

    @Test
    void downloadsAtTwoKibibytesPerSecondAreNotCut() throws Exception {
        byte[] large = new Body(1, 64 * MIB).bytes();
        // Fits the kernel's send buffer, so the server sees an idle connection.
        byte[] medium = new Body(2, MIB).bytes();
        ExecutorService clients = Executors.newCachedThreadPool();
        try (ServerProcess server = new ServerProcess("slow", directory).jvm("-Xmx512m")) {
            server.start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            assertThat(client.put("large", large)).isEqualTo(200);
            assertThat(client.put("medium", medium)).isEqualTo(200);

            List<Callable<byte[]>> downloads = List.of(
                    () -> download(server.object("/object/large"), 1),
                    () -> download(server.object("/object/large"), BURST_SECONDS),
                    () -> download(server.object("/object/medium"), 1));
            List<Future<byte[]>> received = clients.invokeAll(downloads);

            assertThat(received.get(0).get()).isEqualTo(large);
            assertThat(received.get(1).get()).isEqualTo(large);
            assertThat(received.get(2).get()).isEqualTo(medium);
            Results.of("F2 downloads at 2 KiB per second")
                    .with("downloads", downloads.size())
                    .with("complete and correct after (s)", SECONDS)
                    .record();
        } finally {
            clients.shutdownNow();
        }
    }

    /** Reads slowly for the test's duration, then reads the rest at full speed. */
    private static byte[] download(URI object, int pauseSeconds) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (InputStream in = object.toURL().openStream()) {
            for (int second = 0; second < SECONDS; second += pauseSeconds) {
                body.write(in.readNBytes(BYTES_PER_SECOND * pauseSeconds));
                Sleep.millis(1_000L * Math.min(pauseSeconds, SECONDS - second));
            }
            in.transferTo(body);
        }
        return body.toByteArray();
    }
}
