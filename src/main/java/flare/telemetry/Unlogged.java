package flare.telemetry;

import org.jspecify.annotations.Nullable;

/**
 * Suppresses log messages below WARN from the opening thread and the threads that it starts, until it is closed. This
 * keeps the messages of the warm-up's scratch store from being mistaken for the server's.
 */
public final class Unlogged implements AutoCloseable {

    private static final InheritableThreadLocal<@Nullable Unlogged> CURRENT = new InheritableThreadLocal<>();

    /** Needed because threads of JVM-wide pools may be started while this is open, and outlive it. */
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
