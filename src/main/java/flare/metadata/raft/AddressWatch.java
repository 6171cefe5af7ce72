package flare.metadata.raft;

import flare.util.Poller;
import java.io.Closeable;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the connection to a peer whose host name has moved to another IP address. Followers send each other nothing
 * between elections, so gRPC would first try the old address in the next election. If nothing responds there, as after
 * the restart of a Kubernetes pod, the group has no leader until that attempt times out.
 */
final class AddressWatch implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(AddressWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Supplier<Collection<RaftPeer>> others;
    private final BooleanSupplier leads;
    private final Function<String, Set<InetAddress>> resolver;
    private final Consumer<RaftPeerId> disconnect;
    private final Map<RaftPeerId, Set<InetAddress>> known = new HashMap<>();
    private final Poller timer = new Poller();

    /** @param resolver returns no addresses for an unknown name */
    AddressWatch(
            Supplier<Collection<RaftPeer>> others,
            BooleanSupplier leads,
            Function<String, Set<InetAddress>> resolver,
            Consumer<RaftPeerId> disconnect) {
        this.others = others;
        this.leads = leads;
        this.resolver = resolver;
        this.disconnect = disconnect;
    }

    static Set<InetAddress> resolve(String host) {
        try {
            return Set.copyOf(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }

    /** Starts the checks only if this peer is known by a name, because the other peers then are too. */
    void start(String ownHost) {
        if (!ownHost.matches("localhost|[0-9.]+|.*:.*")) {
            timer.repeat(Duration.ZERO, PERIOD, this::check);
        }
    }

    void check() {
        try {
            Collection<RaftPeer> peers = others.get();
            known.keySet().retainAll(peers.stream().map(RaftPeer::getId).toList());
            peers.forEach(this::check);
        } catch (RuntimeException e) {
            LOG.debug("Cannot check the addresses of the Raft peers", e);
        }
    }

    private void check(RaftPeer peer) {
        Set<InetAddress> now = resolver.apply(peer.getAddress().replaceFirst(":[0-9]+$", ""));
        if (now.isEmpty()) {
            return;
        }
        boolean moved = Collections.disjoint(now, known.getOrDefault(peer.getId(), now));
        // A leader reconnects by itself, and its replication must not be interrupted.
        if (moved && leads.getAsBoolean()) {
            return;
        }
        known.put(peer.getId(), now);
        if (moved) {
            LOG.info("Raft peer {} has moved to {}", peer.getId(), now);
            disconnect.accept(peer.getId());
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
