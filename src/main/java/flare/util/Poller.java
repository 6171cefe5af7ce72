package flare.util;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the periodic and delayed tasks of one component, one at a time. A task may block or hang, because that delays other
 * pollers only briefly. All pollers share the {@link PollerThreads}.
 */
public final class Poller extends BoundedExecutor {

    private static final Logger LOG = LoggerFactory.getLogger(Poller.class);

    /** The timers refer to these tasks only by a key, so that they do not keep a closed component in memory. */
    private final Map<Object, Runnable> delayed = new HashMap<>();

    public Poller() {
        super(1, Unlogged.propagateTo(PollerThreads::execute));
    }

    /** Runs the task after the delay, unless the poller has been shut down by then. */
    public synchronized void schedule(Duration delay, Runnable task) {
        if (!isShutdown()) {
            Object key = new Object();
            delayed.put(key, task);
            PollerThreads.after(delay, () -> submitDelayed(key));
        }
    }

    private synchronized void submitDelayed(Object key) {
        if (!isShutdown()) {
            execute(() -> takeDelayed(key).run());
        }
    }

    private synchronized Runnable takeDelayed(Object key) {
        return Objects.requireNonNullElse(delayed.remove(key), () -> {});
    }

    /** Runs the task once per period, until the poller is shut down or the task throws. Missed runs are skipped. */
    public void repeat(Duration firstDelay, Duration period, Runnable task) {
        repeat(firstDelay, () -> period, task);
    }

    /** Like {@link #repeat(Duration, Duration, Runnable)}, but asks for the period after each run. */
    public void repeat(Duration firstDelay, Supplier<Duration> period, Runnable task) {
        schedule(firstDelay, () -> {
            try {
                task.run();
                repeat(untilNextRun(System.nanoTime(), period.get()), period, task);
            } catch (RuntimeException e) {
                LOG.atLevel(isShutdown() ? Level.DEBUG : Level.ERROR)
                        .setCause(e)
                        .log("A periodic task has ended");
            }
        });
    }

    /**
     * Returns the time until the first multiple of the period that is at least half a period away. Tasks thus become due
     * together, and an idle process wakes up once for all of them.
     */
    static Duration untilNextRun(long nowNanos, Duration period) {
        long periodNanos = Math.max(1, period.toNanos());
        long nanos = periodNanos - Math.floorMod(nowNanos, periodNanos);
        return Duration.ofNanos(nanos).plusNanos(nanos < periodNanos / 2 ? periodNanos : 0);
    }

    @Override
    public synchronized void shutdown() {
        super.shutdown();
        delayed.clear();
    }
}
