package flare.sync.backup;

import flare.sync.backup.files.BundleWriter;
import flare.sync.client.RetryPolicy;
import flare.util.DaemonThreads;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs a few tasks at a time. The first failure is thrown to the thread that submits them, and later tasks do not start. */
final class Transfers implements AutoCloseable {

    /** Each transfer may hold a file and its reads ahead in memory, so a small heap allows fewer. */
    static final int PARALLEL = Math.clamp(Runtime.getRuntime().maxMemory() / (8L * BundleWriter.MEMORY_BYTES), 1, 4);

    interface Task {
        void run() throws IOException;
    }

    private final ExecutorService threads =
            Executors.newFixedThreadPool(PARALLEL, DaemonThreads.numbered("backup-transfer-"));
    private final Semaphore slots = new Semaphore(PARALLEL);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** Waits for a free thread, and starts the task. */
    void submit(Task task) throws IOException {
        acquire(1);
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException | RuntimeException | Error e) {
                failure.compareAndSet(null, e);
            } finally {
                slots.release();
            }
        });
    }

    /** Waits until all tasks have ended. */
    void await() throws IOException {
        acquire(PARALLEL);
        slots.release(PARALLEL);
    }

    private void acquire(int count) throws IOException {
        try {
            slots.acquire(count);
        } catch (InterruptedException e) {
            throw RetryPolicy.cancelled();
        }
        switch (failure.get()) {
            case null -> {}
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }

    /** Interrupts the tasks and waits for them, because they may use resources that the caller closes next. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
