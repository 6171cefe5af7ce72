package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flips bits in the metadata state of one of three peers, and then in the Raft log of another. Each damaged peer must
 * stop at the first corrupt row and fail to start, and is then rebuilt as its error message advises. Finally, only the
 * two rebuilt peers are left running.
 */
@Tag("full")
class DamagedPeerTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    /** The number of objects that are never rewritten, so that they exist only in RocksDB's table files. */
    private static final int FIXED = 600;
    /** The block size of RocksDB's table files. */
    private static final int BLOCK_BYTES = 4096;

    private final long seed = Seed.VALUE;
    private final SplittableRandom random = new SplittableRandom(seed);
    private final Ledger ledger = new Ledger();

    @TempDir
    Path directory;

    @Test
    void damagedPeerServesNothingAndIsRebuiltFromOtherPeers() throws Exception {
        try (Topology topology = new Topology(directory, 3, 2, 2)) {
            ServerProcess sound = topology.api(1);
            ServerProcess ofState = topology.api(2);
            ServerProcess ofLog = topology.api(3);
            // A snapshot flushes the tables. The other peers take no snapshots, because theirs would replace the
            // damaged data.
            ofState.set("flare.raft.snapshot-entries", 500);
            topology.set("flare.raft.segment-size", "256KiB").start();
            ObjectClient client = new ObjectClient(() -> sound.object("/"));
            for (int i = 0; i < FIXED; i++) {
                Body body = new Body(seed + i, 4_000);
                assertThat(client.put("fixed/" + i, body.bytes())).isEqualTo(200);
                ledger.acknowledge("fixed/" + i, Optional.of(body));
            }
            try (Writers writers = new Writers(ledger, new int[] {1, 4_000, 4_000, 300_000})) {
                writers.start(3, seed, client);
                Sleep.millis(5_000);

                ofState.kill();
                Path state = ofState.directory().resolve("meta/state");
                for (Path table : files(state, ".sst")) {
                    flipBits(table, BLOCK_BYTES);
                }
                ofState.start();
                readUntilItEnds(ofState);
                assertThat(ofState.logTail()).contains("move its meta/state directory away");
                Files.move(state, directory.resolve("damaged"));
                ofState.start().awaitReady();

                ofLog.kill();
                Path log = closed(files(ofLog.directory().resolve("meta/raft"), ""));
                flipBits(log, (int) Files.size(log));
                ofLog.start();
                assertThat(ofLog.awaitExit(LIMIT)).isNotZero();
                assertThat(ofLog.logTail()).contains("(the files were left unchanged): Raft log entry ");
                Files.move(ofLog.directory().resolve("meta"), directory.resolve("damaged-log"));
                topology.rejoinAsNewPeer(ofLog, "api-4", sound);

                writers.stop();
            }
            sound.kill();
            topology.awaitLeader();
            int wrong = 0;
            for (ServerProcess api : List.of(ofState, ofLog)) {
                wrong += KillStormTest.verifyAll(ledger, new ObjectClient(() -> api.object("/")))
                        .size();
            }
            Results.of("A9, B7, B8 damaged peer")
                    .with("seed", seed)
                    .with("acknowledged", ledger.acknowledged())
                    .with("of unknown outcome", ledger.unknown())
                    .with("lost or torn", wrong)
                    .record();
            assertThat(wrong).as("seed %d", seed).isZero();
        }
    }

    private void readUntilItEnds(ServerProcess api) {
        ObjectClient client = new ObjectClient(() -> api.object("/"));
        await().atMost(LIMIT).until(() -> {
            for (String key : ledger.keys()) {
                try {
                    client.get(key);
                } catch (IOException e) {
                    Sleep.millis(20);
                }
            }
            return !api.isAlive();
        });
    }

    private static List<Path> files(Path root, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().endsWith(ending))
                    .toList();
        }
    }

    /** Returns a closed log segment. In the open segment, a flipped bit might hit unused space. */
    private static Path closed(List<Path> files) {
        return files.stream()
                .filter(file -> file.getFileName().toString().matches("log_\\d+-\\d+"))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    /**
     * Flips a bit in one of every {@code oneIn} bytes in the first half of the file, because a log ends in zero
     * padding.
     */
    private void flipBits(Path file, int oneIn) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        for (int from = 0; from + oneIn <= bytes.length; from += oneIn) {
            bytes[from + random.nextInt(8, oneIn / 2)] ^= (byte) (1 << random.nextInt(8));
        }
        // Replace the file, because snapshots may share it through hard links and must not be damaged with it.
        Files.delete(file);
        Files.write(file, bytes);
    }
}
