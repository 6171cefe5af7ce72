package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.harness.MultipartClient.Part;
import flare.harness.MultipartClient.Response;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends concurrent requests for one multipart upload to several API nodes. There must be a single outcome that all
 * clients agree on, and the object must consist of exactly the parts listed in the acknowledged completion.
 */
@Tag("full")
class MultipartRaceTest {

    private static final Random API_CHOICE = new Random(Seed.VALUE);
    private static final int API_NODES = 3;
    private static final int CLIENTS = 6;
    /** Enough clients that many parts share one fsync of the Raft log. */
    private static final int MANY_CLIENTS = 32;

    private static final int PARTS = 3;
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int MIN_PART_BYTES = 5_000;
    private static final int MAX_PART_BYTES = 2 * CHUNK_BYTES;
    private static final int HEALTHY_MILLIS = Integer.getInteger("storm.multipart-millis", 30_000);
    private static final int KILLS = Integer.getInteger("storm.multipart-kills", 4);
    private static final int BETWEEN_KILLS_MILLIS = 4_000;
    private static final int LATER_BY_MICROS = 20_000;
    private static final int MOST_PARTS = 10_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The request that races with a completion. */
    private enum Race {
        /** One of the parts is uploaded again with different content. */
        OTHER_PART,
        /** One of the parts is uploaded again with the same content, as by a client that got no response. */
        SAME_PART,
        ABORT,
        SAME_COMPLETE,
        /** A second completion that lists fewer parts. */
        OTHER_COMPLETE
    }

    /** A response, and whether the request was retried. If it was, an earlier attempt may have taken effect. */
    private record Settled<T>(T answer, boolean again) {}

