package flare.util;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/** Creates named daemon threads. */
public final class DaemonThreads {

    /** An unused thread of a pool ends after this time. */
    static final Duration IDLE_TIME = Duration.ofSeconds(3);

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

    /** Returns a pool without a size limit. It reuses the thread that ran last, so that the unneeded threads end. */
    public static ExecutorService onDemand(ThreadFactory factory) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_TIME.toMillis(), TimeUnit.MILLISECONDS, new SynchronousQueue<>(), factory);
    }

    /**
     * Shuts an executor down, and waits for its tasks, so that they write no files afterward. Gives up with a warning after five
     * seconds, because a disk may hang.
     *
     * @param task the subject of the warning, such as "A metadata backup"
     */
    public static void stop(ExecutorService executor, String task) {
        stop(List.of(executor), task);
    }

    /** Like {@link #stop(ExecutorService, String)}, with one time limit for all executors. */
    public static void stop(List<? extends ExecutorService> executors, String task) {
        executors.forEach(ExecutorService::shutdown);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
        try {
            for (ExecutorService executor : executors) {
                if (!executor.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    LoggerFactory.getLogger(DaemonThreads.class).warn("{} is still waiting for the disk", task);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
