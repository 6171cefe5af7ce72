package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills random processes with SIGKILL under load, and checks that no acknowledged write is lost and no object is torn.
 */
@Tag("long")
class KillStormTest {

    private static final int API_NODES = Integer.getInteger("storm.api-nodes", 3);
    private static final int DATA_NODES = 4;
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int KILLS = Integer.getInteger("storm.kills", 20);
    private static final int HEALTHY_MILLIS = 5_000;
    private static final int PAUSE_MILLIS = 500;
    private static final int WANTED_ACKNOWLEDGED = 2_000;
    private static final int MORE_SECONDS = 30;
    private static final Duration NOTICED = Duration.ofSeconds(5);
    private static final int LIST_PAGE = 1_000;
    private static final Duration RECLAIM_LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void losesNothingAcknowledgedWhenProcessesAreKilled() throws IOException {
        storm("A1 kill storm", "off");
    }

    @Test
    @Tag("full")
    void losesNoAcknowledgedStripeWhenProcessesAreKilled() throws IOException {
        storm("A1 kill storm with stripes", "2+2");
    }

    private void storm(String name, String coding) throws IOException {
        long seed = Seed.VALUE;
        SplittableRandom random = new SplittableRandom(seed);
        Ledger ledger = new Ledger();
        try (Topology topology = new Topology(directory, API_NODES, DATA_NODES, 3)
                .set("flare.coding", coding)
                .set("flare.chunk-size", CHUNK_BYTES)
                .set("flare.session.renew-every", "1s")
                .set("flare.session.expire-after", "10s")) {
            topology.start();
            AtomicInteger turn = new AtomicInteger();
            AtomicReference<@Nullable ServerProcess> down = new AtomicReference<>();
            // Pick a ready node, as a load balancer would.
            ObjectClient client = new ObjectClient(() -> {
                ServerProcess next = topology.api(1 + turn.getAndIncrement() % API_NODES);
                return (next == down.get() ? topology.api(1 + turn.getAndIncrement() % API_NODES) : next).object("/");
            });
            List<Long> kills = new ArrayList<>();
            Outcomes outcomes;
            try (Writers writers = new Writers(ledger, Writers.sizesAround(CHUNK_BYTES));
                    PartWriters parts = new PartWriters(ledger)) {
                outcomes = writers.outcomes();
                writers.start(8, seed, client);
                parts.start(seed, client);
                for (int kill = 0; kill < KILLS; kill++) {
                    Sleep.millis(HEALTHY_MILLIS);
                    ServerProcess victim = topology.all().get(random.nextInt(API_NODES + DATA_NODES));
                    kills.add(System.nanoTime());
                    victim.kill();
                    down.set(victim);
                    Sleep.millis(random.nextInt(PAUSE_MILLIS));
                    victim.start();
                    topology.awaitReady();
                    down.set(null);
                }
                // A slow machine needs more time to reach the required number of writes.
                for (int i = 0; i < MORE_SECONDS && ledger.acknowledged() < WANTED_ACKNOWLEDGED; i++) {
                    Sleep.millis(1_000);
                }
            }
            List<String> wrong = verifyAll(ledger, client);
            Results.of(name)
                    .with("seed", seed)
                    .with("kills", KILLS)
                    .with("acknowledged", ledger.acknowledged())
                    .with("of unknown outcome", ledger.unknown())
                    .with("lost or torn", wrong.size())
                    .with("requests done, 5 s after a kill and later (%)", 100 * outcomes.doneAwayFrom(kills, NOTICED))
                    .record();
            assertThat(wrong).as("seed %d", seed).isEmpty();
            assertThat(ledger.acknowledged()).isGreaterThanOrEqualTo(WANTED_ACKNOWLEDGED);
            assertThat(Admin.storesParity(topology.api(1))).isEqualTo(!coding.equals("off"));
            DiskCensus.awaitExact(topology::awaitLeader, directory, RECLAIM_LIMIT);
        }
    }

    /** Checks all keys against the ledger and returns the violations. No writes may be in progress. */
    static List<String> verifyAll(Ledger ledger, ObjectClient client) throws IOException {
        List<String> wrong = new ArrayList<>();
        Set<String> listed = new HashSet<>(client.list("", LIST_PAGE));
        for (String key : ledger.keys()) {
            Optional<byte[]> found = client.get(key);
            ledger.verify(key, found).ifPresent(wrong::add);
            // Check again, because a write with an unknown outcome may have taken effect between the read and the
            // listing.
            if (found.isPresent() != listed.contains(key)
                    && client.get(key).isPresent()
                            != client.list(key, LIST_PAGE).contains(key)) {
                wrong.add(key + " is " + (found.isPresent() ? "read and not listed" : "listed and not read"));
            }
        }
        return wrong;
    }
}