    private final long seed = Seed.VALUE;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Map<Race, AtomicInteger> races = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void concurrentRequestsOnOneUploadHaveOneOutcome() throws Exception {
        try (Topology topology = cluster()) {
            ObjectClient client = client(topology);
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int number = i;
                clients.add(threads.submit(() -> run(client, number)));
            }
            Sleep.millis(HEALTHY_MILLIS);
            int healthy = count(races.values());
            SplittableRandom random = new SplittableRandom(seed);
            for (int kill = 0; kill < KILLS; kill++) {
                ServerProcess victim = topology.api(1 + random.nextInt(API_NODES));
                victim.kill();
                victim.start().awaitReady();
                Sleep.millis(BETWEEN_KILLS_MILLIS);
            }
            stopped.set(true);
            for (Future<?> one : clients) {
                one.get();
            }
            Results.of("D7 multipart races")
                    .with("seed", seed)
                    .with("races", count(races.values()))
                    .with("races while API nodes were killed", count(races.values()) - healthy)
                    .with("kills", KILLS)
                    .with("outcomes", races)
                    .with("wrong", wrong.size())
                    .record();
            assertThat(wrong).as("seed %d", seed).isEmpty();
            assertThat(races).containsOnlyKeys(Race.values());
            DiskCensus.awaitExact(topology::awaitLeader, directory, PATIENCE);
        }
    }

    @Test
    void joinsMaximumNumberOfParts() throws Exception {
        try (Topology topology = cluster()) {
            ObjectClient client = client(topology);
            MultipartClient uploads = new MultipartClient(client);
            byte[] source = new Body(seed, 1 << 20).bytes();
            assertThat(client.put("source", source)).isEqualTo(200);
            String upload = uploads.begin("joined");
            long began = System.nanoTime();
            byte[][] bodies = new byte[MOST_PARTS][];
            Part[] parts = new Part[MOST_PARTS];
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < MANY_CLIENTS; i++) {
                int first = i;
                clients.add(threads.submit(() -> {
                    SplittableRandom random = new SplittableRandom(seed + first);
                    for (int part = first; part < MOST_PARTS; part += MANY_CLIENTS) {
                        int length = random.nextInt(MIN_PART_BYTES, 3 * MIN_PART_BYTES);
                        int from = random.nextInt(source.length - length);
                        bodies[part] = Arrays.copyOfRange(source, from, from + length);
                        // Most parts are copied, because a copied part needs no fsync on a data disk.
                        Response made = random.nextInt(10) == 0
                                ? uploads.put("joined", upload, part + 1, bodies[part])
                                : uploads.copy("joined", upload, part + 1, "source", from, length);
                        assertThat(made.isDone())
                                .as("part %d: %s", part + 1, made)
                                .isTrue();
                        parts[part] = new Part(part + 1, made.etag());
                    }
                    return null;
                }));
            }
            for (Future<?> one : clients) {
                one.get();
            }
            long there = System.nanoTime();
            Callable<Response> complete = () -> uploads.complete("joined", upload, List.of(parts));
            List<Future<Response>> both = List.of(threads.submit(complete), threads.submit(complete));
            Response one = both.get(0).get();
            assertThat(one.isDone()).as("%s", one).isTrue();
            assertThat(both.get(1).get()).isEqualTo(one);
            long joined = System.nanoTime();
            boolean same = Arrays.equals(client.get("joined").orElseThrow(), join(List.of(bodies)));
            Results.of("D7 large Complete")
                    .with("seed", seed)
                    .with("parts", MOST_PARTS)
                    .with("uploaded in (s)", (there - began) / 1e9)
                    .with("two Completes at once in (s)", (joined - there) / 1e9)
                    .with("read back in (s)", (System.nanoTime() - joined) / 1e9)
                    .with("same bytes", same)
                    .record();
            assertThat(same).as("seed %d", seed).isTrue();
            DiskCensus.awaitExact(topology::awaitLeader, directory, PATIENCE);
        }
    }

    private Topology cluster() {
        return new Topology(directory, API_NODES, 3, 2)
                .set("flare.chunk-size", CHUNK_BYTES)
                .set("flare.min-part-size", MIN_PART_BYTES)
                .set("flare.session.renew-every", "1s")
                .set("flare.session.expire-after", "10s")
                .start();
    }

    /** Returns a client that sends each request to a random API node. */
    private static ObjectClient client(Topology topology) {
        return new ObjectClient(
                () -> topology.api(1 + API_CHOICE.nextInt(API_NODES)).object("/"));
    }

    private void run(ObjectClient client, int number) {
        SplittableRandom random = new SplittableRandom(seed + number);
        for (int i = 0; !stopped.get(); i++) {
            Race race = Race.values()[random.nextInt(Race.values().length)];
            String key = "client-" + number + "/" + i + "-" + race;
            try {
                new OneUpload(client, key, random).race(race);
            } catch (Exception | AssertionError e) {
                wrong.add(key + ": " + e);
            }
            races.computeIfAbsent(race, any -> new AtomicInteger()).incrementAndGet();
        }
    }

    private static int count(Collection<AtomicInteger> counts) {
        return counts.stream().mapToInt(AtomicInteger::get).sum();
    }

    private static byte[] join(List<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return all.toByteArray();
    }

    /** One upload with its parts and its outcome. */
    private final class OneUpload {

        private final ObjectClient client;
        private final MultipartClient uploads;
        private final String key;
        private final SplittableRandom random;
        private final String upload;
        private final List<byte[]> bodies = new ArrayList<>();
        private final List<Part> parts = new ArrayList<>();

        OneUpload(ObjectClient client, String key, SplittableRandom random) throws Exception {
            this.client = client;
            this.uploads = new MultipartClient(client);
            this.key = key;
            this.random = random;
            this.upload = settled(() -> uploads.begin(key)).answer();
            for (int number = 1; number <= PARTS; number++) {
                byte[] body = newBody();
                bodies.add(body);
                parts.add(new Part(number, put(number, body).etag()));
            }
        }

        void race(Race race) throws Exception {
            switch (race) {
                case OTHER_PART -> otherPart();
                case SAME_PART -> samePart();
                case ABORT -> abort();
                case SAME_COMPLETE -> sameComplete();
                case OTHER_COMPLETE -> otherComplete();
            }
        }

        private void otherPart() throws Exception {
            int number = 1 + random.nextInt(PARTS);
            byte[] other = newBody();
            Future<Response> putting = soon(() -> put(number, other));
            Response completed = soon(() -> complete(parts)).get();
            Response put = putting.get();
            assertThat(completed.isDone() ^ put.isDone())
                    .as("%s and %s", completed, put)
                    .isTrue();
            if (put.isDone()) {
                assertThat(completed.code()).isEqualTo("InvalidPart");
                bodies.set(number - 1, other);
                parts.set(number - 1, new Part(number, put.etag()));
                assertDone(complete(parts));
            }
            assertObject(Optional.of(bodies));
        }

        private void samePart() throws Exception {
            int number = 1 + random.nextInt(PARTS);
            Future<Response> putting = soon(() -> put(number, bodies.get(number - 1)));
            assertDone(soon(() -> complete(parts)).get());
            putting.get();
            assertObject(Optional.of(bodies));
        }

        private void abort() throws Exception {
            Future<Settled<Response>> aborting = soon(() -> settled(() -> uploads.abort(key, upload)));
            Response completed = soon(() -> complete(parts)).get();
            Settled<Response> aborted = aborting.get();
            boolean gone = aborted.answer().isDone() || (aborted.again() && !completed.isDone());
            assertThat(completed.isDone() ^ gone)
                    .as("%s and %s", completed, aborted)
                    .isTrue();
            assertObject(completed.isDone() ? Optional.of(bodies) : Optional.empty());
        }

        private void sameComplete() throws Exception {
            Future<Response> completing = soon(() -> complete(parts));
            Response one = soon(() -> complete(parts)).get();
            assertDone(one);
            assertThat(completing.get()).isEqualTo(one);
            assertObject(Optional.of(bodies));
        }

        private void otherComplete() throws Exception {
            List<Part> fewer = parts.subList(0, PARTS - 1);
            Future<Response> completing = soon(() -> complete(fewer));
            Response all = soon(() -> complete(parts)).get();
            Response some = completing.get();
            assertThat(all.isDone() ^ some.isDone()).as("%s and %s", all, some).isTrue();
            assertObject(Optional.of(all.isDone() ? bodies : bodies.subList(0, fewer.size())));
        }

        private Response put(int number, byte[] body) throws Exception {
            return settled(() -> uploads.put(key, upload, number, body)).answer();
        }

        private Response complete(List<Part> named) throws Exception {
            return settled(() -> uploads.complete(key, upload, named)).answer();
        }

        private byte[] newBody() {
            return new Body(random.nextLong(), random.nextInt(MIN_PART_BYTES, MAX_PART_BYTES)).bytes();
        }

        private static void assertDone(Response response) {
            assertThat(response.isDone()).as("%s", response).isTrue();
        }

        private void assertObject(Optional<List<byte[]>> expected) throws Exception {
            Optional<byte[]> found = settled(() -> client.get(key)).answer();
            assertThat(found.isPresent()).isEqualTo(expected.isPresent());
            if (found.isPresent()) {
                assertThat(Arrays.equals(found.get(), join(expected.get())))
                        .as("the parts' bytes")
                        .isTrue();
            }
        }

        /** Runs the request on another thread, immediately or after a short delay. */
        private <T> Future<T> soon(Callable<T> request) {
            long pauseNanos = 1_000L * random.nextInt(LATER_BY_MICROS);
            return threads.submit(() -> {
                LockSupport.parkNanos(pauseNanos);
                return request.call();
            });
        }
    }

    /** Retries the request on any node until its outcome is known. */
    private static <T> Settled<T> settled(Callable<T> request) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (boolean again = false; ; again = true) {
            try {
                return new Settled<>(request.call(), again);
            } catch (IOException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                Sleep.millis(50);
            }
        }
    }
}
