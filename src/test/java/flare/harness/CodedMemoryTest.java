package flare.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the parity buffers of concurrent uploads stay within the heap (invariant E11). */
@Tag("full")
class CodedMemoryTest {

    private static final int MIB = 1024 * 1024;
    private static final int CLIENTS = 200;
    /** Without a limit, each upload would allocate 4 MiB for parity, and all together more than the heap. */
    private static final int OBJECT_MEBIBYTES = 8;

    private static final int MAX_ATTEMPTS = 30;
    private static final long RESIDENT_LIMIT = 1_100L * MIB;

    /** Holds every upload back after its first piece, so that all of them are in progress at the same time. */
    private final CountDownLatch allStarted = new CountDownLatch(CLIENTS);

    @Test
    void twoHundredCodedUploadsAtOnceFitIntoHalfAGibibyteOfHeap(@TempDir Path directory) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (ServerProcess server = new ServerProcess("coded-memory", directory.resolve("data")).jvm("-Xmx512m")) {
            server.set("flare.etag", "fast")
                    .set("flare.coding", "4+2")
                    .set("flare.data.nodes", 6)
                    .set("flare.data.port", 0)
                    // The uploads saturate a small machine, where late health probes would take nodes out of service.
                    .set("flare.health.timeout", "30s")
                    .start()
                    .awaitReady();
            Admin.awaitUsableNodes(server, 6);

            List<Future<Integer>> uploads = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                int number = client;
                uploads.add(threads.submit(() -> uploadWithRetries(server, number)));
            }
            int rejections = 0;
            for (Future<Integer> upload : uploads) {
                rejections += upload.get();
            }

            long resident = server.peakResidentBytes();
            Results.of("F4 memory, 4+2")
                    .with("uploads at once", CLIENTS)
                    .with("each (MiB)", OBJECT_MEBIBYTES)
                    .with("SlowDown responses", rejections)
                    .with("peak resident (MiB)", resident / MIB)
                    .record();
            assertThat(resident).isLessThanOrEqualTo(RESIDENT_LIMIT);
            assertThat(server.log()).doesNotContain("OutOfMemoryError");
            for (int number = 0; number < CLIENTS; number += 10) {
                assertStored(server, number);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Repeats an upload after SlowDown, as S3 clients do. Returns the number of rejected attempts. */
    private int uploadWithRetries(ServerProcess server, int number) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            HttpURLConnection connection = send(server, number, attempt == 0);
            if (connection.getResponseCode() == 200) {
                return attempt;
            }
            assertThat(new String(connection.getErrorStream().readAllBytes(), UTF_8))
                    .contains("SlowDown");
        }
        throw new AssertionError("Upload " + number + " was rejected " + MAX_ATTEMPTS + " times");
    }

    private HttpURLConnection send(ServerProcess server, int number, boolean firstAttempt)
            throws IOException, InterruptedException {
        HttpURLConnection connection = (HttpURLConnection)
                server.object("/object/coded-" + number).toURL().openConnection();
        connection.setRequestMethod("PUT");
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(OBJECT_MEBIBYTES * MIB);
        byte[] piece = piece(number);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(piece);
            if (firstAttempt) {
                allStarted.countDown();
                assertThat(allStarted.await(2, TimeUnit.MINUTES)).isTrue();
            }
            for (int sent = 1; sent < OBJECT_MEBIBYTES; sent++) {
                out.write(piece);
            }
        }
        return connection;
    }

    private static void assertStored(ServerProcess server, int number) throws IOException {
        byte[] stored = new ObjectClient(() -> server.object("/"))
                .get("coded-" + number)
                .orElseThrow();
        byte[] piece = piece(number);
        assertThat(stored).hasSize(OBJECT_MEBIBYTES * MIB);
        for (int from = 0; from < stored.length; from += MIB) {
            assertThat(Arrays.mismatch(stored, from, from + MIB, piece, 0, MIB)).isEqualTo(-1);
        }
    }

    private static byte[] piece(int number) {
        byte[] piece = new byte[MIB];
        new SplittableRandom(number).nextBytes(piece);
        return piece;
    }
}
