package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds and removes Raft peers, including the leader, under load. The group grows from one peer to three, and then one
 * peer is replaced. No acknowledged write may be lost, and writes must resume within seconds.
 */
@Tag("full")
class PeerChangeTest {

    private static final int[] SIZES = {0, 1, 5_000, 70_000, 1_100_000};
    private static final Duration GAP_LIMIT = Duration.ofSeconds(5);
    private static final Duration EXIT_LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void losesNothingWhilePeersAreAddedAndLeaderIsRemoved() throws Exception {
        long seed = Seed.VALUE;
        Ledger ledger = new Ledger();
        AtomicReference<ServerProcess> target = new AtomicReference<>();
        try (Topology topology = new Topology(directory, 1, 3, 3)) {
            ServerProcess first = topology.api(1);
            first.set("flare.raft.peer", "api-1")
                    .set(
                            "flare.raft.peers.0",
                            "api-1@127.0.0.1:" + first.ports().raft());
            topology.set("flare.chunk-size", "1MiB").start();
            target.set(first);
            try (ServerProcess second = joining(topology, "api-2");
                    ServerProcess third = joining(topology, "api-3");
                    ServerProcess fourth = joining(topology, "api-4");
                    Writers writers = new Writers(ledger, SIZES);
                    Probe probe = new Probe(target)) {
                writers.start(
                        3,
                        seed,
                        new ObjectClient(
                                () -> Objects.requireNonNull(target.get()).object("/")));
                second.start();
                third.start();
                awaitMember(second, "api-2");
                awaitMember(third, "api-3");
                Admin.post(first, "/admin/raft/add?peer=api-2&peer=api-3");
                assertThat(voters(first)).hasSize(3);

                fourth.start();
                awaitMember(fourth, "api-4");
                target.set(second);
                Admin.post(fourth, "/admin/raft/add?peer=api-4&replace=api-1");
                assertThat(first.awaitExit(EXIT_LIMIT)).isNotZero();
                assertThat(first.logTail()).contains("Peer api-1 was removed from the Raft group");
                assertThat(voters(third)).hasSize(3).noneMatch(id -> id.equals("api-1"));

                Admin.post(third, "/admin/raft/transfer?peer=api-3");
                assertThat(Admin.leads(third)).isTrue();
                writers.stop();
                probe.stop();
                target.set(fourth);
                List<String> wrong = wrong(ledger, fourth);
                Results.of("C13 peers change")
                        .with("seed", seed)
                        .with("acknowledged", ledger.acknowledged())
                        .with("of unknown outcome", ledger.unknown())
                        .with("wrong", wrong.size())
                        .with(
                                "longest gap between writes (ms)",
                                probe.longestGap().toMillis())
                        .record();
                assertThat(wrong).as("seed %d", seed).isEmpty();
                assertThat(ledger.acknowledged()).isPositive();
                assertThat(probe.longestGap()).isLessThanOrEqualTo(GAP_LIMIT);
            }
        }
    }

    private ServerProcess joining(Topology topology, String name) {
        ServerProcess first = topology.api(1);
        ServerProcess process = new ServerProcess(name, directory.resolve(name))
                .set("flare.roles.0", "api")
                .set("flare.cluster-secret", Topology.SECRET)
                .set("flare.raft.peer", name)
                .set("flare.raft.join", true)
                .set("flare.raft.peers.0", "api-1@127.0.0.1:" + first.ports().raft());
        return process;
    }

    /** Waits for membership, because a peer already reports that it is ready while it is catching up. */
    static void awaitMember(ServerProcess api, String name) {
        api.awaitReady();
        Awaitility.await()
                .atMost(EXIT_LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Admin.get(api, "/admin/raft").findValuesAsText("id").stream()
                        .anyMatch(id -> id.startsWith(name + "-")));
    }

    static List<String> voters(ServerProcess api) throws IOException {
        List<String> voters = new ArrayList<>();
        for (JsonNode peer : Admin.get(api, "/admin/raft")) {
            if (peer.path("voter").asBoolean()) {
                voters.add(peer.path("id").asText());
            }
        }
        return voters;
    }

    private static List<String> wrong(Ledger ledger, ServerProcess api) throws IOException {
        ObjectClient client = new ObjectClient(() -> api.object("/"));
        List<String> wrong = new ArrayList<>();
        for (String key : ledger.keys()) {
            ledger.verify(key, client.get(key)).ifPresent(wrong::add);
        }
        return wrong;
    }

    /** Sends sequential small writes and measures the longest gap between acknowledgments. */
    private static final class Probe extends Load {
        private final AtomicLong longestNanos = new AtomicLong();

        Probe(AtomicReference<ServerProcess> target) {
            ObjectClient client =
                    new ObjectClient(() -> Objects.requireNonNull(target.get()).object("/"));
            begin("probe", () -> run(client));
        }

        private void run(ObjectClient client) {
            long last = System.nanoTime();
            while (!isStopped()) {
                try {
                    if (client.put("probe", new byte[] {1}) == 200) {
                        long now = System.nanoTime();
                        longestNanos.accumulateAndGet(now - last, Math::max);
                        last = now;
                    }
                } catch (IOException e) {
                    Sleep.millis(20);
                }
                Sleep.millis(20);
            }
        }

        Duration longestGap() {
            return Duration.ofNanos(longestNanos.get());
        }
    }
}
