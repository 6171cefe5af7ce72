package flare.harness;

import java.util.ArrayList;
import java.util.List;

/** A set of clients, each on its own thread, that run until they are stopped. */
abstract class Load implements AutoCloseable {

    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean stopped;

    /**
     * Starts a client thread.
     *
     * @param turns the client's loop, which must return soon after {@link #isStopped} becomes true
     */
    final void begin(String name, Runnable turns) {
        Thread client = new Thread(turns, name);
        client.setDaemon(true);
        clients.add(client);
        client.start();
    }

    final int clients() {
        return clients.size();
    }

    final boolean isStopped() {
        return stopped;
    }

    /** Stops the clients and waits for their current operations to finish. */
    final void stop() {
        stopped = true;
        for (Thread client : clients) {
            try {
                client.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public final void close() {
        stop();
    }
}
