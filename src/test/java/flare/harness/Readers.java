package flare.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that read and list unchanging objects as fast as they can, and verify the results. */
final class Readers extends Load {

    /** Read statistics since the previous measurement. */
    record Reading(int reads, double bytesPerSecond, double p50Millis, double p99Millis) {}

    private static final int LIST_PAGE = 40;

    private final ObjectClient client;
    private final List<Map.Entry<String, Optional<Body>>> expected;
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicInteger lists = new AtomicInteger();
    private final List<String> failures = Collections.synchronizedList(new ArrayList<>());

    private List<Long> nanos = new ArrayList<>();
    private long bytes;
    private long sinceNanos = System.nanoTime();

    /**
     * Creates the clients.
     *
     * @param expected the content of each key, or empty if the object must not exist
     */
    Readers(ObjectClient client, Map<String, Optional<Body>> expected) {
        this.client = client;
        this.expected = List.copyOf(expected.entrySet());
    }

    void start(int count, long seed) {
        for (int i = 0; i < count; i++) {
            SplittableRandom random = new SplittableRandom(seed - 1 - i);
            begin("reader-" + i, () -> run(random));
        }
    }

    /** Starts another client that lists the prefix and expects exactly the existing keys. */
    void startListing(String prefix) {
        List<String> keys = expected.stream()
                .filter(one -> one.getKey().startsWith(prefix) && one.getValue().isPresent())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        begin("lister", () -> list(prefix, keys));
    }

    private void list(String prefix, List<String> keys) {
        while (!isStopped()) {
            try {
                List<String> found = client.list(prefix, LIST_PAGE);
                if (!found.equals(keys)) {
                    failures.add(prefix + ": listed " + found + " where there is " + keys);
                }
            } catch (IOException e) {
                failures.add(prefix + ": " + e);
            }
            lists.incrementAndGet();
        }
    }

    private void run(SplittableRandom random) {
        while (!isStopped()) {
            Map.Entry<String, Optional<Body>> one = expected.get(random.nextInt(expected.size()));
            long began = System.nanoTime();
            try {
                Optional<byte[]> found = client.get(one.getKey());
                count(System.nanoTime() - began, found.map(body -> body.length).orElse(0));
                boolean right = one.getValue()
                        .map(body -> found.filter(body::is).isPresent())
                        .orElseGet(found::isEmpty);
                if (!right) {
                    failures.add(one.getKey() + ": not what was written");
                }
            } catch (IOException e) {
                failures.add(one.getKey() + ": " + e);
            }
            reads.incrementAndGet();
        }
    }

    private synchronized void count(long tookNanos, int length) {
        nanos.add(tookNanos);
        bytes += length;
    }

    synchronized Reading sinceLast() {
        long now = System.nanoTime();
        List<Long> sorted = nanos.stream().sorted().toList();
        Reading reading =
                new Reading(sorted.size(), bytes * 1e9 / (now - sinceNanos), millis(sorted, 0.5), millis(sorted, 0.99));
        nanos = new ArrayList<>();
        bytes = 0;
        sinceNanos = now;
        return reading;
    }

    private static double millis(List<Long> sorted, double share) {
        return sorted.isEmpty() ? 0 : sorted.get((int) ((sorted.size() - 1) * share)) / 1e6;
    }

    int reads() {
        return reads.get();
    }

    int lists() {
        return lists.get();
    }

    /** Returns a description of each read or listing that failed or returned a wrong result. */
    List<String> failures() {
        return List.copyOf(failures);
    }
}
