package flare.harness;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that retry failed requests on another API process until a generous timeout expires. Each client writes and
 * reads its own key, and must never see a failure or any value other than the last one it wrote.
 */
final class RetryingClients extends Load {

    private static final int VALUE_BYTES = 100_000;
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final Topology topology;
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger operations = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();
    private final Outcomes outcomes = new Outcomes();
    private final AtomicLong longestMillis = new AtomicLong();

    RetryingClients(Topology topology) {
        this.topology = topology;
    }

    RetryingClients start(int count, long seed) {
        for (int i = 0; i < count; i++) {
            int client = i;
            begin("patient-" + client, () -> run(client, new SplittableRandom(seed + client)));
        }
        return this;
    }

    private void run(int client, SplittableRandom random) {
        List<ObjectClient> nodes = topology.apis().stream()
                .map(api -> new ObjectClient(() -> api.object("/")))
                .toList();
        String key = "client-" + client;
        long value = 0;
        while (!isStopped()) {
            pauseIfThrottled(Duration.ofMillis(500));
            long next = value + 1;
            byte[] body = ByteBuffer.allocate(VALUE_BYTES).putLong(next).array();
            boolean writes = value == 0 || random.nextBoolean();
            long begin = System.nanoTime();
            boolean done = false;
            for (int attempt = random.nextInt(nodes.size()); !done; attempt++) {
                ObjectClient node = nodes.get(attempt % nodes.size());
                done = writes ? wrote(node, key, body) : read(node, key, value);
                if (!done) {
                    retries.incrementAndGet();
                    Sleep.millis(50);
                }
                if (!done && System.nanoTime() - begin > PATIENCE.toNanos()) {
                    failures.add(key + (writes ? " was not written" : " was not read") + " within " + PATIENCE);
                    return;
                }
            }
            value = writes ? next : value;
            longestMillis.accumulateAndGet((System.nanoTime() - begin) / 1_000_000, Math::max);
            outcomes.add(begin, true);
            operations.incrementAndGet();
        }
    }

    private static boolean wrote(ObjectClient node, String key, byte[] body) {
        try {
            return node.put(key, body) == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean read(ObjectClient node, String key, long wanted) {
        try {
            long found =
                    node.get(key).map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(-1L);
            if (found != wanted) {
                failures.add(key + " was " + found + " where " + wanted + " was acknowledged last");
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the outcomes, counting all attempts of a request as one request. */
    Outcomes outcomes() {
        return outcomes;
    }

    /** Returns a description of each failure or wrong value that a client saw. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns a summary of the results so far. */
    String summary() {
        return "%d operations, %d tried again, %d failed, longest %d ms"
                .formatted(operations.get(), retries.get(), failures.size(), longestMillis.get());
    }
}
