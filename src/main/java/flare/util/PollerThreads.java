package flare.util;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/**
 * The timer and the threads of all {@link Poller}s in the JVM. Tasks that become due together run on one thread, because
 * waking a thread costs more than most of them do. While tasks keep waiting, more threads start every {@link #MAX_WAIT}.
 * All threads end when they are not used.
 */
final class PollerThreads {

    private static final Duration MAX_WAIT = Duration.ofMillis(50);

    private static final Executor THREADS = DaemonThreads.onDemand(task -> create("flare-poller", task));
    private static final ScheduledThreadPoolExecutor TIMER = createTimer();
    private static final Queue<Runnable> WAITING = new ConcurrentLinkedQueue<>();

    /** True if a thread has been started to drain the queue. Any thread that finds the queue empty resets it. */
    private static final AtomicBoolean DRAINING = new AtomicBoolean();

    private static final AtomicBoolean WATCHING = new AtomicBoolean();

    private PollerThreads() {}

    private static ScheduledThreadPoolExecutor createTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> create("flare-timer", task));
        timer.setKeepAliveTime(DaemonThreads.IDLE_TIME.toMillis(), TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /** The thread inherits nothing from its creator, which may belong to one Raft peer or to an embedding application. */
    private static Thread create(String name, Runnable task) {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread thread = Thread.ofPlatform()
                .group(root)
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
        thread.setContextClassLoader(PollerThreads.class.getClassLoader());
        return thread;
    }

    /** Runs a task that never blocks on the timer's thread. */
    static Future<?> after(Duration delay, Runnable task) {
        return TIMER.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    static void execute(Runnable task) {
        WAITING.add(task);
        if (DRAINING.compareAndSet(false, true)) {
            startThread();
        }
        watch(1);
    }

    /** Doubles the number of new threads each time, because the tasks of many disks may hang at once. */
    private static void watch(int newThreads) {
        if (WATCHING.compareAndSet(false, true)) {
            var _ = after(MAX_WAIT, () -> {
                WATCHING.set(false);
                int needed = Math.min(newThreads, WAITING.size());
                if (needed > 0) {
                    watch(2 * needed);
                    for (int i = 0; i < needed; i++) {
                        startThread();
                    }
                }
            });
        }
    }

    private static void startThread() {
        try {
            THREADS.execute(PollerThreads::runWaiting);
        } catch (OutOfMemoryError e) {
            LoggerFactory.getLogger(PollerThreads.class).debug("Cannot start a thread, retrying", e);
        }
    }

    private static void runWaiting() {
        do {
            for (Runnable task = WAITING.poll(); task != null; task = WAITING.poll()) {
                task.run();
            }
            DRAINING.set(false);
        } while (!WAITING.isEmpty() && DRAINING.compareAndSet(false, true));
    }
}
