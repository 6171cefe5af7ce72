package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests network partitions between nodes while clients can still reach every node. */
@Tag("long")
class PartitionTest {

    private static final int CLIENTS = 6;
    private static final int CUT_MILLIS = 12_000;
    private static final Duration RESUME_LIMIT = Duration.ofSeconds(5);
    private static final Duration REFUSAL_LIMIT = Duration.ofSeconds(10);
    private static final long SEED = Seed.VALUE;

    private interface BeforeCut {
        void run() throws IOException;
    }

    @TempDir
    Path directory;

    @BeforeEach
    void needsRoot() {
        assumeThat(PartitionedCluster.isAllowed()).isTrue();
    }

    /** The isolated leader must respond only with 503, and the other peers must elect a new leader. */
    @Test
    @Tag("full")
    void isolatedLeaderRejectsRequestsAndOthersContinue() throws Exception {
        try (PartitionedCluster cluster = new PartitionedCluster(directory, 3, 3, 2)) {
            RegisterLoad load = new RegisterLoad(cluster.objects(), CLIENTS, SEED);
            long resumed;
            int refused = 0;
            double done;
            Ledger ledger = new Ledger();
            try (load;
                    Writers writers = new Writers(ledger, new int[] {1, 300_000})) {
                Sleep.millis(2_000);
                String old = cluster.awaitLeader(cluster.apis());
                List<String> others = cluster.apisBut(old);
                assertThat(cluster.client(old).put("before", new byte[] {1})).isEqualTo(200);
                AtomicInteger turn = new AtomicInteger();
                writers.start(2, SEED, cluster.client(() -> others.get(turn.getAndIncrement() % others.size())));
                long begin = System.nanoTime();
                for (String other : others) {
                    cluster.cut(old, other);
                }
                resumed = awaitWrite(cluster, others, begin);
                // Requests already in flight may wait until they time out. After that, the old leader knows that it is
                // isolated.
                while (System.nanoTime() - begin < CUT_MILLIS * 1_000_000L) {
                    long asked = System.nanoTime();
                    assertThat(cluster.client(old).put("cut-off", new byte[] {1}))
                            .isEqualTo(503);
                    assertThat(answers(cluster, old, "before")).isFalse();
                    assertThat(Duration.ofNanos(System.nanoTime() - asked)).isLessThan(REFUSAL_LIMIT.multipliedBy(2));
                    refused++;
                }
                writers.stop();
                done = writers.outcomes().doneAwayFrom(List.of(begin), RESUME_LIMIT);
                for (String other : others) {
                    cluster.heal(old, other);
                }
                cluster.awaitHealthy();
                assertThat(KillStormTest.verifyAll(ledger, cluster.client(others.get(0))))
                        .as("seed %d", SEED)
                        .isEmpty();
            }
            Results.of("C2 leader cut off")
                    .with("seed", SEED)
                    .with("others wrote after (ms)", resumed)
                    .with("done after 5 s (%)", 100 * done)
                    .with("refused by the old leader", refused)
                    .with("operations", load.operations())
                    .with("keys not linearizable", load.notLinearizable().size())
                    .record();
            assertThat(load.notLinearizable()).as("seed %d", SEED).isEmpty();
            assertThat(resumed).isLessThanOrEqualTo(RESUME_LIMIT.toMillis());
            assertThat(done).isGreaterThanOrEqualTo(0.95);
        }
    }

    /** One peer out of three must reject requests without hanging, and recover soon after the others return. */
    @Test
    @Tag("full")
    void rejectsEveryRequestWithoutMajority() throws Exception {
        try (PartitionedCluster cluster = new PartitionedCluster(directory, 3, 1, 1)) {
            String left = cluster.awaitLeader(cluster.apis());
            assertThat(cluster.client(left).put("key", new byte[] {1})).isEqualTo(200);
            List<String> others = cluster.apisBut(left);
            others.forEach(cluster::kill);
            long worst = 0;
            for (int i = 0; i < 3; i++) {
                long asked = System.nanoTime();
                assertThat(cluster.client(left).put("key", new byte[] {2})).isEqualTo(503);
                long read = System.nanoTime();
                assertThat(answers(cluster, left, "key")).isFalse();
                worst = Math.max(worst, Math.max(read - asked, System.nanoTime() - read) / 1_000_000);
            }
            others.forEach(cluster::start);
            long begin = System.nanoTime();
            cluster.awaitHealthy();
            long recovered = (System.nanoTime() - begin) / 1_000_000;
            Results.of("C3 majority lost")
                    .with("refused within (ms)", worst)
                    .with("whole again after their return (ms)", recovered)
                    .record();
            assertThat(cluster.client(left).get("key"))
                    .hasValueSatisfying(bytes -> assertThat(bytes).hasSize(1));
            assertThat(worst).isLessThanOrEqualTo(REFUSAL_LIMIT.toMillis());
            assertThat(recovered).isLessThanOrEqualTo(10_000);
        }
    }

