package flare.harness;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records the timing and success of requests, to measure the effect of a fault on clients. */
final class Outcomes {

    private record Request(long began, long ended, boolean done) {

        private boolean isMetBy(long fault, long afterNanos) {
            return ended - fault >= 0 && began - fault <= afterNanos;
        }
    }

    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    /**
     * Records a request that has just ended.
     *
     * @param began the start time, from {@link System#nanoTime}
     */
    void add(long began, boolean done) {
        requests.add(new Request(began, System.nanoTime(), done));
    }

    /** Returns the success rate of the requests that did not overlap the given period after any fault. */
    double doneAwayFrom(Collection<Long> faults, Duration after) {
        List<Request> away = requests.stream()
                .filter(request -> faults.stream().noneMatch(fault -> request.isMetBy(fault, after.toNanos())))
                .toList();
        if (away.isEmpty()) {
            throw new IllegalStateException("no request was away from the faults");
        }
        return (double) away.stream().filter(Request::done).count() / away.size();
    }

    /** Returns the 99th percentile latency of the requests that started between the two times. */
    long p99Millis(long from, long to) {
        long[] took = requests.stream()
                .filter(request -> request.began - from >= 0 && request.began - to < 0)
                .mapToLong(request -> request.ended - request.began)
                .sorted()
                .toArray();
        return took[(int) Math.ceil(took.length * 0.99) - 1] / 1_000_000;
    }
}
