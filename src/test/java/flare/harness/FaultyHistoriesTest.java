package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the histories of many clients on a few keys are linearizable. Each round uses new keys and injects a
 * different fault.
 */
@Tag("full")
class FaultyHistoriesTest {

    private static final int HISTORIES = Integer.getInteger("storm.histories", 100);
    private static final int CLIENTS = 18;
    private static final int HEALTHY_MILLIS = 2_000;
    private static final int LONGEST_FAULT_MILLIS = 5_000;
    private static final long SEED = Seed.VALUE;

    private enum Fault {
        LEADER_KILLED,
        DATA_NODE_KILLED,
        LEADER_STOPPED,
        DATA_NODE_STOPPED,
        LEADER_UNPLUGGED,
        LEADER_UNHEARD,
        PACKETS_LOST,
        CONNECTIONS_RESET
    }

    private final SplittableRandom random = new SplittableRandom(SEED);

    @TempDir
    Path directory;

    @Test
    void historiesAreLinearizableUnderFaults() throws IOException {
        assumeThat(PartitionedCluster.isAllowed())
                .as("network namespaces need root and the program ip")
                .isTrue();
        Map<Fault, Integer> histories = new TreeMap<>();
        List<String> broken = new ArrayList<>();
        long operations = 0;
        long slowestMillis = 0;
        try (PartitionedCluster cluster = new PartitionedCluster(directory, 3, 3, 2)) {
            for (int i = 0; i < HISTORIES; i++) {
                Fault fault = Fault.values()[i % Fault.values().length];
                RegisterLoad load = new RegisterLoad(cluster.objects(), CLIENTS, SEED + 100L * i, "history-" + i + "-");
                try (load) {
                    Sleep.millis(HEALTHY_MILLIS);
                    inject(cluster, fault);
                    cluster.awaitHealthy();
                    Sleep.millis(HEALTHY_MILLIS);
                }
                long began = System.nanoTime();
                load.notLinearizable().forEach(key -> broken.add(key + " with " + fault));
                slowestMillis = Math.max(slowestMillis, (System.nanoTime() - began) / 1_000_000);
                operations += load.operations();
                histories.merge(fault, 1, Integer::sum);
            }
        }
        Results.of("D1 histories with faults")
                .with("seed", SEED)
                .with("histories", HISTORIES)
                .with("faults", histories)
                .with("operations", operations)
                .with("clients", CLIENTS)
                .with("keys not linearizable", broken.size())
                .with("checked within (ms)", slowestMillis)
                .record();
        assertThat(broken).as("seed %d", SEED).isEmpty();
    }

    /** Injects the fault and returns after reverting it. */
    private void inject(PartitionedCluster cluster, Fault fault) throws IOException {
        String leader = cluster.awaitLeader(cluster.apis());
        String data = "data-" + random.nextInt(1, 4);
        switch (fault) {
            case LEADER_KILLED -> killForAWhile(cluster, leader);
            case DATA_NODE_KILLED -> killForAWhile(cluster, data);
            case LEADER_STOPPED -> stopForAWhile(cluster, leader);
            case DATA_NODE_STOPPED -> stopForAWhile(cluster, data);
            case LEADER_UNPLUGGED -> {
                cluster.unplug(leader);
                endure();
                cluster.plug(leader);
            }
            case LEADER_UNHEARD -> {
                for (String other : cluster.apisBut(leader)) {
                    cluster.block(other, leader);
                }
                endure();
                for (String other : cluster.apisBut(leader)) {
                    cluster.unblock(other, leader);
                }
            }
            case PACKETS_LOST -> {
                cluster.startPacketLoss(leader);
                endure();
                cluster.stopPacketLoss(leader);
            }
            case CONNECTIONS_RESET -> {
                for (String node : cluster.all()) {
                    cluster.reset(node);
                }
            }
        }
    }

    private void killForAWhile(PartitionedCluster cluster, String node) {
        cluster.kill(node);
        endure();
        cluster.start(node);
    }

    private void stopForAWhile(PartitionedCluster cluster, String node) throws IOException {
        cluster.suspend(node);
        endure();
        cluster.resume(node);
    }

    private void endure() {
        Sleep.millis(random.nextInt(LONGEST_FAULT_MILLIS / 5, LONGEST_FAULT_MILLIS));
    }
}
