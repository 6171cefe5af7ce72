package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records the rate of small requests on SSDs, with and without a class of simulated hard disks, in alternating rounds. */
@Tag("full")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class MixedDisksTest {

    private static final int SSDS = 5;
    private static final int HARD_DISKS = 6;
    private static final int ROUNDS = 5;
    private static final int CLIENTS = 16;
    private static final int KEYS = 1000;
    private static final int MOVED_OBJECTS = 40;
    private static final AtomicInteger REQUESTS = new AtomicInteger();
    private static final Duration ROUND = Duration.ofSeconds(3);
    private static final Duration WARM_UP = Duration.ofSeconds(40);
    private static final byte[] SMALL = new Body(1, 16 << 10).bytes();
    private static final byte[] LARGE = new Body(2, 16 << 20).bytes();
    private static final String RULE = """
            <LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status>
            <Transition><Days>0</Days><StorageClass>STANDARD_IA</StorageClass></Transition></Rule></LifecycleConfiguration>""";

    private final Map<String, List<Double>> ratios = new TreeMap<>();

    @Test
    void recordsTheCostOfHardDisksForTheOtherClass(@TempDir Path plainRoot, @TempDir Path mixedRoot) throws Exception {
        try (HardDisks plain = new HardDisks(plainRoot, SSDS);
                HardDisks mixed = new HardDisks(mixedRoot, HARD_DISKS + SSDS)) {
            List<Path> hard = mixed.server.disks().subList(0, HARD_DISKS);
            mixed.slowDown(hard, 150_000_000);
            mixed.server.environment(
                    "FLARE_HDD_DISKS", hard.stream().map(Path::toString).collect(Collectors.joining(" ")));
            ObjectClient without = start(plain.server);
            ObjectClient with = start(mixed.server);

            for (int round = 0; round < ROUNDS; round++) {
                compare("at rest", measure(with, ROUND), measure(without, ROUND));
                long before = bytesOnHardDisks(mixed.server);
                startTransition(with, "/cold-" + round);
                await().atMost(Duration.ofMinutes(1)).until(() -> bytesOnHardDisks(mixed.server) > before);
                Rates during = measure(with, ROUND);
                // With 4+2, the shards take half as much again as the objects.
                long expected = before + 3L * MOVED_OBJECTS * LARGE.length / 2;
                assertThat(bytesOnHardDisks(mixed.server))
                        .as("the transition must outlast the round")
                        .isLessThan(expected);
                await().atMost(Duration.ofMinutes(5)).until(() -> bytesOnHardDisks(mixed.server) >= expected);
                Sleep.millis(ROUND.toMillis());
                compare("during a transition", during, measure(without, ROUND));
            }

            Results results = Results.of("SSDs beside hard disks");
            ratios.forEach((name, values) ->
                    results.with(name, values.stream().sorted().toList().get(ROUNDS / 2)));
            results.record();
            assertThat(Admin.compareDisks(mixed.server).required("lost").asLong())
                    .isZero();
        }
    }

    private record Rates(long puts, long gets) {}

    private void compare(String situation, Rates with, Rates without) {
        ratios.computeIfAbsent("PUT " + situation, _ -> new ArrayList<>()).add((double) with.puts / without.puts);
        ratios.computeIfAbsent("GET " + situation, _ -> new ArrayList<>()).add((double) with.gets / without.gets);
    }

    private static ObjectClient start(ServerProcess server) throws Exception {
        server.set("flare.lifecycle.day", "1s").start().awaitReady();
        ObjectClient client = new ObjectClient(() -> server.object("/"));
        for (int key = 0; key < KEYS; key++) {
            assertThat(client.put("key-" + key, SMALL)).isEqualTo(200);
        }
        measure(client, WARM_UP);
        return client;
    }

    private static void startTransition(ObjectClient client, String bucket) throws IOException {
        assertThat(client.send("PUT", bucket, new byte[0]).statusCode()).isEqualTo(200);
        for (int key = 0; key < MOVED_OBJECTS; key++) {
            assertThat(client.send("PUT", bucket + "/" + key, LARGE).statusCode())
                    .isEqualTo(200);
        }
        assertThat(client.send("PUT", bucket + "?lifecycle", RULE.getBytes(StandardCharsets.UTF_8))
                        .statusCode())
                .isEqualTo(200);
    }

    private static long bytesOnHardDisks(ServerProcess server) throws IOException {
        return Admin.status(server)
                .path("nodes")
                .valueStream()
                .filter(node -> node.has("diskClass"))
                .mapToLong(node -> node.path("bytes").asLong())
                .sum();
    }

    private static Rates measure(ObjectClient client, Duration time) throws Exception {
        return new Rates(
                count(time, () -> client.put(nextKey(), SMALL) == 200),
                count(time, () -> client.get(nextKey()).orElseThrow().length == SMALL.length));
    }

    private static String nextKey() {
        return "key-" + REQUESTS.getAndIncrement() % KEYS;
    }

    private static long count(Duration time, Callable<Boolean> request) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        Callable<Long> client = () -> {
            long requests = 0;
            for (; System.nanoTime() - end < 0; requests++) {
                assertThat(request.call()).isTrue();
            }
            return requests;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            long total = 0;
            for (Future<Long> result : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                total += result.get();
            }
            return total;
        }
    }
}
