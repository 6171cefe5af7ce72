package flare.metadata.ratis;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The threads on which Ratis runs one peer's elections. Ratis 3.3.0 writes a candidate's vote on such a thread without
 * the peer's lock, so the write can finish after that of a newer vote, or even after the server is closed.
 */
public record ElectionThreads(ThreadGroup group) {

    /** Returns the live threads, except for the calling one. */
    public List<Thread> list() {
        Thread[] threads = new Thread[2 * group.activeCount() + 1];
        int count = group.enumerate(threads);
        return Stream.of(threads)
                .limit(count)
                .filter(thread -> thread.getName().matches(".*-LeaderElection\\d+"))
                .filter(thread -> !thread.equals(Thread.currentThread()))
                .toList();
    }

    /** Waits for the threads that are live now. Returns false if one exceeds the limit, or after an interrupt. */
    public boolean awaitEnd(Duration limit) {
        List<Thread> threads = list();
        try {
            for (Thread thread : threads) {
                thread.join(limit.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return threads.stream().noneMatch(Thread::isAlive);
    }
}
