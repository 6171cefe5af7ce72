package flare.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that concurrent coded uploads and degraded reads stay within the heap (invariant E11). Either kind alone
 * succeeds without retries. Both together exceed the memory budget, so some clients get 503 and must retry.
 */
@Tag("full")
class CodedMemoryTest {

    private static final Random JITTER = new Random(Seed.VALUE);
    private static final int MIB = 1024 * 1024;
    private static final int CLIENTS = 200;
    /** One 4+2 stripe with the largest shards. Without a limit, each download would allocate a shard of 4 MiB. */
    private static final int DOWNLOAD_MEBIBYTES = 16;

    /** Several stripes with the smallest shards. Without a limit, each upload would allocate 4 MiB for parity. */
    private static final int UPLOAD_MEBIBYTES = 8;

    private static final int MAX_ATTEMPTS = 15;
    private static final int RESIDENT_LIMIT_MEBIBYTES = 1_100;

    /** Holds every upload back after its headers, so that all of them are in progress at the same time. */
    private final CountDownLatch allStarted = new CountDownLatch(CLIENTS);

    @Test
    void twoHundredUploadsAndTwoHundredDegradedReadsFitIntoHalfAGibibyteOfHeap(@TempDir Path directory)
            throws Exception {
        Path data = directory.resolve("data");
        try (ServerProcess server = new ServerProcess("coded-memory", data)) {
            startWithOneObject(server);
            runAll(CLIENTS, client -> upload(server, client, UPLOAD_MEBIBYTES, allStarted));
            loseTwoDisks(data);
            runAll(CLIENTS, client -> download(server, CLIENTS, DOWNLOAD_MEBIBYTES));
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

    @Test
    void uploadsAndDegradedReadsAtTheSameTimeFitIntoHalfAGibibyteOfHeap(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (ServerProcess server = new ServerProcess("coded-memory-mixed", data)) {
            startWithOneObject(server);
            loseTwoDisks(data);
            Admin.awaitUsableNodes(server, 4);
            AtomicInteger rejected = new AtomicInteger();
            CyclicBarrier together = new CyclicBarrier(2 * CLIENTS);

            runAll(2 * CLIENTS, client -> {
                together.await(2, TimeUnit.MINUTES);
                retryIfBusy(client, rejected, number -> {
                    if (number < CLIENTS) {
                        upload(server, number, UPLOAD_MEBIBYTES, new CountDownLatch(1));
                    } else {
                        download(server, CLIENTS, DOWNLOAD_MEBIBYTES);
                    }
                });
            });
            for (int client = 0; client < CLIENTS; client += 10) {
                download(server, client, UPLOAD_MEBIBYTES);
            }

            long residentMebibytes = server.peakResidentBytes() / MIB;
            Results.of("F4 memory, 4+2, mixed")
                    .with("uploads, and as many downloads with two disks lost, at once", CLIENTS)
                    .with("attempts that were rejected and repeated", rejected.get())
                    .with("peak resident (MiB)", residentMebibytes)
                    .record();
            assertThat(residentMebibytes).isLessThanOrEqualTo(RESIDENT_LIMIT_MEBIBYTES);
            assertThat(server.log()).doesNotContain("OutOfMemoryError");
        }
    }

    private static void startWithOneObject(ServerProcess server) throws Exception {
        // Use the launcher's garbage collector, which needs more heap for large arrays than the one in other tests.
        server.jvm("-Xmx512m", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:G1HeapRegionSize=4m")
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
    }

    private static void loseTwoDisks(Path data) throws IOException {
        for (String disk : List.of("data-2", "data-5")) {
            Files.move(data.resolve(disk), data.resolveSibling(disk));
        }
    }

    /** Repeats a transfer after a 503 response, as S3 clients do. Any other failure ends the test. */
    private static void retryIfBusy(int client, AtomicInteger rejected, Transfer transfer) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                transfer.run(client);
                return;
            } catch (BusyException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                rejected.incrementAndGet();
                Thread.sleep(JITTER.nextLong(1000L * attempt, 2000L * attempt));
            }
        }
    }

    private static final class BusyException extends IOException {
        BusyException(String message) {
            super(message);
        }
    }

    private interface Transfer {
        void run(int client) throws Exception;
    }

    private static void runAll(int clients, Transfer transfer) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int client = 0; client < clients; client++) {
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
            String message = connection.getRequestMethod() + " returned " + connection.getResponseCode() + ": "
                    + new String(connection.getErrorStream().readAllBytes(), UTF_8);
            throw connection.getResponseCode() == 503 ? new BusyException(message) : new IOException(message);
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
