package flare.harness;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Clients that send requests at a fixed rate over keep-alive connections, with nine reads per write. Latency is
 * measured from the time a request was due, so that it includes time spent waiting behind a slow request.
 */
final class PacedClients extends Load {

    private static final int REQUESTS_A_WRITE = 10;

    private final URI server;
    private final String key;
    private final byte[] written;
    private final long periodNanos;
    private final Times reads = new Times();
    private final Times writes = new Times();

    /** Response latencies, and the responses with a status other than 200. */
    static final class Times {
        private record Sample(long dueNanos, long tookNanos) {}

        private final ConcurrentLinkedQueue<Sample> samples = new ConcurrentLinkedQueue<>();
        private final Map<String, Integer> failures = Collections.synchronizedMap(new TreeMap<>());

        private void add(int status, long dueNanos) {
            if (status == 200) {
                samples.add(new Sample(dueNanos, System.nanoTime() - dueNanos));
            } else {
                failures.merge("status " + status, 1, Integer::sum);
            }
        }

        Map<String, Integer> failures() {
            return failures;
        }

        int count() {
            return samples.size();
        }

        double millis(double quantile) {
            long[] sorted = samples.stream().mapToLong(Sample::tookNanos).toArray();
            Arrays.sort(sorted);
            return sorted.length == 0 ? Double.NaN : sorted[(int) (quantile * (sorted.length - 1))] / 1e6;
        }

        Times dueBefore(long nanos) {
            return only(sample -> sample.dueNanos() - nanos < 0);
        }

        Times dueFrom(long nanos) {
            return only(sample -> sample.dueNanos() - nanos >= 0);
        }

        private Times only(Predicate<Sample> wanted) {
            Times part = new Times();
            samples.stream().filter(wanted).forEach(part.samples::add);
            return part;
        }

        void addAll(Times others) {
            samples.addAll(others.samples);
            others.failures.forEach((failure, count) -> failures.merge(failure, count, Integer::sum));
        }

        @Override
        public String toString() {
            return String.format(
                    "%d in p50 %.1f p99 %.1f max %.1f ms%s",
                    count(), millis(0.5), millis(0.99), millis(1), failures.isEmpty() ? "" : " and " + failures);
        }
    }

    /**
     * Creates the clients.
     *
     * @param key the object to read, also used as the prefix for writes
     * @param period the interval between one client's requests
     */
    PacedClients(ServerProcess server, int clients, Duration period, String key, byte[] written) {
        this.server = server.object("/");
        this.key = key;
        this.written = written;
        this.periodNanos = period.toNanos();
        for (int i = 0; i < clients; i++) {
            int number = i;
            begin("paced-" + i, () -> run(number, clients));
        }
    }

    private void run(int number, int clients) {
        long due = System.nanoTime() + periodNanos * number / clients;
        int turn = number;
        while (!isStopped()) {
            try (KeepAliveConnection connection = new KeepAliveConnection(server)) {
                while (!isStopped()) {
                    long wait = due - System.nanoTime();
                    if (wait > 0) {
                        Sleep.millis(wait / 1_000_000);
                    }
                    boolean write = turn++ % REQUESTS_A_WRITE == 0;
                    int status = write
                            ? connection.send("PUT", "/object/" + key + "-" + number, written)
                            : connection.send("GET", "/object/" + key, new byte[0]);
                    (write ? writes : reads).add(status, due);
                    due += periodNanos;
                }
            } catch (IOException e) {
                reads.failures.merge(String.valueOf(e), 1, Integer::sum);
                Sleep.millis(100);
            }
        }
    }

    Times reads() {
        return reads;
    }

    Times writes() {
        return writes;
    }
}
