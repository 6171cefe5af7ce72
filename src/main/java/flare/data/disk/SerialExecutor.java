package flare.data.disk;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs work in the order in which it came, one piece at a time, on a thread that it borrows while there is some. For many
 * small pieces that would each wake a thread of their own, which costs more than they do.
 */
public final class SerialExecutor implements Executor {

    /** After so many pieces the thread is given back: other work may be waiting for it. */
    static final int AT_A_STRETCH = 256;

    private final Executor threads;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean running;
    private volatile @Nullable Thread borrowed;

    public SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    /** Throws what the threads throw when they take no more work. */
    @Override
    public synchronized void execute(Runnable work) {
        if (!running) {
            threads.execute(this::runAll);
            running = true;
        }
        waiting.add(work);
    }

    /** Called by work in this lane, it runs behind all that waits now; called elsewhere, at once on that thread. */
    public void behindOrNow(Runnable work) {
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
            if (++done % AT_A_STRETCH == 0 && gaveWay()) {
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

    /** False once the threads take no more: what waits is still done. */
    private boolean gaveWay() {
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
