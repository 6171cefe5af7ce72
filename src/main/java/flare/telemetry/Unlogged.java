package flare.telemetry;

import org.jspecify.annotations.Nullable;

/**
 * Suppresses log messages below WARN until it is closed. It applies to the thread that opened it and to all threads
 * that this thread starts. The warm-up uses it so that messages from the scratch store are not mistaken for the
 * server's.
 */
public final class Unlogged implements AutoCloseable {

    private static final InheritableThreadLocal<@Nullable Unlogged> CURRENT = new InheritableThreadLocal<>();

    /**
     * Ends the suppression for threads that inherited this instance and outlive it, such as those of JVM-wide pools.
     */
    private volatile boolean open = true;

    private Unlogged() {}

    public static Unlogged open() {
        Unlogged unlogged = new Unlogged();
        CURRENT.set(unlogged);
        return unlogged;
    }

    static boolean isThisThread() {
        Unlogged current = CURRENT.get();
        return current != null && current.open;
    }

    @Override
    public void close() {
        open = false;
        CURRENT.remove();
    }
}
