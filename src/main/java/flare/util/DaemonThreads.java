package flare.util;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/** Creates named daemon threads. Callers share no threads, so a hung disk or connection blocks only its own user. */
public final class DaemonThreads {

    private static final long STOP_SECONDS = 5;

    private DaemonThreads() {}

    /** Returns a thread that has not been started. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    public static ThreadFactory named(String name) {
        return task -> create(name, task);
    }

    /** Returns a factory for threads named {@code prefix-1}, {@code prefix-2} and so on. */
    public static ThreadFactory numbered(String prefix) {
        AtomicInteger number = new AtomicInteger();
        return task -> create(prefix + "-" + number.incrementAndGet(), task);
    }

    /** Returns a new scheduler with one thread. */
    public static ScheduledExecutorService scheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(named(name));
    }

    /** Runs the task with a pause between runs, until the timer is shut down or the task throws. */
    public static void repeat(ScheduledExecutorService timer, Duration firstDelay, Duration pause, Runnable task) {
        var _ = timer.scheduleWithFixedDelay(
                task, firstDelay.toNanos(), Math.max(1, pause.toNanos()), TimeUnit.NANOSECONDS);
    }

    /**
     * Shuts an executor down, and waits for its tasks, so that they write no files afterward. Gives up with a warning after five
     * seconds, because a disk may hang.
     *
     * @param task the subject of the warning, such as "A metadata backup"
     */
    public static void stop(ExecutorService executor, String task) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                LoggerFactory.getLogger(DaemonThreads.class).warn("{} is still waiting for the disk", task);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
