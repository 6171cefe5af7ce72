package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads a multi-chunk object from many clients while it is continuously overwritten. Each read must return exactly one
 * version, which must match the response's ETag.
 */
@Tag("full")
class ReadAtomicityTest {

    private static final int READS = Integer.getInteger("storm.atomic-reads", 5_000);
    private static final int READERS = 4;
    private static final int VERSIONS = 16;
    private static final int OBJECT_BYTES = 8 * 1024 * 1024;
    /** Together, the writers overwrite the object ten times per second if the machine is fast enough. */
    private static final int WRITERS = 3;

    private static final Duration CHANGE_EVERY = Duration.ofMillis(300);
    /** Limits the readers, which would otherwise starve the writers of CPU time. */
    private static final int READS_A_CHANGE = 2;

    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, byte[]> bodies = new ConcurrentHashMap<>();
    private final AtomicInteger begun = new AtomicInteger();
    private final Semaphore mayRead = new Semaphore(0);
    private final AtomicInteger changes = new AtomicInteger();
    private final ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();

    @Test
    void eachReadReturnsOneVersion() throws Exception {
        long seed = Seed.VALUE;
        try (Topology topology = new Topology(directory, 2, 3, 2)) {
            // The test runs for minutes, so full JIT compilation pays off.
            topology.all().forEach(process -> process.jvm("-XX:TieredStopAtLevel=4"));
            topology.set("flare.chunk-size", 1024 * 1024)
                    .set("flare.data.trash-ttl", "1s")
                    .set("flare.repair.interval", "500ms")
                    .start();
            List<URI> objects = topology.apis().stream()
                    .map(api -> api.object("/object/changes"))
                    .toList();
            List<byte[]> versions = new ArrayList<>();
            for (int i = 0; i < VERSIONS; i++) {
                versions.add(new Body(seed + i, OBJECT_BYTES).bytes());
                write(objects.get(0), versions.get(i));
            }
            List<Thread> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                URI object = objects.get(i % objects.size());
                Thread reader = new Thread(() -> read(object), "reader-" + i);
                reader.start();
                readers.add(reader);
            }
            long began = System.nanoTime();
            try (Overwriters changing = new Overwriters(objects, versions)) {
                for (Thread reader : readers) {
                    reader.join();
                }
                changing.stop();
            }
            Results.of("D3 read atomicity")
                    .with("seed", seed)
                    .with("reads of 8 MiB", READS)
                    .with("overwrites", changes.get())
                    .with("overwrites a second", changes.get() * 1e9 / (System.nanoTime() - began))
                    .with("mixed or failed", wrong.size())
                    .record();
        }
        assertThat(wrong).as("seed %d", seed).isEmpty();
    }

    private final class Overwriters extends Load {

        Overwriters(List<URI> objects, List<byte[]> versions) {
            for (int i = 0; i < WRITERS; i++) {
                URI object = objects.get(i % objects.size());
                begin("overwriter-" + i, () -> run(object, versions));
            }
        }

        private void run(URI object, List<byte[]> versions) {
            long due = System.nanoTime();
            while (!isStopped()) {
                mayRead.release(READS_A_CHANGE);
                try {
                    write(object, versions.get(changes.get() % VERSIONS));
                } catch (IOException | InterruptedException e) {
                    wrong.add(e.toString());
                }
                due += CHANGE_EVERY.toNanos();
                Sleep.millis(Math.max(0, (due - System.nanoTime()) / 1_000_000));
            }
        }
    }

    private void write(URI object, byte[] body) throws IOException, InterruptedException {
        HttpResponse<Void> response = http.send(
                HttpRequest.newBuilder(object)
                        .timeout(Duration.ofSeconds(30))
                        .PUT(BodyPublishers.ofByteArray(body))
                        .build(),
                BodyHandlers.discarding());
        assertThat(response.statusCode()).isEqualTo(200);
        bodies.put(etag(response), body);
        changes.incrementAndGet();
    }

    private void read(URI object) {
        while (begun.getAndIncrement() < READS) {
            mayRead.acquireUninterruptibly();
            try {
                HttpResponse<byte[]> response = http.send(
                        HttpRequest.newBuilder(object)
                                .timeout(Duration.ofSeconds(30))
                                .build(),
                        BodyHandlers.ofByteArray());
                byte[] expected = bodies.get(etag(response));
                if (response.statusCode() != 200 || !Arrays.equals(response.body(), expected)) {
                    wrong.add("status " + response.statusCode() + ", " + response.body().length + " bytes under ETag "
                            + etag(response));
                }
            } catch (IOException | InterruptedException e) {
                wrong.add(e.toString());
            }
        }
    }

    private static String etag(HttpResponse<?> response) {
        return response.headers().firstValue("ETag").orElse("none");
    }
}
