package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.harness.FaultyDisks.Fault;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects temporary faults into any number of disks at once while clients write and read. After each round of faults,
 * every acknowledged object must be readable and writes must resume, after at most one restart. The clocks jump before
 * each round, and in every other round all disks are nearly full.
 */
@Tag("long")
class DiskFaultStormTest {

    private static final int FAULTS = Integer.getInteger("storm.disk-faults", 40);
    private static final int WRITERS = 4;
    private static final int[] SIZES = Writers.sizesAround(256 * 1024);
    private static final int WRITES_PER_ROUND = 50;
    private static final int ROUNDS_PER_OVERWRITE = 10;
    private static final int LONGEST_FAULT_MILLIS = 6_000;
    private static final int JITTER_MILLIS = 200;
    private static final Duration WITHOUT_RESTART = Duration.ofSeconds(10);
    private static final Duration AFTER_RESTART = Duration.ofMinutes(2);

    private final Random random = new Random(Seed.VALUE);
    private final Ledger ledger = new Ledger();

    @TempDir
    Path directory;

    @Test
    void losesNothingOnSixDisks() throws IOException {
        storm("B0 disk fault storm on six disks", Topology.sixDisks(directory));
    }

    @Test
    @Tag("full")
    void losesNothingOnThreeMachines() throws IOException {
        storm("B0 disk fault storm on three machines", Topology.threeMachines(directory));
    }

    private void storm(String name, Topology topology) throws IOException {
        try (MountedDisks mounted = MountedDisks.of(topology);
                topology) {
            FaultyDisks disks = new FaultyDisks(topology, mounted, directory);
            NearlyFullDisks space = new NearlyFullDisks(mounted);
            ClockJumps jumps = new ClockJumps(topology, Seed.VALUE);
            ObjectClient client = topology.withFrequentSnapshots().start().client();
            int injected = 0;
            int rounds = 0;
            int restarts = 0;
            while (injected < FAULTS) {
                Map<Integer, Fault> faults = chooseFaults(disks.count());
                injected += faults.size();
                rounds++;
                boolean nearlyFull = rounds % 2 == 1;
                String round = "seed %d, round %d%s, faults by disk %s"
                        .formatted(Seed.VALUE, rounds, nearlyFull ? " on nearly full disks" : "", faults);
                System.out.println(Instant.now() + " " + round);
                jumps.jump();
                if (nearlyFull) {
                    space.fill();
                }
                injectUnderLoad(faults, disks, client);
                if (!recoversWithoutRestart(topology, client)) {
                    System.out.println(Instant.now() + " restarting");
                    restarts++;
                    topology.all().forEach(ServerProcess::kill);
                    topology.start();
                }
                List<String> wrong = await(round)
                        .atMost(AFTER_RESTART)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> KillStormTest.verifyAll(ledger, client), Objects::nonNull);
                assertThat(wrong).as(round).isEmpty();
                if (rounds % ROUNDS_PER_OVERWRITE == 1) {
                    NearlyFullDisks.overwriteMoreThanFits(client);
                }
                if (nearlyFull) {
                    space.release();
                }
            }
            assertThat(jumps.findLost()).as("seed %d", Seed.VALUE).isEmpty();
            Results.of(name)
                    .with("seed", Seed.VALUE)
                    .with("faults", injected)
                    .with("rounds", rounds)
                    .with("clock jumps", jumps.count())
                    .with("rounds with a restart", restarts)
                    .with("failed or delayed system calls", disks.affectedCalls())
                    .with("acknowledged", ledger.acknowledged())
                    .with("of unknown outcome", ledger.unknown())
                    .record();
            assertThat(disks.affectedCalls()).isPositive();
            assertThat(Admin.post(topology.awaitLeader(), "/admin/fsck")
                            .path("problems")
                            .asInt(-1))
                    .isZero();
        }
    }

    /** In half of the rounds, the disks have the same fault, as if they shared a controller. */
    private Map<Integer, Fault> chooseFaults(int diskCount) {
        List<Integer> disks =
                new ArrayList<>(IntStream.range(0, diskCount).boxed().toList());
        Collections.shuffle(disks, random);
        Optional<Fault> shared = random.nextBoolean() ? Optional.of(anyFault()) : Optional.empty();
        Map<Integer, Fault> faults = new LinkedHashMap<>();
        disks.subList(0, 1 + random.nextInt(diskCount))
                .forEach(disk -> faults.put(disk, shared.orElseGet(this::anyFault)));
        return faults;
    }

    private Fault anyFault() {
        List<Fault> faults = List.of(Fault.values());
        return faults.get(random.nextInt(faults.size()));
    }

    private void injectUnderLoad(Map<Integer, Fault> faults, FaultyDisks disks, ObjectClient client)
            throws IOException {
        try (Writers writers = Writers.verifying(ledger, SIZES)) {
            writers.start(WRITERS, random.nextLong(), client);
            ledger.awaitMore(WRITES_PER_ROUND);
            for (Map.Entry<Integer, Fault> fault : faults.entrySet()) {
                disks.begin(fault.getKey(), fault.getValue());
                Sleep.millis(random.nextInt(JITTER_MILLIS));
            }
            Sleep.millis(random.nextInt(LONGEST_FAULT_MILLIS));
            for (Map.Entry<Integer, Fault> fault : faults.entrySet()) {
                disks.end(fault.getKey(), fault.getValue());
                Sleep.millis(random.nextInt(JITTER_MILLIS));
            }
        }
    }

    private static boolean recoversWithoutRestart(Topology topology, ObjectClient client) {
        byte[] probe = new byte[SIZES[SIZES.length - 1]];
        try {
            await().atMost(WITHOUT_RESTART)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> topology.all().stream().allMatch(ServerProcess::isReady)
                            && client.put("probe", probe) == 200);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }
}
