package flare.metadata.raft;

import flare.metadata.group.RaftTransport;
import flare.metadata.ratis.RatisProperties;
import flare.util.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Sends requests to other peers without retrying them. Bypasses the Ratis client, whose retries and ordering would
 * interfere with those of the metadata actor.
 */
final class LeaderClient implements Closeable {

    private static final Duration RECONNECT_PAUSE = Duration.ofSeconds(1);

    private final RaftClientRpc rpc;
    private final RaftTransport transport;
    /** Requests in flight, by peer and call id. */
    private final Map<RaftPeerId, Map<Long, CompletableFuture<RaftClientReply>>> inFlight = new ConcurrentHashMap<>();

    private final Set<RaftPeerId> reconnecting = ConcurrentHashMap.newKeySet();

    LeaderClient(ClientId id, RaftProperties properties, RaftTransport transport) {
        this.transport = transport;
        rpc = new GrpcFactory(transport.parameters()).newRaftClientRpc(id, properties);
    }

    /** Sends a request to the peer. The future fails after the timeout, but the request may still take effect. */
    CompletableFuture<RaftClientReply> send(RaftClientRequest request, RaftPeer peer) {
        rpc.addRaftPeers(List.of(transport.resolve(peer)));
        Map<Long, CompletableFuture<RaftClientReply>> toPeer =
                inFlight.computeIfAbsent(peer.getId(), id -> new ConcurrentHashMap<>());
        CompletableFuture<RaftClientReply> reply = rpc.sendRequestAsyncUnordered(request)
                .orTimeout(RatisProperties.REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        toPeer.put(request.getCallId(), reply);
        return reply.whenComplete((response, failure) -> {
            toPeer.remove(request.getCallId());
            if (failure != null) {
                reconnect(peer.getId(), failure);
            }
        });
    }

    /**
     * Reconnects once for all requests that fail together. Uses a separate thread, because Ratis waits up to five
     * seconds for the old connection to close, which would block the JVM's timeout thread or the log's thread.
     */
    private void reconnect(RaftPeerId peer, Throwable failure) {
        if (!reconnecting.add(peer)) {
            return;
        }
        DaemonThreads.start("reconnect-" + peer, () -> {
            try {
                rpc.handleException(peer, failure, true);
            } finally {
                CompletableFuture.delayedExecutor(RECONNECT_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                        .execute(() -> reconnecting.remove(peer));
            }
        });
    }

    /**
     * Fails the requests in flight to any peer other than the new leader. A partitioned leader never responds, and all
     * later requests would wait behind them.
     */
    void leaderChanged(RaftPeerId leader) {
        inFlight.forEach((peer, replies) -> {
            if (!peer.equals(leader)) {
                IOException error = new IOException("The Raft leader changed from " + peer + " to " + leader);
                replies.values().forEach(reply -> reply.completeExceptionally(error));
            }
        });
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }
}
