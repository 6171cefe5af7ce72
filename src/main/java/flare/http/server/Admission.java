package flare.http.server;

import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.time.Duration;
import java.util.Optional;

/** Admission control for a port's connections, based on the connection limit and the memory budget. Thread-safe. */
final class Admission {

    /** The estimated memory use of an idle connection, including its stream, parser and renderer. */
    static final long IDLE_BYTES = 24 * 1024;

    /** The additional memory used during a request. Uploads and downloads reserve their buffers separately. */
    static final long BUSY_BYTES = 24 * 1024;

    /** The additional memory used by a TLS connection. It doubles during a request, due to TLS record buffers. */
    static final long TLS_BYTES = 16 * 1024;

    /** The memory that new connections must leave free for requests on existing connections. */
    static final long LEFT_FOR_REQUESTS = 16 * 1024 * 1024;

    /** The number of connections over the limit that get an error response. The rest wait in the TCP backlog. */
    static final int MAX_REJECTING = 64;

    /** The time in which a connection over the limit must begin its request, so that it cannot block the backlog. */
    static final Duration REJECTED_SILENCE = Duration.ofSeconds(1);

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

    /** Returns true if another connection may be accepted, even if only to reject its request. */
    boolean accepts(int open) {
        return open - MAX_REJECTING < maxConnections
                && heap.available() > LEFT_FOR_REQUESTS - MAX_REJECTING * busyBytes;
    }

    /** Returns the reason to reject a new connection's request, if any. {@code open} includes the new connection. */
    Optional<String> rejectionReason(int open) {
        if (open > maxConnections) {
            return Optional.of("The server has too many open connections. Please try again.");
        }
        return heap.available() < LEFT_FOR_REQUESTS
                ? Optional.of("The server does not have enough memory for more connections. Please try again.")
                : Optional.empty();
    }

    Share reserve() {
        return new Share();
    }

    /** The memory reservation of one connection. */
    final class Share {

        private final Reservation memory = heap.reserve(idleBytes);

        /** Resizes the reservation. Does nothing after {@link #end}, because a response can outlive its connection. */
        void busy(boolean busy) {
            memory.resize(busy ? busyBytes : idleBytes);
        }

        void end() {
            memory.close();
        }
    }
}
