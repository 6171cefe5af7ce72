package flare.data.disk;

import flare.model.FlareException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The threads that wait for one disk, so that no other thread does. The queue has no bound of its own: each write and read
 * under way has at most one piece of work here, and those are bounded.
 */
public final class DiskThreads implements Executor, AutoCloseable {

    private static final long IDLE_SECONDS = 30;
    private static final long CLOSE_SECONDS = 30;

    /** A disk that begins and ends nothing for so long, with all threads at work, counts as one that hangs. */
    private static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Pool pool;
    private final Pool beside;
    private final SerialExecutor lane;

    public DiskThreads(String name, int threads) {
        this(name, threads, System::nanoTime);
    }

    public DiskThreads(String name, int threads, LongSupplier nanoTime) {
        pool = new Pool(name, threads, nanoTime);
        beside = new Pool(name + "-beside", 1, nanoTime);
        lane = new SerialExecutor(pool);
    }

    private static final class Pool extends ThreadPoolExecutor {

        private final LongSupplier nanoTime;
        private volatile long movedNanos;

        Pool(String name, int threads, LongSupplier nanoTime) {
            super(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(name));
            this.nanoTime = nanoTime;
            this.movedNanos = nanoTime.getAsLong();
            allowCoreThreadTimeOut(true);
        }

        private static ThreadFactory named(String name) {
            AtomicInteger number = new AtomicInteger();
            return work -> {
                Thread thread = new Thread(work, name + "-" + number.incrementAndGet());
                thread.setDaemon(true);
                return thread;
            };
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable work) {
            movedNanos = nanoTime.getAsLong();
        }

        @Override
        protected void afterExecute(Runnable work, Throwable failure) {
            movedNanos = nanoTime.getAsLong();
        }

        boolean hangs() {
            return getActiveCount() == getMaximumPoolSize() && nanoTime.getAsLong() - movedNanos > STANDSTILL_NANOS;
        }
    }

    @Override
    public void execute(Runnable work) {
        pool.execute(work);
    }

    public <T> CompletionStage<T> call(Supplier<T> work) {
        return call(work, pool);
    }

    /** For the writes that go into one pack, and so wait for each other anyway. */
    public <T> CompletionStage<T> callInLane(Supplier<T> work) {
        return call(work, lane);
    }

    /** As {@link SerialExecutor#behindOrNow}. */
    public void behindLaneOrNow(Runnable work) {
        lane.behindOrNow(work);
    }

    /**
     * Past all that waits: a disk that is busy is not one that is dead. While the disk hangs, behind it, so that whoever asks
     * gets no answer from a node that could do nothing.
     */
    public <T> CompletionStage<T> callBeside(Supplier<T> work) {
        return call(work, pool.hangs() ? pool : beside);
    }

    private static <T> CompletionStage<T> call(Supplier<T> work, Executor on) {
        try {
            return CompletableFuture.supplyAsync(work, on)
                    .exceptionallyCompose(failure -> CompletableFuture.failedStage(FlareException.unwrap(failure)));
        } catch (RuntimeException closing) {
            return CompletableFuture.failedStage(closing);
        }
    }

    /** Lets what is under way end. */
    @Override
    public void close() {
        beside.shutdown();
        pool.shutdown();
        try {
            if (!pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the disk has not answered for " + CLOSE_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
