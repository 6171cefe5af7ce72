package flare.metadata.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Works around a deadlock in Ratis 3.3.0 by stopping a listener's unused election timer. When a listener is promoted to
 * voter, Ratis holds the server lock and waits for the timer thread to end. If the timer has just woken up, it waits
 * for the same lock. Stopping the timer is safe, because the promoted voter gets a new one.
 */
public final class ListenerTimer {

    /** Suffix of the timer thread's name in Ratis. */
    private static final String NAME_SUFFIX = "-FollowerState";

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private ListenerTimer() {}

    /**
     * Stops the timer. Must be called at startup, before the timer first wakes after the minimum election timeout.
     *
     * @param threads the peer's thread group
     * @throws IOException if there is no timer or it does not stop
     */
    public static void stop(ThreadGroup threads) throws IOException {
        List<Thread> timers = of(threads);
        if (timers.isEmpty()) {
            throw new IOException("Cannot find the Raft listener's election timer among the threads " + names(threads));
        }
        for (Thread timer : timers) {
            timer.interrupt();
            try {
                timer.join(STOP_TIMEOUT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
            if (timer.isAlive()) {
                throw new IOException(
                        "Thread " + timer.getName() + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s");
            }
        }
    }

    static List<Thread> of(ThreadGroup threads) {
        return threads(threads).stream()
                .filter(thread -> thread.getName().endsWith(NAME_SUFFIX))
                .toList();
    }

    private static List<String> names(ThreadGroup threads) {
        return threads(threads).stream().map(Thread::getName).toList();
    }

    private static List<Thread> threads(ThreadGroup group) {
        // Grow the array until it has unused slots, because enumerate() silently omits threads that don't fit.
        for (int capacity = 64; ; capacity *= 2) {
            Thread[] found = new Thread[capacity];
            int count = group.enumerate(found, true);
            if (count < capacity) {
                return List.of(Arrays.copyOf(found, count));
            }
        }
    }
}
