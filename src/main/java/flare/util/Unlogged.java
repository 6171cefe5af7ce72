package flare.util;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Suppresses log messages below WARN while an instance is open. This applies to the thread that opened the instance and
 * to all threads that it starts. The warm-up uses this class so that messages from its temporary store are not mistaken
 * for messages from the real server.
 */
public final class Unlogged implements AutoCloseable {

    private static final InheritableThreadLocal<@Nullable Unlogged> CURRENT = new InheritableThreadLocal<>();

    /** Set to false on close. This ends the suppression in child threads that keep running, such as pool threads. */
    private volatile boolean open = true;

    private Unlogged() {}

    public static Unlogged open() {
        Unlogged unlogged = new Unlogged();
        CURRENT.set(unlogged);
        return unlogged;
    }

    /** Returns an executor whose tasks log as the current thread does, although they run on shared threads. */
    static Executor propagateTo(Executor threads) {
        Unlogged current = CURRENT.get();
        return task -> threads.execute(() -> {
            CURRENT.set(current);
            task.run();
        });
    }

    public static boolean isThisThread() {
        Unlogged current = CURRENT.get();
        return current != null && current.open;
    }

    @Override
    public void close() {
        open = false;
        CURRENT.remove();
    }
}
