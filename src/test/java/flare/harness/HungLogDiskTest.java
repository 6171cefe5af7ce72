package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stalls the leader's metadata disk without reporting an error. Another peer must take over, and the old leader must
 * recover when its disk resumes. Needs root and loop devices.
 */
@Tag("full")
class HungLogDiskTest {

    private static final int PEERS = 3;
    private static final int MEBIBYTES = 256;
    private static final int CLIENTS = 6;
    private static final int HEALTHY_MILLIS = 3_000;
    private static final Duration RESUME_LIMIT = Duration.ofSeconds(15);

    @TempDir
    Path directory;

    private final List<LoopImage> images = new ArrayList<>();

    @BeforeEach
    void mount() {
        try {
            for (int i = 1; i <= PEERS; i++) {
                images.add(LoopImage.small(directory, "api-" + i, MEBIBYTES));
            }
        } catch (IOException e) {
            System.out.println("C14 hung log disk: SKIPPED, this host does not support loop images: " + e.getMessage());
            assumeTrue(false, "this host does not support loop images: " + e.getMessage());
        }
    }

    @AfterEach
    void unmount() {
        images.forEach(LoopImage::close);
    }

    @Test
    void anotherPeerTakesOverWhenLeaderDiskHangs() throws Exception {
        long seed = Seed.VALUE;
        try (Topology topology = new Topology(directory, PEERS, 3, 2)) {
            topology.start();
            RegisterLoad load = RegisterLoad.on(topology, CLIENTS, seed);
            long resumedMillis;
            long wholeMillis;
            try (load) {
                Sleep.millis(HEALTHY_MILLIS);
                ServerProcess leader = topology.awaitLeader();
                LoopImage disk = images.get(topology.apis().indexOf(leader));
                long hungAt = System.nanoTime();
                disk.freeze();
                try {
                    resumedMillis = LeaderKillTest.awaitWrite(topology, leader, hungAt);
                } finally {
                    disk.thaw();
                }
                long thawedAt = System.nanoTime();
                topology.awaitReady();
                ObjectClient client = new ObjectClient(() -> leader.object("/"));
                await().atMost(RESUME_LIMIT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> client.put("thawed", new byte[] {1}) == 200);
                wholeMillis = (System.nanoTime() - thawedAt) / 1_000_000;
                Sleep.millis(HEALTHY_MILLIS);
            }
            List<String> broken = load.notLinearizable();
            Results.of("C14 hung log disk")
                    .with("seed", seed)
                    .with("writes resumed after (ms)", resumedMillis)
                    .with("old leader wrote after its disk went on (ms)", wholeMillis)
                    .with("operations", load.operations())
                    .with("keys not linearizable", broken.size())
                    .record();
            assertThat(broken).as("seed %d", seed).isEmpty();
            assertThat(resumedMillis).isLessThanOrEqualTo(RESUME_LIMIT.toMillis());
        }
    }
}
