package flare.http.server;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notifies a port's connections of a graceful shutdown. It uses listeners instead of a future, because a future would
 * retain the callbacks of closed connections for the lifetime of the server.
 */
final class Drain {

    interface Listener {

        /** Called on any thread when the shutdown begins. It may be called twice. */
        void drainBegan();
    }

    private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
    private volatile boolean begun;

    void begin() {
        begun = true;
        listeners.forEach(Listener::drainBegan);
    }

    boolean hasBegun() {
        return begun;
    }

    /** Registers a listener, and notifies it immediately if the drain has already begun. */
    void add(Listener listener) {
        listeners.add(listener);
        if (begun) {
            listener.drainBegan();
        }
    }

    void remove(Listener listener) {
        listeners.remove(listener);
    }

    int listeners() {
        return listeners.size();
    }
}
