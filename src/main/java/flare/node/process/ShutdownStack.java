package flare.node.process;

import flare.StartFailedException;
import flare.util.Poller;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes started components in reverse order, continuing after failures and interrupts. Closing it during startup
 * aborts the startup.
 */
public final class ShutdownStack implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownStack.class);

    /**
     * Guarded by its own lock instead of {@code this}. {@link #close} holds the lock on {@code this} and may wait for
     * the startup thread, which would deadlock if it needed the same lock to add a step.
     */
    private final Deque<Step> steps = new ArrayDeque<>();

    private boolean begun;

    private record Step(String name, AutoCloseable action) {

        void close() {
            try {
                action.close();
            } catch (Exception | Error e) {
                LOG.warn("Failed to close cleanly: {}", name, e);
            }
        }
    }

    /**
     * Registers a component that has just started. If shutdown has already begun, closes the component at once and
     * throws {@link StartFailedException}.
     */
    public void add(String name, AutoCloseable action) {
        Step step = new Step(name, action);
        synchronized (steps) {
            if (!begun) {
                steps.push(step);
                return;
            }
        }
        Await.uninterrupted(step::close);
        throw new StartFailedException("Stopped during startup");
    }

    /** Repeats a task, which may block, until this stack or the returned poller is shut down. */
    public Poller repeat(String name, Duration firstDelay, Duration period, Runnable task) {
        Poller poller = new Poller();
        add(name, poller::shutdown);
        poller.repeat(firstDelay, period, task);
        return poller;
    }

    /**
     * Runs a startup step that may wait hours for other processes and has no resource to close yet. If the stack is
     * closed while the step is running, the thread that runs the step is interrupted.
     */
    public <T> T runInterruptibly(Supplier<T> wait) {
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

    public boolean hasBegun() {
        synchronized (steps) {
            return begun;
        }
    }

    /** Returns once everything is closed, even if another thread is doing the closing. */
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
