package flare.metadata.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The Raft ports of the local peers. A new peer gets the lowest free port from {@code flare.raft.port} upward. A member
 * keeps its port while it is down, because the other peers cache its address. Thread-safe.
 */
final class PeerPorts {

    /** The number of ports that may be used, starting with the first. */
    static final int RANGE = 64;

    private static final int MAX_PORT = 65_535;

    private final String bind;
    private final int first;
    private final Set<Integer> reserved;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();

    /**
     * @param first 0 to use any free ports
     * @param reserved ports that a new peer must not get, although they may be free now
     */
    PeerPorts(String bind, int first, Set<Integer> reserved) {
        this.bind = bind;
        this.first = first;
        this.reserved = Set.copyOf(reserved);
    }

    /**
     * Assigns the ports at startup, before any peer has cached an address.
     *
     * @param recorded the last known port of each member of this process, or 0
     * @param movable true if the group has no other process, so that a peer can move to another port
     */
    synchronized void restore(Map<String, Integer> recorded, boolean movable) throws IOException {
        recorded.forEach((peer, port) -> {
            boolean inRange = first == 0 || (port >= first && port < first + RANGE);
            if (port != 0 && (!movable || (inRange && !ports.containsValue(port) && isFree(port)))) {
                ports.put(peer, port);
            }
        });
        for (String peer : recorded.keySet()) {
            assign(peer, 0);
        }
    }

    /** Returns the peer's port. If it has none yet, it gets {@code wanted}, or a free port if that is 0. */
    synchronized int assign(String peer, int wanted) throws IOException {
        Integer port = ports.get(peer);
        if (port == null) {
            port = wanted == 0 ? findFree() : wanted;
            ports.put(peer, port);
        }
        return port;
    }

    Optional<Integer> of(String peer) {
        return Optional.ofNullable(ports.get(peer));
    }

    Map<String, Integer> all() {
        return Map.copyOf(ports);
    }

    /** Releases the ports of all peers except the given ones. */
    synchronized void retain(Set<String> peers) {
        ports.keySet().retainAll(peers);
    }

    private int findFree() throws IOException {
        int last = Math.min(first + RANGE - 1, MAX_PORT);
        for (int candidate = first; candidate <= last; candidate++) {
            int port = bindBriefly(first == 0 ? 0 : candidate);
            if (port != 0 && !reserved.contains(port) && !ports.containsValue(port)) {
                return port;
            }
        }
        throw new IOException("No port from " + first + " to " + last + " is free on " + bind
                + " for another Raft peer. Set flare.raft.port to the first of several free ports.");
    }

    boolean isFree(int port) {
        return bindBriefly(port) != 0;
    }

    /** Returns the port that could be bound, or 0. */
    private int bindBriefly(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(bind, port));
            return socket.getLocalPort();
        } catch (IOException inUse) {
            return 0;
        }
    }
}
