package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.FsckRepair;
import flare.metadata.recovery.MetadataImport;
import flare.metadata.state.SyntheticObjects;
import flare.testing.Seed;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares metadata of {@code scale.objects} objects with that of a million, and prints the results. With
 * {@code scale.directory}, the large state is kept, and an interrupted fill continues (docs/development/benchmarks.md).
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 2, unit = TimeUnit.DAYS)
@SuppressWarnings("SystemOut") // benchmark output
class MetadataScaleTest {

    private static final long OBJECTS = Long.getLong("scale.objects", 200_000);
    private static final long BASELINE = Math.min(1_000_000, OBJECTS / 2);
    private static final int ROUNDS = Integer.getInteger("scale.rounds", 7);
    private static final int WARM_UP_ROUNDS = Integer.getInteger("scale.warm-up-rounds", 10);
    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final int CLIENTS = 16;
    private static final int EXPIRING_OBJECTS = CLIENTS * (int) (BASELINE / 500);
    private static final byte[] TINY = new byte[32];
    private static final String RULE = """
            <LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status>
            <Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>""";

    private final Random random = new Random(Seed.VALUE);
    private final AtomicLong written = new AtomicLong();

    @TempDir
    Path temporary;

    private interface Action<T> {
        void run(T subject) throws Exception;
    }

    private interface Rate<T> {
        double measure(T subject) throws Exception;
    }

    private record Server(ServerProcess process, ObjectClient client, long objects) implements AutoCloseable {
        @Override
        public void close() {
            process.close();
        }
    }

    @Test
    void comparesTheStateMachines() throws Exception {
        try (SyntheticObjects large = fill(OBJECTS);
                SyntheticObjects small = fill(BASELINE)) {
            print("size (MiB)", small.tableBytes() / 1048576.0, large.tableBytes() / 1048576.0);
            compare("lookups per second", small, large, state -> repeat(state, SyntheticObjects::lookUp));
            compare("listings of 1,000 keys per second", small, large, state -> repeat(state, SyntheticObjects::list));
            int batch = SyntheticObjects.ENTRY_COMMANDS;
            compare("writes per second", small, large, state -> batch * repeat(state, same -> same.put(batch)));
        }
    }

    /** The servers have no data nodes, so the requests need only the metadata. */
    @Test
    void serversStayBoundedAsTheMetadataGrows() throws Exception {
        try (Server large = restore(OBJECTS);
                Server small = restore(BASELINE)) {
            compareOnce("start (s)", small, large, MetadataScaleTest::start);
            for (Server server : List.of(small, large)) {
                // A restore suspends expiries, and listings of objects without data.
                Admin.post(server.process, "/admin/repair/resume?orphans=true");
            }
            compare("HEADs per CPU second", small, large, server -> load(server, this::head));
            compare("listings per CPU second", small, large, server -> load(server, this::list));
            compare("PUTs per CPU second", small, large, server -> load(server, same -> put(same, "object")));
            compareOnce("open files", small, large, server -> server.process.descriptors());
            compareOnce("peak memory (MiB)", small, large, server -> server.process.peakResidentBytes() >> 20);
            assertThat(large.process.descriptors()).isLessThan(1024);
            assertThat(large.process.peakResidentBytes()).isLessThan(2L << 30);
            assertThat(DurableFiles.files(large.process.directory()))
                    .filteredOn(file -> file.toString().contains("MANIFEST"))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file.toFile()).size().isLessThan(2 << 20));

