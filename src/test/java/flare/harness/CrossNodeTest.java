package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a write acknowledged by one API node is immediately visible on the others. A listing must include keys
 * written before it began and omit keys deleted before it began, even while two other API nodes change nearby keys.
 */
class CrossNodeTest {

    private static final int CLIENTS = 6;

    private final ConcurrentLinkedQueue<String> misses = new ConcurrentLinkedQueue<>();
    private final AtomicInteger operations = new AtomicInteger();
    private final AtomicInteger lists = new AtomicInteger();

    @TempDir
    Path directory;

    @Tag("full")
    @Test
    void acknowledgedWritesAreImmediatelyVisibleOnAllNodes() throws Exception {
        int perClient = Integer.getInteger("storm.cross-reads", 50_000) / CLIENTS;
        long seed = Seed.VALUE;
        try (Topology topology = new Topology(directory, 3, 3, 2)) {
            topology.start();
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                Thread thread = new Thread(() -> run(topology, client, perClient, new SplittableRandom(seed + client)));
                thread.start();
                threads.add(thread);
            }
            for (Thread thread : threads) {
                thread.join();
            }
        }
        Results.of("D4, D5 across API nodes")
                .with("seed", seed)
                .with("reads", operations.get())
                .with("lists", lists.get())
                .with("wrong", misses.size())
                .record();
        assertThat(misses).as("seed %d", seed).isEmpty();
    }

    /** Runs one client. Each client has its own keys, so it knows their expected state. */
    private void run(Topology topology, int client, int count, SplittableRandom random) {
        Map<String, Long> known = new TreeMap<>();
        List<ObjectClient> nodes = topology.apis().stream()
                .map(api -> new ObjectClient(() -> api.object("/")))
                .toList();
        String prefix = "client-" + client + "/";
        try {
            for (int i = 0; i < count; i++) {
                int writer = random.nextInt(nodes.size());
                int reader = (writer + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
                String key = prefix + "key-" + random.nextInt(40);
                if (random.nextInt(3) > 0) {
                    long value = random.nextLong();
                    byte[] body = RegisterBody.of(value);
                    assertThat(nodes.get(writer).put(key, body)).isEqualTo(200);
                    known.put(key, value);
                } else {
                    assertThat(nodes.get(writer).delete(key)).isEqualTo(204);
                    known.remove(key);
                }
                Optional<Long> read = nodes.get(reader).get(key).map(RegisterBody::read);
                if (!read.equals(Optional.ofNullable(known.get(key)))) {
                    misses.add(key + " read at API node " + reader + " after a change at " + writer);
                }
                if (nodes.get(reader).exists(key) != known.containsKey(key)) {
                    misses.add(key + " by HEAD at API node " + reader + " after a change at " + writer);
                }
                operations.incrementAndGet();
                if (random.nextInt(10) == 0) {
                    List<String> listed =
                            nodes.get(reader).list(prefix, random.nextInt(5) == 0 ? 1_000 : random.nextInt(1, 60));
                    if (!listed.equals(List.copyOf(known.keySet()))) {
                        misses.add(listed + " listed at API node " + reader + " where there is " + known.keySet());
                    }
                    lists.incrementAndGet();
                }
            }
        } catch (IOException | AssertionError e) {
            misses.add("client " + client + ": " + e);
        }
    }
}
