package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Suspends and resumes processes, as in a long garbage collection pause. The main case is an old leader that does not
 * yet know that a new leader was elected.
 */
class StoppedProcessTest {

    private static final int[] SECONDS = {1, 5, 30};
    private static final int CLIENTS = 6;

    @TempDir
    Path directory;

    /**
     * The read is already in the old leader's socket when it resumes, so it is handled before the new leader is known.
     */
    @Tag("long")
    @Test
    void resumedLeaderReturnsNoStaleValue() throws Exception {
        int rounds = Integer.getInteger("storm.stopped-leaders", Rounds.of(1, 3));
        int stale = 0;
        List<String> answers = new ArrayList<>();
        try (Topology topology = new Topology(directory, 3, 1, 1)) {
            topology.start();
            for (int round = 1; round <= rounds; round++) {
                ServerProcess old = topology.awaitLeader();
                long latest = 2L * round + 1;
                put(old, latest - 1);
                old.suspend();
                CompletableFuture<Optional<Long>> read;
                try {
                    putOnOneOf(
                            topology.apis().stream().filter(api -> api != old).toList(), latest);
                    read = CompletableFuture.supplyAsync(() -> get(old));
                    Sleep.millis(200);
                } finally {
                    old.resume();
                }
                Optional<Long> response = read.get(60, TimeUnit.SECONDS);
                answers.add(
                        response.map(value -> value == latest ? "new" : "OLD").orElse("none"));
                stale += response.filter(value -> value != latest).isPresent() ? 1 : 0;
                topology.awaitReady();
            }
        }
        Results.of("C9 a stopped leader wakes up")
                .with("rounds", rounds)
                .with("stale responses", stale)
                .with("answers", answers)
                .record();
        assertThat(stale).as("stale responses").isZero();
    }

    @Tag("full")
    @Test
    void staysLinearizableWhileProcessesAreSuspended() throws Exception {
        long seed = Seed.VALUE;
        try (Topology topology = new Topology(directory, 3, 3, 2)) {
            topology.start();
            RegisterLoad load = RegisterLoad.on(topology, CLIENTS, seed);
            try (load) {
                for (int seconds : SECONDS) {
                    for (ServerProcess victim : List.of(topology.awaitLeader(), topology.data(1), topology.api(2))) {
                        victim.suspend();
                        Sleep.millis(1_000L * seconds);
                        victim.resume();
                        topology.awaitReady();
                        Sleep.millis(2_000);
                    }
                }
            }
            Results.of("C9 processes stand still")
                    .with("seed", seed)
                    .with("operations", load.operations())
                    .with("keys not linearizable", load.notLinearizable().size())
                    .record();
            assertThat(load.notLinearizable()).as("seed %d", seed).isEmpty();
        }
    }

    private static void put(ServerProcess api, long value) throws IOException {
        byte[] body = RegisterBody.of(value);
        assertThat(new ObjectClient(() -> api.object("/")).put("register", body))
                .isEqualTo(200);
    }

    private static void putOnOneOf(List<ServerProcess> apis, long value) {
        for (int attempt = 0; attempt < 300; attempt++) {
            try {
                put(apis.get(attempt % apis.size()), value);
                return;
            } catch (IOException | AssertionError e) {
                Sleep.millis(50);
            }
        }
        throw new IllegalStateException("no write was acknowledged while the leader stood still");
    }

    /** Returns the value, or empty if the request fails. */
    private static Optional<Long> get(ServerProcess api) {
        try {
            return new ObjectClient(() -> api.object("/")).get("register").map(RegisterBody::read);
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