            compareOnce("expiries per second", small, large, this::expire);
            compareOnce("restart after a kill (s)", small, large, server -> {
                server.process.kill();
                return start(server);
            });
            compareOnce("adding a peer (s)", small, large, this::addPeer);
        }
    }

    private SyntheticObjects fill(long objects) throws IOException {
        SyntheticObjects state = new SyntheticObjects(directory(objects), objects);
        state.fill();
        return state;
    }

    /** A measurement adds objects, so the baseline is never reused. */
    private Path directory(long objects) {
        String kept = System.getProperty("scale.directory", temporary.toString());
        return (objects == BASELINE ? temporary : Path.of(kept)).resolve("objects-" + objects);
    }

    private Server restore(long objects) throws IOException {
        ServerProcess process = newPeer("a" + objects);
        String peer = process.name() + "@127.0.0.1:" + process.ports().raft();
        Path work = directory(objects).resolve("export");
        DurableFiles.deleteTree(work);
        try (SyntheticObjects state = fill(objects);
                InputStream backup = state.export(work)) {
            MetadataImport.run(backup, process.directory(), peer, FsckRepair.NONE);
        }
        return new Server(
                process.set("flare.raft.peers.0", peer), new ObjectClient(() -> process.object("/")), objects);
    }

    private ServerProcess newPeer(String name) {
        return new ServerProcess(name, temporary.resolve(name))
                .jvm("-Xmx1g", "-XX:TieredStopAtLevel=4", "-da:flare.util.memory.BufferPool")
                .set("flare.roles.0", "api")
                .set("flare.copies", 3)
                .set("flare.cluster-secret", Topology.SECRET)
                .set("flare.raft.peer", name)
                .set("flare.backup.schedule", "never")
                .set("flare.repair.lost-after", "30d")
                .set("flare.lifecycle.day", "10s");
    }

    /** Returns the seconds until the server answers a request. */
    private static double start(Server server) {
        long startNanos = System.nanoTime();
        server.process.start();
        await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            assertThat(server.process.isAlive()).as(server.process::logTail).isTrue();
            return server.client.exists(SyntheticObjects.key(0, server.objects));
        });
        return secondsSince(startNanos);
    }

    private double addPeer(Server server) throws IOException {
        try (ServerProcess joining = newPeer("b" + server.objects)) {
            String peer = server.process.name() + "@127.0.0.1:"
                    + server.process.ports().raft();
            joining.set("flare.raft.peers.0", peer).set("flare.raft.join", true);
            return start(new Server(joining, new ObjectClient(() -> joining.object("/")), server.objects));
        }
    }

    private double expire(Server server) throws Exception {
        send(server, "PUT", "/expiring", new byte[0]);
        inParallel(() -> {
            for (int count = 0; count < EXPIRING_OBJECTS / CLIENTS; count++) {
                put(server, "expiring");
            }
            return 0L;
        });
        // All objects must be due at once, or the rate would be that of their uploads.
        Sleep.millis(20_000);
        send(server, "PUT", "/expiring?lifecycle", RULE.getBytes(StandardCharsets.UTF_8));
        Callable<Double> expired = () -> Admin.metric(server.process, "flare_lifecycle_expired_total", "object");
        double first = await().atMost(LIMIT).until(expired, count -> count > 0);
        long startNanos = System.nanoTime();
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(500)).until(expired, count -> count == EXPIRING_OBJECTS);
        return (EXPIRING_OBJECTS - first) / secondsSince(startNanos);
    }

    private String anyKey(Server server) {
        return SyntheticObjects.key(random.nextLong(server.objects), server.objects);
    }

    private void head(Server server) throws IOException {
        assertThat(server.client.exists(anyKey(server))).isTrue();
    }

    private void list(Server server) throws IOException {
        send(server, "GET", "/object?list-type=2&start-after=" + anyKey(server), new byte[0]);
    }

    private void put(Server server, String bucket) throws IOException {
        String key = SyntheticObjects.key(2 * OBJECTS + written.getAndIncrement(), server.objects);
        send(server, "PUT", "/" + bucket + "/" + key, TINY);
    }

    private static void send(Server server, String method, String target, byte[] body) throws IOException {
        HttpResponse<String> response = server.client.send(method, target, body);
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
    }

    /** Divides by the server's CPU time, because the client's share of the processors would hide a difference. */
    private static double load(Server server, Action<Server> request) throws Exception {
        ProcessHandle process = ProcessHandle.of(server.process.pid()).orElseThrow();
        Duration before = process.info().totalCpuDuration().orElseThrow();
        long requests = inParallel(() -> countRuns(server, request));
        return requests
                * 1e9
                / process.info().totalCpuDuration().orElseThrow().minus(before).toNanos();
    }

    private static long inParallel(Callable<Long> client) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            long total = 0;
            for (Future<Long> result : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                total += result.get();
            }
            return total;
        }
    }

    private static <T> double repeat(T subject, Action<T> action) throws Exception {
        long startNanos = System.nanoTime();
        return countRuns(subject, action) / secondsSince(startNanos);
    }

    private static <T> long countRuns(T subject, Action<T> action) throws Exception {
        long endNanos = System.nanoTime() + ROUND.toNanos();
        long runs = 0;
        for (; System.nanoTime() - endNanos < 0; runs++) {
            action.run(subject);
        }
        return runs;
    }

    /** Alternates between the two, and prints the round with the median ratio. */
    private static <T> void compare(String name, T small, T large, Rate<T> rate) throws Exception {
        List<double[]> rounds = new ArrayList<>();
        for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
            rounds.add(new double[] {rate.measure(small), rate.measure(large)});
        }
        rounds.subList(0, WARM_UP_ROUNDS).clear();
        rounds.sort((one, other) -> Double.compare(one[1] / one[0], other[1] / other[0]));
        print(name, rounds.get(ROUNDS / 2)[0], rounds.get(ROUNDS / 2)[1]);
    }

    private static <T> void compareOnce(String name, T small, T large, Rate<T> rate) throws Exception {
        print(name, rate.measure(small), rate.measure(large));
    }

    private static void print(String name, double small, double large) {
        System.out.printf(Locale.ROOT, "| %s | %,.0f | %,.0f | %.2f |%n", name, small, large, large / small);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
