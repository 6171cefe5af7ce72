package flare.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that memory use is bounded by the settings, regardless of client behavior. */
@Tag("full")
class MemoryTest {

    private static final int MIB = 1024 * 1024;
    private static final int OBJECT_BYTES = Integer.getInteger("storm.transfer-mebibytes", 64) * MIB;
    private static final int CLIENTS = 200;
    private static final int COPIED_CLIENTS = 50;
    private static final int CROWD = 500;
    private static final long RESIDENT_LIMIT = 1_100L * MIB;

    @TempDir
    Path directory;

    @Test
    void twoHundredUploadsAndDownloadsAtOnceFitIntoHalfAGibibyteOfHeap() throws Exception {
        try (ServerProcess server = new ServerProcess("memory", directory.resolve("data")).jvm("-Xmx512m")) {
            server.set("flare.etag", "fast").start().awaitReady();
            AtomicLong moved = new AtomicLong();
            assertThat(all(CLIENTS, i -> upload(server, i, OBJECT_BYTES, moved)))
                    .isEmpty();
            assertThat(all(CLIENTS, i -> download(server, i, moved))).isEmpty();
            long resident = server.peakResidentBytes();
            Results.of("F4 memory")
                    .with("uploads, then downloads, at once", CLIENTS)
                    .with("each (MiB)", OBJECT_BYTES / MIB)
                    .with("peak resident (MiB)", resident / MIB)
                    .record();
            assertThat(resident).isLessThanOrEqualTo(RESIDENT_LIMIT);
        }
    }

    /** Uses the heap size that the launcher chooses on a machine with 1 GiB. */
    @Test
    void returnsSlowDownWhenClientsExceedSmallHeap() throws Exception {
        try (ServerProcess server = new ServerProcess("small", directory.resolve("data")).jvm("-Xmx400m")) {
            server.set("flare.etag", "fast").start().awaitReady();
            AtomicLong moved = new AtomicLong();

            List<String> failures = all(CROWD, i -> upload(server, i, 4 * MIB, moved));

            assertThat(failures).hasSizeLessThan(CROWD - 100).allMatch(failure -> failure.contains("SlowDown"));
            upload(server, CROWD, OBJECT_BYTES, moved);
            download(server, CROWD, moved);
        }
    }

    @Test
    void fiftyUploadsWithOneThrottledCopyFitIntoHeap() throws Exception {
        try (Topology topology = new Topology(directory, 1, 3, 3);
                TcpProxy slow = new TcpProxy(topology.data(3).ports().data())) {
            slow.toTarget().throttle(MIB);
            ServerProcess api = topology.api(1);
            api.jvm("-Xmx512m").set("flare.etag", "fast").set("flare.data-nodes.2", slow.url());
            // The uploads saturate a small machine, where late health probes would take nodes out of service.
            api.set("flare.health.timeout", "30s");
            topology.start();
            // The API node is ready with two data nodes, but the throttled one must take part from the start.
            Admin.awaitUsableNodes(api, 3);
            AtomicLong moved = new AtomicLong();
            assertThat(all(COPIED_CLIENTS, i -> upload(api, i, OBJECT_BYTES, moved)))
                    .as(api::logTail)
                    .isEmpty();
            long resident = api.peakResidentBytes();
            Results.of("F4 memory, 3 copies, one throttled")
                    .with("uploads at once", COPIED_CLIENTS)
                    .with("each (MiB)", OBJECT_BYTES / MIB)
                    .with("peak resident (MiB)", resident / MIB)
                    .record();
            assertThat(resident).isLessThanOrEqualTo(RESIDENT_LIMIT);
            assertThat(all(COPIED_CLIENTS, i -> download(api, i, moved))).isEmpty();
        }
    }

    private interface Transfer {
        void run(int number) throws IOException;
    }

    /** Runs the transfers concurrently and returns their failures. */
    private static List<String> all(int count, Transfer transfer) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int number = i;
                running.add(threads.submit(() -> {
                    transfer.run(number);
                    return null;
                }));
            }
            List<String> failures = new ArrayList<>();
            for (Future<?> one : running) {
                try {
                    one.get();
                } catch (java.util.concurrent.ExecutionException e) {
                    failures.add(String.valueOf(e.getCause()));
                }
            }
            return failures;
        } finally {
            threads.shutdownNow();
        }
    }

    private static void upload(ServerProcess server, int number, int bytes, AtomicLong moved) throws IOException {
        HttpURLConnection connection = connection(server, number);
        connection.setRequestMethod("PUT");
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(bytes);
        byte[] piece = piece(number);
        try (var out = connection.getOutputStream()) {
            for (int sent = 0; sent < bytes; sent += piece.length) {
                out.write(piece);
                moved.addAndGet(piece.length);
            }
        }
        if (connection.getResponseCode() != 200) {
            String said = new String(connection.getErrorStream().readAllBytes(), UTF_8);
            throw new IOException("PUT " + number + ": " + connection.getResponseCode() + " " + said);
        }
    }

    private static void download(ServerProcess server, int number, AtomicLong moved) throws IOException {
        byte[] piece = piece(number);
        try (InputStream in = connection(server, number).getInputStream()) {
            for (int seen = 0; seen < OBJECT_BYTES; seen += piece.length) {
                byte[] read = in.readNBytes(piece.length);
                if (!java.util.Arrays.equals(read, piece)) {
                    throw new IOException("GET " + number + ": other bytes at " + seen);
                }
                moved.addAndGet(piece.length);
            }
        }
    }

    private static HttpURLConnection connection(ServerProcess server, int number) throws IOException {
        return (HttpURLConnection)
                server.object("/object/memory-" + number).toURL().openConnection();
    }

    private static byte[] piece(int number) {
        byte[] piece = new byte[MIB];
        new SplittableRandom(number).nextBytes(piece);
        return piece;
    }
}
