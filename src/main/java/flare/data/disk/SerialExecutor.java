package flare.data.disk;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time in submission order, on a thread borrowed from another executor. This suits many small
 * tasks, for which waking a separate thread would cost more than the task itself.
 */
public final class SerialExecutor implements Executor {

    /** The number of tasks after which the thread is yielded, so that other work in the pool is not starved. */
    static final int TASKS_PER_BATCH = 256;

    private final Executor threads;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean running;
    private volatile @Nullable Thread borrowed;

    public SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public synchronized void execute(Runnable work) {
        if (!running) {
            threads.execute(this::runAll);
            running = true;
        }
        waiting.add(work);
    }

    /** Queues the task if called from a task of this executor, and otherwise runs it on the calling thread. */
    public void deferOrRun(Runnable work) {
        if (Thread.currentThread().equals(borrowed)) {
            execute(work);
        } else {
            work.run();
        }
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
        } catch (RuntimeException | Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    /** Yields the thread to other work. Returns false during shutdown; the caller must then run the remaining tasks. */
    private boolean tryYield() {
        borrowed = null;
        try {
            threads.execute(this::runAll);
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable work = waiting.poll();
        running = work != null;
        borrowed = running ? Thread.currentThread() : null;
        return work;
    }
}
