package flare.metadata;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.LongSupplier;

/**
 * Lets background tasks stop polling while nothing happens. The signal is raised when this process applies a log entry
 * other than a plain session renewal, when it gains or loses the leadership, when a local peer fails, and when a data node
 * restarts or changes its health. A task that sleeps still polls occasionally, so a missing signal only delays its work
 * (docs/development/decisions/0061-startup-and-footprint.md). This class is thread-safe.
 */
public final class ChangeSignal {

    /** A signal whose clock stands still, so that tasks always poll. */
    public static final ChangeSignal NEVER_QUIET = new ChangeSignal(() -> 0);

    /** The longest time between two polls of a sleeping task. */
    public static final Duration MAX_SLEEP = Duration.ofMinutes(1);

    /** Tasks keep polling for this long after a change, because its effects reach other components with a delay. */
    public static final Duration SETTLE_TIME = Duration.ofSeconds(5);

    private final LongSupplier nanoTime;
    private final Set<Runnable> sleepers = new HashSet<>();
    private final Set<Runnable> logReaders = new CopyOnWriteArraySet<>();
    private long raisedNanos;

    public ChangeSignal(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.raisedNanos = nanoTime.getAsLong();
    }

    /** Records a change and wakes all sleeping tasks. Call it after the change has become visible. */
    public void raise() {
        List<Runnable> woken;
        synchronized (this) {
            raisedNanos = nanoTime.getAsLong();
            woken = List.copyOf(sleepers);
            sleepers.clear();
        }
        woken.forEach(Runnable::run);
    }

    public synchronized boolean isQuietFor(Duration time) {
        return nanoTime.getAsLong() - raisedNanos >= time.toNanos();
    }

    /**
     * Registers a task for the next change, unless a change happened during its last poll or shortly before it.
     *
     * @param wake runs once, on the thread that raises the signal, and must not block. Pass the same instance each time.
     * @param pollTime the time since the task's last poll began
     * @return false if the task must keep polling
     */
    public synchronized boolean trySleep(Runnable wake, Duration pollTime) {
        boolean quiet = isQuietFor(SETTLE_TIME.plus(pollTime));
        if (quiet) {
            sleepers.add(wake);
        }
        return quiet;
    }

    /** Unregisters a task that has stopped. */
    public synchronized void cancel(Runnable wake) {
        sleepers.remove(wake);
    }

    /**
     * Registers a reader of change logs until it is removed. The signal is only a hint, so readers must also poll.
     *
     * @param wake runs after each entry that changed a log, a subscription or a target, and must not block or throw
     */
    public void addLogReader(Runnable wake) {
        logReaders.add(wake);
    }

    public void removeLogReader(Runnable wake) {
        logReaders.remove(wake);
    }

    public void wakeLogReaders() {
        logReaders.forEach(Runnable::run);
    }
}
