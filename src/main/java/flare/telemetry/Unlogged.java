package flare.telemetry;

import org.jspecify.annotations.Nullable;

/**
 * While it is open, a server's log has only warnings and errors of the thread that opened it and of all threads which that starts.
 * For a second store in the process, whose news would be taken for those of the first.
 */
public final class Unlogged implements AutoCloseable {

    private static final InheritableThreadLocal<@Nullable Unlogged> CURRENT = new InheritableThreadLocal<>();

    /** Threads of pools that the whole JVM shares may be started meanwhile, and live on. */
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
