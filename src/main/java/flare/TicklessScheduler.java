package flare;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.lang.invoke.VarHandle;
import java.util.Iterator;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The scheduler for all timers of actors and streams. Its thread sleeps until a timer is due, whereas the thread of
 * Pekko's own scheduler wakes up for every tick. As in Pekko, deadlines are rounded up to a tick, so that a busy server
 * handles its timers in batches.
 *
 * <p>A {@code ScheduledThreadPoolExecutor} would not do, because requests schedule and cancel timers. It would take a
 * global lock for each of them, and wake its thread whenever the new timer is the earliest one.
 *
 * <p>Pekko instantiates this class because it is configured in {@code flare-pekko.conf}.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {

    /** Longer delays are shortened to this value (73 years), so that deadlines cannot overflow. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

    private final LoggingAdapter log;
    private final long tickNanos;
    private final long startNanos = System.nanoTime();
    private final AtomicLong sequence = new AtomicLong();

    /** The waiting timers. Only the thread that removes a timer from this set may run or cancel it. */
    private final ConcurrentSkipListSet<Timer> timers = new ConcurrentSkipListSet<>();

    /** The time until which the thread sleeps, or 0 if it will look at the timers again before it sleeps. */
    private final AtomicLong wakeAtNanos = new AtomicLong();

    private final Thread thread;
    private volatile boolean closed;

    public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this.log = log;
        this.tickNanos = config.getDuration("pekko.scheduler.tick-duration").toNanos();
        this.thread = threads.newThread(this::runTimers);
        thread.start();
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        return add(delay.toNanos(), task, executor);
    }

    /** Runs the task at a fixed rate. Pekko builds timers with a fixed delay from {@link #scheduleOnce}. */
    @Override
    @SuppressWarnings("deprecation") // Pekko implements scheduleAtFixedRate with this method.
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration period, Runnable task, ExecutionContext executor) {
        FixedRate timer = new FixedRate(initialDelay.toNanos(), period.toNanos(), task, executor);
        timer.scheduleNext();
        return timer;
    }

    @Override
    public double maxFrequency() {
        return 1e9 / tickNanos;
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private Timer add(long delayNanos, Runnable task, ExecutionContext executor) {
        if (closed) {
            throw closedException();
        }
        if (delayNanos <= 0) {
            executor.execute(task);
            return new Timer(0, null, executor);
        }
        long dueNanos = ((elapsedNanos() + Math.min(delayNanos, MAX_DELAY_NANOS)) / tickNanos + 1) * tickNanos;
        Timer timer = new Timer(dueNanos, task, executor);
        timers.add(timer);
        if (closed && timer.cancel()) {
            throw closedException();
        }
        if (dueNanos < wakeAtNanos.get() && wakeAtNanos.getAndSet(0) != 0) {
            LockSupport.unpark(thread);
        }
        return timer;
    }

    /** Returns the exception that Pekko's repeating timers expect from a closed scheduler. */
    private static IllegalStateException closedException() {
        String message = "Cannot start a timer, because the actor system has terminated";
        return new IllegalStateException(message, new SchedulerException(message));
    }

    private void runTimers() {
        while (!closed) {
            try {
                fireOrSleep();
            } catch (Error e) {
                // Keep running, because the handler may terminate the actor system, which needs timers to shut down.
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        }
    }

    private void fireOrSleep() {
        Timer first = earliest();
        long dueNanos = first == null ? Long.MAX_VALUE : first.dueNanos;
        long waitNanos = dueNanos - elapsedNanos();
        if (first != null && waitNanos <= 0) {
            first.fire();
            return;
        }
        wakeAtNanos.set(dueNanos);
        // Look again, because a timer that was added before the previous line has not woken this thread. The skip list
        // uses plain reads, which the processor could otherwise move before that write.
        VarHandle.fullFence();
        Timer earliest = earliest();
        if (earliest == null || earliest.dueNanos >= dueNanos) {
            LockSupport.parkNanos(this, waitNanos);
            // Only close() ends this thread, and a pending interrupt would keep it from sleeping.
            Thread.interrupted();
        }
        wakeAtNanos.set(0);
    }

    private @Nullable Timer earliest() {
        Iterator<Timer> waiting = timers.iterator();
        return waiting.hasNext() ? waiting.next() : null;
    }

    /** Discards the waiting timers, except those that Pekko needs to run, such as the shutdown of dispatchers. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
        for (Timer timer : timers) {
            if (timer.take() instanceof Scheduler.TaskRunOnClose task) {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    log.error(e, "A timer failed while the actor system was terminating");
                }
            }
        }
    }

    private final class Timer implements Cancellable, Comparable<Timer> {

        private final long dueNanos;
        private final long number = sequence.incrementAndGet();
        private final ExecutionContext executor;
        private @Nullable Runnable task;
        private volatile boolean canceled;

        Timer(long dueNanos, @Nullable Runnable task, ExecutionContext executor) {
            this.dueNanos = dueNanos;
            this.task = task;
            this.executor = executor;
        }

        /** Returns the task to the first caller only, and releases it, because callers may keep the timer. */
        @Nullable
        Runnable take() {
            if (!timers.remove(this)) {
                return null;
            }
            Runnable taken = task;
            task = null;
            return taken;
        }

        void fire() {
            Runnable taken = take();
            try {
                if (taken != null) {
                    executor.execute(taken);
                }
            } catch (RuntimeException e) {
                log.error(e, "Cannot run a timer's task");
            }
        }

        @Override
        public boolean cancel() {
            boolean waited = take() != null;
            if (waited) {
                canceled = true;
            }
            return waited;
        }

        @Override
        public boolean isCancelled() {
            return canceled;
        }

        @Override
        public int compareTo(Timer other) {
            return dueNanos == other.dueNanos
                    ? Long.compare(number, other.number)
                    : Long.compare(dueNanos, other.dueNanos);
        }
    }

    /** A repeating timer. Its runs never overlap, and it ends if its task throws. */
    private final class FixedRate implements Cancellable {

        private final long periodNanos;
        private final Runnable task;
        private final ExecutionContext executor;
        private long dueNanos;
        private @Nullable Timer next;
        private volatile boolean canceled;

        FixedRate(long initialDelayNanos, long periodNanos, Runnable task, ExecutionContext executor) {
            this.periodNanos = Math.min(periodNanos, MAX_DELAY_NANOS);
            this.task = task;
            this.executor = executor;
            this.dueNanos = elapsedNanos() + Math.min(initialDelayNanos, MAX_DELAY_NANOS);
        }

        synchronized void scheduleNext() {
            if (!canceled) {
                next = add(Math.max(1, dueNanos - elapsedNanos()), this::run, executor);
                dueNanos += periodNanos;
            }
        }

        private void run() {
            try {
                task.run();
                scheduleNext();
            } catch (RuntimeException e) {
                // Pekko ends a timer with a SchedulerException if its actor or the actor system has terminated.
                if (!(e instanceof SchedulerException || e.getCause() instanceof SchedulerException)) {
                    throw e;
                }
            }
        }

        @Override
        public synchronized boolean cancel() {
            boolean running = !canceled;
            canceled = true;
            if (next != null) {
                next.cancel();
            }
            return running;
        }

        @Override
        public boolean isCancelled() {
            return canceled;
        }
    }
}
