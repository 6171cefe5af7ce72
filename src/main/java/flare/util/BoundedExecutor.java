package flare.util;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a limited number of tasks at a time in submission order, on threads that it borrows from another executor. A
 * {@code ThreadPoolExecutor} with a queue uses its threads in turn, so a few tasks per second keep all of them alive.
 */
public class BoundedExecutor extends AbstractExecutorService {

    /** The number of tasks after which a thread is yielded, so that other users of the same threads are not starved. */
    static final int TASKS_PER_BATCH = 256;

    private final int limit;
    private final Executor threads;
    private final Runnable onShutdown;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Set<Thread> running = new HashSet<>();

    /** The number of borrowed threads, including those that have not started yet. */
    private int borrowed;

    private boolean shutdown;

    public BoundedExecutor(int limit, Executor threads) {
        this(limit, threads, () -> {});
    }

    private BoundedExecutor(int limit, Executor threads, Runnable onShutdown) {
        this.limit = limit;
        this.threads = threads;
        this.onShutdown = onShutdown;
    }

    /** Returns an executor that has only as many threads as it has recently needed. */
    public static BoundedExecutor withOwnThreads(int limit, ThreadFactory factory) {
        ExecutorService own = DaemonThreads.onDemand(factory);
        return new BoundedExecutor(limit, own, own::shutdown);
    }

    @Override
    public synchronized void execute(Runnable work) {
        if (shutdown) {
            throw new RejectedExecutionException("The executor has been shut down");
        }
        if (borrowed < limit) {
            try {
                threads.execute(this::runAll);
                borrowed++;
            } catch (OutOfMemoryError noThread) {
                // A thread that is already borrowed will run the task.
                if (borrowed == 0) {
                    throw noThread;
                }
            }
        }
        waiting.add(work);
    }

    /** Queues the task if called from a task of this executor, and otherwise runs it on the calling thread. */
    public void deferOrRun(Runnable work) {
        if (isInTask()) {
            execute(work);
        } else {
            work.run();
        }
    }

    private synchronized boolean isInTask() {
        return running.contains(Thread.currentThread());
    }

    /** Returns true if as many tasks are running as the limit allows. */
    public synchronized boolean isFull() {
        return running.size() == limit;
    }

    private void runAll() {
        int done = 0;
        for (Runnable work = next(); work != null; work = next()) {
            run(work);
            if (++done % TASKS_PER_BATCH == 0 && tryYield()) {
                return;
            }
        }
    }

    private static void run(Runnable work) {
        try {
            work.run();
        } catch (Throwable e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    /** Returns false if no other thread is available. The caller must then run the remaining tasks. */
    private synchronized boolean tryYield() {
        try {
            threads.execute(this::runAll);
            leave();
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            return false;
        }
    }

    private synchronized @Nullable Runnable next() {
        leave();
        Runnable work = waiting.poll();
        if (work != null) {
            running.add(Thread.currentThread());
        } else if (--borrowed == 0 && shutdown) {
            notifyAll();
        }
        return work;
    }

    /** An interrupt of one task must not reach the next user of its thread. */
    private void leave() {
        running.remove(Thread.currentThread());
        Thread.interrupted();
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        onShutdown.run();
        notifyAll();
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = List.copyOf(waiting);
        waiting.clear();
        running.forEach(Thread::interrupt);
        return dropped;
    }

    @Override
    public synchronized boolean isShutdown() {
        return shutdown;
    }

    @Override
    public synchronized boolean isTerminated() {
        return shutdown && borrowed == 0;
    }

    @Override
    public synchronized boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + unit.toNanos(timeout);
        while (!isTerminated()) {
            long remainingNanos = deadlineNanos - System.nanoTime();
            if (remainingNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
        }
        return true;
    }
}
