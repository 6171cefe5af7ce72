package flare.data.disk;

import flare.model.FlareException;
import flare.util.BoundedExecutor;
import flare.util.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The thread pool for one disk's blocking I/O. Its queue needs no limit, because each read or write in flight queues at
 * most one task, and the number of reads and writes is limited.
 */
public final class DiskThreads implements Executor, AutoCloseable {

    private static final long CLOSE_SECONDS = 30;

    /** The disk is considered hung if all threads are busy and no task starts or finishes for this long. */
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ExecutorService threads;
    private final BoundedExecutor pool;
    private final BoundedExecutor priority;
    private final BoundedExecutor serial = new BoundedExecutor(1, this);
    private final LongSupplier nanoTime;
    private volatile long lastProgressNanos;

    public DiskThreads(String name, int limit) {
        this(name, limit, System::nanoTime);
    }

    public DiskThreads(String name, int limit, LongSupplier nanoTime) {
        this.threads = DaemonThreads.onDemand(DaemonThreads.numbered(name));
        this.pool = new BoundedExecutor(limit, threads);
        this.priority = new BoundedExecutor(1, threads);
        this.nanoTime = nanoTime;
        this.lastProgressNanos = nanoTime.getAsLong();
    }

    private boolean isHung() {
        return pool.isFull() && nanoTime.getAsLong() - lastProgressNanos > HUNG_NANOS;
    }

    @Override
    public void execute(Runnable work) {
        pool.execute(() -> {
            lastProgressNanos = nanoTime.getAsLong();
            try {
                work.run();
            } finally {
                lastProgressNanos = nanoTime.getAsLong();
            }
        });
    }

    public <T> CompletionStage<T> call(Supplier<T> work) {
        return call(work, this);
    }

    /** Runs the work on the serial executor. Used for pack writes, which are serialized anyway. */
    public <T> CompletionStage<T> callSerially(Supplier<T> work) {
        return call(work, serial);
    }

    public void deferOrRun(Runnable work) {
        serial.deferOrRun(work);
    }

    /**
     * Runs the work on a separate thread, so that a health check of a busy disk does not time out. If the disk is hung,
     * the work joins the normal queue instead, so that the health check does time out.
     */
    public <T> CompletionStage<T> callWithPriority(Supplier<T> work) {
        return call(work, isHung() ? this : priority);
    }

    private static <T> CompletionStage<T> call(Supplier<T> work, Executor on) {
        try {
            return CompletableFuture.supplyAsync(work, on)
                    .exceptionallyCompose(failure -> CompletableFuture.failedStage(FlareException.unwrap(failure)));
        } catch (RuntimeException closing) {
            return CompletableFuture.failedStage(closing);
        }
    }

    /** Waits for the queued tasks to finish. */
    @Override
    public void close() {
        priority.shutdown();
        pool.shutdown();
        threads.shutdown();
        try {
            if (!pool.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("Disk operations did not finish within " + CLOSE_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
