package flare.http.server;

import flare.memory.MemoryBudget;
import flare.memory.MemoryBudget.Reservation;
import java.util.Optional;

/** How many connections a port takes: as many as are allowed, and as the heap has room for beside the transfers. Thread-safe. */
final class Admission {

    /** Of a connection between two requests: its stream, parser and renderer. */
    static final long IDLE_BYTES = 24 * 1024;

    /** More while it has a request, beside what an upload or download takes for itself. */
    static final long BUSY_BYTES = 24 * 1024;

    /** More with TLS, idle and busy alike: the engine, and a record's buffers. */
    static final long TLS_BYTES = 16 * 1024;

    /** New connections leave so much to the requests of those that are there. */
    static final long LEFT_FOR_REQUESTS = 16 * 1024 * 1024;

    /** Connections beyond a bound that are told so at once; more wait to be accepted. */
    static final int REFUSED_AT_ONCE = 64;

    private final int maxConnections;
    private final MemoryBudget heap;
    private final long idleBytes;
    private final long busyBytes;

    Admission(int maxConnections, MemoryBudget heap, boolean tls) {
        this.maxConnections = maxConnections;
        this.heap = heap;
        this.idleBytes = IDLE_BYTES + (tls ? TLS_BYTES : 0);
        this.busyBytes = idleBytes + BUSY_BYTES + (tls ? TLS_BYTES : 0);
    }

    /** Whether another is accepted, if only to be refused. */
    boolean accepts(int open) {
        return open - REFUSED_AT_ONCE < maxConnections
                && heap.available() > LEFT_FOR_REQUESTS - REFUSED_AT_ONCE * busyBytes;
    }

    /** @param open with the one that has just come */
    Optional<String> refusal(int open) {
        if (open > maxConnections) {
            return Optional.of("there are as many connections as are allowed: try again");
        }
        return heap.available() < LEFT_FOR_REQUESTS
                ? Optional.of("the server's heap has no room for more connections: try again")
                : Optional.empty();
    }

    /** Of one that was accepted. */
    Share another() {
        return new Share();
    }

    /** What one connection has of the heap. */
    final class Share {

        private final Reservation memory = heap.reserve(idleBytes);

        /** Nothing once it has ended: an answer may come after its client has left. */
        void busy(boolean busy) {
            memory.resize(busy ? busyBytes : idleBytes);
        }

        void end() {
            memory.close();
        }
    }
}
