package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Partitions a data node from the leader, which coordinates repair, but from no other node. No copy may be recreated
 * before the node's timeout expires, and after the node returns each chunk must have exactly the configured number of
 * copies.
 */
@Tag("full")
class CutOffCoordinatorTest {

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final String CUT = "data-1";
    private static final Duration LOST_AFTER = Duration.ofSeconds(25);
    /** Covers the time for probes to detect an unresponsive node and the time for which a copy may stall on it. */
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(10);

    private static final Duration CALM_LIMIT = Duration.ofSeconds(60);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final long SEED = Seed.VALUE;

    @TempDir
    Path directory;

    @BeforeEach
    void needsRoot() {
        if (!PartitionedCluster.isAllowed()) {
            System.out.println("C8 cut-off coordinator: SKIPPED, network namespaces need root and the program ip");
        }
        assumeThat(PartitionedCluster.isAllowed()).isTrue();
    }

    @Test
    void nodeUnreachableFromCoordinatorIsLostAfterTimeoutAndRejoins() throws Exception {
        Ledger ledger = new Ledger();
        String[] settings = {
            "flare.chunk-size=64KiB",
            "flare.inline-limit=0",
            "flare.data.trash-ttl=1s",
            "flare.repair.interval=500ms",
            "flare.repair.return-after=3s",
            "flare.repair.lost-after=" + LOST_AFTER.toSeconds() + "s",
            "flare.session.renew-every=1s",
            "flare.session.expire-after=10s"
        };
        try (PartitionedCluster cluster = new PartitionedCluster(directory, 3, 4, 2, settings)) {
            cluster.awaitHealthy();
            String leader = cluster.awaitLeader(cluster.apis());
            long slowest = 0;
            int refused = 0;
            long lostAfter;
            long mended;
            try (Writers writers = new Writers(ledger, Writers.sizesAround(CHUNK_BYTES))) {
                for (String api : cluster.apis()) {
                    writers.start(1, SEED, cluster.client(api));
                }
                Sleep.millis(3_000);
                long healed = done(cluster, leader, "heal");
                long cut = System.nanoTime();
                cluster.cut(leader, CUT);
                int number = 0;
                while (nanosSince(cut) < LOST_AFTER.minusSeconds(2).toNanos()) {
                    long begin = System.nanoTime();
                    refused +=
                            cluster.client(leader).put("probe/" + number++, new byte[3 * CHUNK_BYTES]) == 200 ? 0 : 1;
                    slowest = Math.max(slowest, nanosSince(begin) / 1_000_000);
                    Sleep.millis(100);
                }
                assertThat(cluster.leads(leader)).as("%s still leads", leader).isTrue();
                assertThat(state(cluster, leader)).isEqualTo("active");
                assertThat(done(cluster, leader, "heal") - healed)
                        .as("copies recreated before the timeout")
                        .isZero();
                await().atMost(LIMIT).until(() -> state(cluster, leader).equals("lost"));
                lostAfter = nanosSince(cut) / 1_000_000;
                await().atMost(LIMIT)
                        .until(() -> cluster.nodeOf(leader, CUT).path("copies").asLong() == 0);
                cluster.heal(leader, CUT);
                mended = System.nanoTime();
                await().atMost(LIMIT).until(() -> state(cluster, leader).equals("active"));
            }
            awaitExact(cluster, leader, mended);
            long calm = nanosSince(mended) / 1_000_000;
            Map<String, Integer> wrong = new TreeMap<>();
            for (String api : cluster.apis()) {
                wrong.put(
                        api,
                        KillStormTest.verifyAll(ledger, cluster.client(api)).size());
            }
            Results.of("C8 coordinator cut off from a data node")
                    .with("seed", SEED)
                    .with("PUT at the coordinator at most (ms)", slowest)
                    .with("refused", refused)
                    .with("LOST after (ms)", lostAfter)
                    .with("disks exact after the cut was mended (ms)", calm)
                    .with("acknowledged", ledger.acknowledged())
                    .with("of unknown outcome", ledger.unknown())
                    .with("lost or torn", wrong)
                    .record();
            assertThat(wrong.values()).as("seed %d: %s", SEED, wrong).containsOnly(0);
            assertThat(refused).isZero();
            assertThat(slowest).isLessThan(WRITE_LIMIT.toMillis());
            assertThat(lostAfter).isGreaterThanOrEqualTo(LOST_AFTER.toMillis());
        }
    }

    /** Waits until each chunk has the configured number of copies and the disks hold exactly the recorded copies. */
    private void awaitExact(PartitionedCluster cluster, String leader, long healed) {
        await().atMost(CALM_LIMIT.minusNanos(nanosSince(healed)))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    assertThat(cluster.reclaim(leader).path("complete").asBoolean())
                            .isTrue();
                    JsonNode status = cluster.status(leader);
                    long copies = 0;
                    for (JsonNode node : status.path("nodes")) {
                        copies += node.path("copies").asLong();
                    }
                    assertThat(copies)
                            .isEqualTo(2 * status.path("counts").path("chunks").asLong());
                    DiskCensus.assertExact(status, directory);
                });
    }

    private static String state(PartitionedCluster cluster, String api) throws IOException {
        return cluster.nodeOf(api, CUT).path("state").asText();
    }

    private static long done(PartitionedCluster cluster, String api, String worker) throws IOException {
        return cluster.workerOf(api, worker).path("done").asLong();
    }

    private static long nanosSince(long begin) {
        return System.nanoTime() - begin;
    }
}