    /** The clocks jump between the cuts, and the disks are nearly full most of the time. */
    @Test
    void staysLinearizableOnThreeMachines() throws Exception {
        Topology topology = NamespacedMachines.topology(directory);
        ClockJumps jumps = new ClockJumps(topology, SEED);
        try (MountedDisks disks = MountedDisks.ifPossible(topology);
                PartitionedCluster cluster = new PartitionedCluster(new NamespacedMachines(directory, topology))) {
            NearlyFullDisks space = new NearlyFullDisks(disks);
            partitionUnderLoad("C4, C5 cuts on three machines", cluster, () -> {
                space.beginRound(topology.client());
                jumps.jump();
            });
            assertThat(jumps.findLost()).as("seed %d", SEED).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void staysLinearizableWithSeparateRoles() throws Exception {
        try (PartitionedCluster cluster = new PartitionedCluster(directory, 3, 3, 2)) {
            partitionUnderLoad("C4, C5 cuts", cluster, () -> {});
        }
    }

    /** Covers one-way partitions, two peers that can each reach only the third, and a series of random partitions. */
    private static void partitionUnderLoad(String name, PartitionedCluster cluster, BeforeCut beforeCut)
            throws IOException {
        int rounds = Integer.getInteger("storm.cuts", 8);
        Random random = new Random(SEED);
        List<Long> recovered = new ArrayList<>();
        long elections;
        long seconds;
        Ledger ledger = new Ledger();
        RegisterLoad load = new RegisterLoad(cluster.objects(), CLIENTS, SEED);
        try (load;
                Writers writers = Writers.verifying(ledger, new int[] {1, 100_000, 600_000})) {
            cluster.apis().forEach(api -> writers.start(1, SEED, cluster.client(api)));
            ledger.awaitMore(50);
            beforeCut.run();
            String leader = cluster.awaitLeader(cluster.apis());
            long term = term(cluster, leader);
            long began = System.nanoTime();
            List<String[]> sends = new ArrayList<>();
            List<String[]> hears = new ArrayList<>();
            for (String other : cluster.apisBut(leader)) {
                sends.add(new String[] {leader, other});
                hears.add(new String[] {other, leader});
            }
            recovered.add(cutFor(cluster, sends, random));
            recovered.add(cutFor(cluster, hears, random));
            leader = cluster.awaitLeader(cluster.apis());
            String third = cluster.apisBut(leader).get(0);
            recovered.add(cutFor(cluster, List.of(new String[] {leader, third}, new String[] {third, leader}), random));
            elections = term(cluster, cluster.awaitLeader(cluster.apis())) - term;
            seconds = (System.nanoTime() - began) / 1_000_000_000;
            for (int round = 0; round < rounds; round++) {
                beforeCut.run();
                recovered.add(cutFor(cluster, someOf(cluster.apis(), random), random));
            }
        }
        List<String> wrong =
                KillStormTest.verifyAll(ledger, cluster.client(cluster.apis().get(0)));
        Results.of(name)
                .with("seed", SEED)
                .with("cuts", recovered.size())
                .with("elections in the first 3", elections)
                .with("seconds of these", seconds)
                .with("whole again after at most (ms)", Collections.max(recovered))
                .with("operations", load.operations())
                .with("keys not linearizable", load.notLinearizable().size())
                .with("acknowledged", ledger.acknowledged())
                .with("lost or torn", wrong.size())
                .record();
        assertThat(load.notLinearizable()).as("seed %d", SEED).isEmpty();
        assertThat(wrong).as("seed %d", SEED).isEmpty();
    }

    /** Writes must avoid unreachable data nodes, and be rejected without data loss if no data node is reachable. */
    @Test
    @Tag("full")
    void apiNodeCutFromDataNodesWritesElsewhereOrRejects() throws Exception {
        try (PartitionedCluster cluster = new PartitionedCluster(directory, 1, 4, 2)) {
            ObjectClient client = cluster.client("api-1");
            byte[] body = new Body(7, 3_000_000).bytes();
            assertThat(client.put("before", body)).isEqualTo(200);
            cluster.cut("api-1", "data-1");
            long begin = System.nanoTime();
            assertThat(client.put("one-cut", body)).isEqualTo(200);
            assertThat(client.get("before"))
                    .hasValueSatisfying(bytes -> assertThat(bytes).isEqualTo(body));
            long first = (System.nanoTime() - begin) / 1_000_000;
            for (int data = 2; data <= 4; data++) {
                cluster.cut("api-1", "data-" + data);
            }
            begin = System.nanoTime();
            assertThat(client.put("all-cut", body)).isEqualTo(503);
            long refused = (System.nanoTime() - begin) / 1_000_000;
            assertThat(answers(cluster, "api-1", "before")).isFalse();
            for (int data = 1; data <= 4; data++) {
                cluster.heal("api-1", "data-" + data);
            }
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> client.put("after", body) == 200);
            for (String key : List.of("before", "one-cut", "after")) {
                assertThat(client.get(key))
                        .hasValueSatisfying(bytes -> assertThat(bytes).isEqualTo(body));
            }
            assertThat(client.get("all-cut")).isEmpty();
            Results.of("C7 data nodes cut off")
                    .with("first write and read past one (ms)", first)
                    .with("refused without any after (ms)", refused)
                    .record();
        }
    }

    /** Applies the partition, removes it, and returns the milliseconds until every node works again. */
    private static long cutFor(PartitionedCluster cluster, List<String[]> deaf, Random random) throws IOException {
        List<String[]> order = new ArrayList<>(deaf);
        Collections.shuffle(order, random);
        for (String[] pair : order) {
            cluster.block(pair[0], pair[1]);
            Sleep.millis(random.nextInt(1_500));
        }
        Sleep.millis(3_000);
        Collections.shuffle(order, random);
        for (String[] pair : order) {
            cluster.unblock(pair[0], pair[1]);
            Sleep.millis(random.nextInt(1_500));
        }
        long begin = System.nanoTime();
        cluster.awaitHealthy();
        return (System.nanoTime() - begin) / 1_000_000;
    }

    private static List<String[]> someOf(List<String> apis, Random random) {
        List<String[]> pairs = new ArrayList<>();
        for (String to : apis) {
            for (String from : apis) {
                if (!to.equals(from) && random.nextBoolean()) {
                    pairs.add(new String[] {to, from});
                }
            }
        }
        return pairs;
    }

    private static long term(PartitionedCluster cluster, String api) throws IOException {
        return cluster.status(api).path("raft").path("term").asLong();
    }

    /** Returns true if the node serves the read. A 404 counts as a response, although it would be a wrong one. */
    private static boolean answers(PartitionedCluster cluster, String api, String key) {
        try {
            var _ = cluster.client(api).get(key);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns the milliseconds until a new write to one of the nodes succeeds. Sends four requests per second, because
     * a request that was forwarded to the old leader blocks until it times out.
     */
    private static long awaitWrite(PartitionedCluster cluster, List<String> apis, long begin) {
        AtomicLong first = new AtomicLong(Long.MAX_VALUE);
        for (int attempt = 0; attempt < 120 && first.get() == Long.MAX_VALUE; attempt++) {
            ObjectClient client = cluster.client(apis.get(attempt % apis.size()));
            var _ = CompletableFuture.runAsync(
                    () -> {
                        try {
                            if (client.put("probe", new byte[] {1}) == 200) {
                                first.accumulateAndGet((System.nanoTime() - begin) / 1_000_000, Math::min);
                            }
                        } catch (IOException e) {
                            // No new leader yet; a later request will succeed.
                        }
                    },
                    task -> {
                        Thread thread = new Thread(task, "probe");
                        thread.setDaemon(true);
                        thread.start();
                    });
            Sleep.millis(250);
        }
        if (first.get() == Long.MAX_VALUE) {
            throw new IllegalStateException("no write was acknowledged after the leader was cut off");
        }
        return first.get();
    }
}
