package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails one in 200 fsync calls with EIO, first on a data node and then on the Raft leader. The kernel marks the pages
 * as clean after such a failure, so neither process may acknowledge anything after the first one.
 */
@Tag("full")
class FailedSyncsTest {

    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int ONE_IN = 200;
    private static final int WRITERS = 6;
    private static final int MORE_WRITES = 200;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    /** The exit status of {@code ./flare server} after a fatal metadata failure. */
    private static final int HALTED = 70;

    private final long seed = Seed.VALUE;
    private final SplittableRandom random = new SplittableRandom(seed);
    private final Ledger ledger = new Ledger();

    @TempDir
    Path directory;

    @Test
    void doesNotAcknowledgeWritesAfterFailedSync() throws Exception {
        try (Topology topology = new Topology(directory, 3, 4, 3)) {
            topology.set("flare.chunk-size", CHUNK_BYTES).start();
            ObjectClient client = new ObjectClient(() -> anyAlive(topology).object("/"));
            try (Writers writers = new Writers(ledger, Writers.sizesAround(CHUNK_BYTES))) {
                writers.start(WRITERS, seed, client);

                ServerProcess node = topology.data(1 + random.nextInt(4));
                double reported;
                try (Strace strace = failSyncs(node)) {
                    long began = System.nanoTime();
                    await().atMost(LIMIT)
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .until(() -> Admin.nodeOf(topology.api(1), node)
                                    .path("reason")
                                    .asText()
                                    .contains("disk failed"));
                    reported = (System.nanoTime() - began) / 1e9;
                    awaitWrites();
                    assertThat(strace.isAttached()).isTrue();
                }
                assertInjected(node);
                node.kill();
                node.start().awaitLive();

                ServerProcess leader = topology.awaitLeader();
                long began = System.nanoTime();
                Strace strace = failSyncs(leader);
                // strace exits together with the traced process.
                assertThat(leader.awaitExit(LIMIT)).isEqualTo(HALTED);
                strace.close();
                double halted = (System.nanoTime() - began) / 1e9;
                assertInjected(leader);
                awaitWrites();
                leader.start().awaitReady();
                writers.stop();

                var wrong = KillStormTest.verifyAll(ledger, client);
                Results.of("A5 failed syncs")
                        .with("seed", seed)
                        .with("one fsync fails in", ONE_IN)
                        .with("disk reported as failed after (s)", reported)
                        .with("leader stopped after (s)", halted)
                        .with("acknowledged", ledger.acknowledged())
                        .with("of unknown outcome", ledger.unknown())
                        .with("lost or torn", wrong.size())
                        .record();
                assertThat(wrong).as("seed %d", seed).isEmpty();
            }
        }
    }

    private void awaitWrites() {
        int before = ledger.acknowledged();
        await().atMost(LIMIT).until(() -> ledger.acknowledged() > before + MORE_WRITES);
    }

    /** Injects the failures. Calls are counted per thread, so the first failure comes soon. */
    private Strace failSyncs(ServerProcess process) throws IOException {
        int first = 1 + random.nextInt(20);
        return Strace.attach(
                "A5 failed syncs",
                process.pid(),
                trace(process),
                "-e",
                "trace=fsync,fdatasync",
                "-e",
                "inject=fsync,fdatasync:error=EIO:when=" + first + "+" + ONE_IN);
    }

    private Path trace(ServerProcess process) {
        return directory.resolve(process.name() + ".trace");
    }

    private void assertInjected(ServerProcess process) throws IOException {
        try (Stream<String> calls = Files.lines(trace(process))) {
            assertThat(calls).anyMatch(call -> call.contains("EIO") && call.contains("(INJECTED)"));
        }
    }

    private static ServerProcess anyAlive(Topology topology) {
        return topology.apis().stream()
                .filter(ServerProcess::isAlive)
                .skip(System.nanoTime() % 2)
                .findFirst()
                .orElseThrow();
    }
}
