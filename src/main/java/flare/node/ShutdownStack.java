package flare.node;

import flare.StartFailedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What was started, to be closed in the opposite order; neither a failure nor an interrupt keeps the rest open. May be closed
 * while the start goes on, which that ends.
 */
public final class ShutdownStack implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownStack.class);

    /** Guarded by itself: a start must not wait for a close, which may wait for it. */
    private final Deque<Step> steps = new ArrayDeque<>();

    private boolean begun;

    private record Step(String name, AutoCloseable action) {

        void close() {
            try {
                action.close();
            } catch (Exception | Error e) {
                LOG.warn("{} did not close cleanly", name, e);
            }
        }
    }

    /**
     * Remembers how to close what was just started. Once the close has begun that is closed at once, and {@link
     * StartFailedException} thrown.
     */
    void add(String name, AutoCloseable action) {
        Step step = new Step(name, action);
        synchronized (steps) {
            if (!begun) {
                steps.push(step);
                return;
            }
        }
        Await.uninterrupted(step::close);
        throw new StartFailedException("stopped before it had started");
    }

    /**
     * For what waits for other processes, maybe for hours, and has nothing to close yet: closing interrupts this thread as long as
     * it is in there.
     */
    <T> T interrupts(Supplier<T> wait) {
        AtomicReference<@Nullable Thread> waiting = new AtomicReference<>(Thread.currentThread());
        add("wait for other processes", () -> {
            Thread thread = waiting.getAndSet(null);
            if (thread != null) {
                thread.interrupt();
            }
        });
        try {
            return wait.get();
        } finally {
            waiting.set(null);
        }
    }

    boolean hasBegun() {
        synchronized (steps) {
            return begun;
        }
    }

    /** Returns when all is closed, also where another thread does it. */
    @Override
    public void close() {
        Await.uninterrupted(this::closeAll);
    }

    private synchronized void closeAll() {
        for (Step step = next(); step != null; step = next()) {
            step.close();
        }
    }

    private @Nullable Step next() {
        synchronized (steps) {
            begun = true;
            return steps.poll();
        }
    }
}
