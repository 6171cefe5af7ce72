package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/** Fills a server with numbered objects, and then reads, lists, adds and deletes objects. It never retries. */
final class ArchiveLoad extends Load {

    private static final int FILL_CLIENTS = 128;
    private static final int BULK = 1_000;

    /** Only the objects whose number has this remainder modulo 7 are deleted. */
    private static final int DELETED = 3;

    private interface Request {
        void send(SplittableRandom random) throws IOException;
    }

    final List<String> failures = new CopyOnWriteArrayList<>();
    final Map<String, LongSummaryStatistics> millis = new ConcurrentSkipListMap<>();

    private final ServerProcess server;
    private final ObjectClient client;
    private final int objects;
    private final AtomicInteger deleted = new AtomicInteger();

    ArchiveLoad(ServerProcess server, int objects) {
        this.server = server;
        this.client = new ObjectClient(() -> server.object("/"));
        this.objects = objects;
    }

    /** Keys are scattered, so that consecutive numbers share no block of the metadata. */
    private static String key(int number) {
        return Long.toHexString(new SplittableRandom(number).nextLong());
    }

    private static Body body(int number) {
        return new Body(number, number % 2_000 == 0 ? 4 << 20 : number % 10 == 0 ? 5_000 : 50);
    }

    void fill() throws InterruptedException, ExecutionException {
        AtomicInteger next = new AtomicInteger();
        Callable<Integer> filler = () -> {
            try (KeepAliveConnection connection = new KeepAliveConnection(server.object("/"))) {
                for (int number = next.getAndIncrement(); number < objects; number = next.getAndIncrement()) {
                    assertThat(connection.send(
                                    "PUT",
                                    "/object/" + key(number),
                                    body(number).bytes()))
                            .isEqualTo(200);
                }
            }
            return 0;
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Integer> result : threads.invokeAll(Collections.nCopies(FILL_CLIENTS, filler))) {
                result.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    void start() {
        for (int i = 0; i < 4; i++) {
            repeat("GET", 100, this::read);
            repeat("PUT and GET", 100, this::write);
        }
        repeat("list", 1_000, random -> client.list(key(random.nextInt(objects)).substring(0, 3), BULK));
        repeat("bulk delete", 20_000, random -> deleteBulk());
    }

    private void repeat(String name, int pauseMillis, Request request) {
        SplittableRandom random = new SplittableRandom(Seed.VALUE + clients());
        LongSummaryStatistics times = millis.computeIfAbsent(name, _ -> new LongSummaryStatistics());
        begin(name, () -> {
            while (!isStopped()) {
                long began = System.nanoTime();
                try {
                    request.send(random);
                } catch (IOException | AssertionError e) {
                    failures.add(Instant.now() + " " + name + ": " + e);
                }
                synchronized (times) {
                    times.accept((System.nanoTime() - began) / 1_000_000);
                }
                Sleep.millis(pauseMillis);
            }
        });
    }

    private void read(SplittableRandom random) throws IOException {
        int number = random.nextInt(objects);
        Optional<byte[]> found = client.get(key(number));
        assertThat(found.map(body(number)::is).orElse(number % 7 == DELETED))
                .as(key(number))
                .isTrue();
    }

    private void write(SplittableRandom random) throws IOException {
        String key = key(objects + random.nextInt(Integer.MAX_VALUE - objects));
        Body body = new Body(random.nextLong(), random.nextInt(20) == 0 ? 2 << 20 : random.nextInt(50_000));
        assertThat(client.put(key, body.bytes())).isEqualTo(200);
        assertThat(client.get(key).map(body::is)).contains(true);
    }

    /** Waits longer than {@link ObjectClient}, because the seeks for 1,000 scattered keys alone take many seconds. */
    private void deleteBulk() throws IOException {
        byte[] xml = IntStream.range(0, BULK)
                .mapToObj(_ -> "<Object><Key>" + key(7 * deleted.getAndIncrement() + DELETED) + "</Key></Object>")
                .collect(Collectors.joining("", "<Delete><Quiet>true</Quiet>", "</Delete>"))
                .getBytes(StandardCharsets.UTF_8);
        CRC32 crc = new CRC32();
        crc.update(xml);
        URLConnection request = server.object("/object?delete").toURL().openConnection();
        request.setRequestProperty("Content-Type", "application/xml");
        request.setRequestProperty(
                "x-amz-checksum-crc32",
                Base64.getEncoder()
                        .encodeToString(ByteBuffer.allocate(4)
                                .putInt((int) crc.getValue())
                                .array()));
        // The default read timeout of the AWS CLI.
        request.setReadTimeout(60_000);
        request.setDoOutput(true);
        request.getOutputStream().write(xml);
        try (InputStream response = request.getInputStream()) {
            assertThat(new String(response.readNBytes(1_000), StandardCharsets.UTF_8))
                    .contains("<DeleteResult")
                    .doesNotContain("<Error>");
        }
    }
}
