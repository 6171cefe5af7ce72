package flare.util;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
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

    private final List<Future<?>> timers = new ArrayList<>();

    public Poller() {
        super(1, Unlogged.propagateTo(PollerThreads::execute));
    }

    /** Runs the task after the delay, unless the poller has been shut down by then. */
    public synchronized void schedule(Duration delay, Runnable task) {
        if (!isShutdown()) {
            timers.removeIf(Future::isDone);
            timers.add(PollerThreads.after(delay, () -> submitUnlessShutdown(task)));
        }
    }

    private synchronized void submitUnlessShutdown(Runnable task) {
        if (!isShutdown()) {
            execute(() -> {
                if (!isShutdown()) {
                    task.run();
                }
            });
        }
    }

    /** Runs the task until the poller is shut down, even if it throws. Each pause lasts between half a period and a whole one. */
    public void repeat(Duration firstDelay, Duration period, Runnable task) {
        repeat(firstDelay, () -> period, task);
    }

    /** Like {@link #repeat(Duration, Duration, Runnable)}, but asks for the period after each run. */
    public void repeat(Duration firstDelay, Supplier<Duration> period, Runnable task) {
        schedule(firstDelay, () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.atLevel(isShutdown() ? Level.DEBUG : Level.ERROR)
                        .setCause(e)
                        .log("A periodic task has failed, retrying");
            }
            repeat(untilNextRun(System.nanoTime(), period.get()), period, task);
        });
    }

    /**
     * Returns the time until the next multiple of the period, but at least half a period. Tasks thus become due
     * together, and an idle process wakes up once for all of them.
     */
    static Duration untilNextRun(long nowNanos, Duration period) {
        long periodNanos = Math.max(1, period.toNanos());
        return Duration.ofNanos(Math.max(periodNanos / 2, periodNanos - Math.floorMod(nowNanos, periodNanos)));
    }

    @Override
    public synchronized void shutdown() {
        super.shutdown();
        timers.forEach(timer -> timer.cancel(false));
        timers.clear();
    }
}
