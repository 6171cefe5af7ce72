package flare.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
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

/**
 * Checks that concurrent coded uploads and degraded reads stay within the heap (invariant E11), and that they all
 * succeed although the clients never retry.
 */
@Tag("full")
class CodedMemoryTest {

    private static final int MIB = 1024 * 1024;
    private static final int CLIENTS = 200;
    /** One 4+2 stripe with the largest shards. Without a limit, each download would allocate a shard of 4 MiB. */
    private static final int DOWNLOAD_MEBIBYTES = 16;

    /** Several stripes with the smallest shards. Without a limit, each upload would allocate 4 MiB for parity. */
    private static final int UPLOAD_MEBIBYTES = 8;

    private static final int RESIDENT_LIMIT_MEBIBYTES = 1_100;

    /** Holds every upload back after its headers, so that all of them are in progress at the same time. */
    private final CountDownLatch allStarted = new CountDownLatch(CLIENTS);

    @Test
    void twoHundredUploadsAndTwoHundredDegradedReadsFitIntoHalfAGibibyteOfHeap(@TempDir Path directory)
            throws Exception {
        Path data = directory.resolve("data");
        try (ServerProcess server = new ServerProcess("coded-memory", data)) {
            // The launcher's garbage collector leaves less of the heap usable than the one that other tests use.
            server.jvm("-Xmx512m", "-XX:-UseSerialGC", "-XX:+UseParallelGC")
                    .set("flare.etag", "fast")
                    .set("flare.coding", "4+2")
                    .set("flare.data.nodes", 6)
                    .set("flare.data.port", 0)
                    // The clients saturate a small machine, where late health probes would take nodes out of service.
                    .set("flare.health.timeout", "30s")
                    .start()
                    .awaitReady();
            Admin.awaitUsableNodes(server, 6);
            // An upload to the idle server gets the largest shards, whose reconstruction needs the most memory.
            upload(server, CLIENTS, DOWNLOAD_MEBIBYTES, new CountDownLatch(1));

            runAll(client -> upload(server, client, UPLOAD_MEBIBYTES, allStarted));
            for (String disk : List.of("data-2", "data-5")) {
                Files.move(data.resolve(disk), directory.resolve(disk));
            }
            runAll(client -> download(server, CLIENTS, DOWNLOAD_MEBIBYTES));
            for (int client = 0; client < CLIENTS; client += 10) {
                download(server, client, UPLOAD_MEBIBYTES);
            }

            long residentMebibytes = server.peakResidentBytes() / MIB;
            Results.of("F4 memory, 4+2")
                    .with("uploads, then downloads with two disks lost, at once", CLIENTS)
                    .with("each upload (MiB)", UPLOAD_MEBIBYTES)
                    .with("each download (MiB)", DOWNLOAD_MEBIBYTES)
                    .with("peak resident (MiB)", residentMebibytes)
                    .record();
            assertThat(residentMebibytes).isLessThanOrEqualTo(RESIDENT_LIMIT_MEBIBYTES);
            assertThat(server.log()).doesNotContain("OutOfMemoryError");
        }
    }

    private interface Transfer {
        void run(int client) throws Exception;
    }

    private static void runAll(Transfer transfer) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                int number = client;
                running.add(threads.submit(() -> {
                    transfer.run(number);
                    return null;
                }));
            }
            for (Future<?> one : running) {
                one.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void upload(ServerProcess server, int number, int mebibytes, CountDownLatch started)
            throws IOException, InterruptedException {
        HttpURLConnection connection = connect(server, number);
        connection.setRequestMethod("PUT");
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(mebibytes * MIB);
        byte[] piece = piece(number);
        try (OutputStream out = connection.getOutputStream()) {
            out.flush();
            started.countDown();
            assertThat(started.await(2, TimeUnit.MINUTES)).isTrue();
            for (int sent = 0; sent < mebibytes; sent++) {
                out.write(piece);
            }
        }
        requireOk(connection);
    }

    private static void download(ServerProcess server, int number, int mebibytes) throws IOException {
        HttpURLConnection connection = connect(server, number);
        requireOk(connection);
        byte[] piece = piece(number);
        try (InputStream in = connection.getInputStream()) {
            for (int seen = 0; seen < mebibytes; seen++) {
                assertThat(Arrays.mismatch(in.readNBytes(MIB), piece)).isEqualTo(-1);
            }
            assertThat(in.read()).isEqualTo(-1);
        }
    }

    private static void requireOk(HttpURLConnection connection) throws IOException {
        if (connection.getResponseCode() != 200) {
            throw new AssertionError(connection.getRequestMethod() + " returned " + connection.getResponseCode() + ": "
                    + new String(connection.getErrorStream().readAllBytes(), UTF_8));
        }
    }

    private static HttpURLConnection connect(ServerProcess server, int number) throws IOException {
        return (HttpURLConnection)
                server.object("/object/coded-" + number).toURL().openConnection();
    }

    private static byte[] piece(int number) {
        byte[] piece = new byte[MIB];
        new SplittableRandom(number).nextBytes(piece);
        return piece;
    }
}
