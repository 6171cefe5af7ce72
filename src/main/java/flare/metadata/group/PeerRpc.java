package flare.metadata.group;

import flare.metadata.ratis.RatisProperties;
import java.io.Closeable;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.GroupListReply;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.raftlog.RaftLog;

/** Blocking client for status and admin requests to peers. All calls have the same timeout. */
public final class PeerRpc implements Closeable {

    private final ClientId id = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final RaftClientRpc rpc;
    private final RaftTransport transport;
    private final Duration timeout;

    public PeerRpc(Duration limit, RaftTransport transport) {
        timeout = limit;
        this.transport = transport;
        rpc = new GrpcFactory(transport.parameters()).newRaftClientRpc(id, RatisProperties.client(limit));
    }

    /** Uses this address for the peer from now on, regardless of the configuration. */
    void setAddress(RaftPeer peer) {
        rpc.addRaftPeers(List.of(peer));
    }

    List<RaftGroupId> groups(RaftPeer peer) throws IOException {
        RaftClientReply reply =
                send(peer, new GroupListRequest(id, peer.getId(), RaftGroupId.randomId(), calls.getAndIncrement()));
        return ((GroupListReply) reply).getGroupIds();
    }

    public GroupInfoReply info(RaftPeer peer, RaftGroupId group) throws IOException {
        return (GroupInfoReply) send(peer, new GroupInfoRequest(id, peer.getId(), group, calls.getAndIncrement()));
    }

    /** Never fails, but returns {@link PeerLocation#UNKNOWN} instead. Does not block. */
    CompletableFuture<PeerLocation> location(RaftPeer peer, RaftGroupId group) {
        return ask(peer, group, PeerLocation.REQUEST)
                .thenApply(response -> response.map(message ->
                                PeerLocation.fromResponse(message, peer.getId().toString()))
                        .orElse(PeerLocation.UNKNOWN));
    }

    /** Sends a request to a peer's state machine, which needs no leader for it. The result is empty after any failure. */
    public CompletableFuture<Optional<Message>> ask(RaftPeer peer, RaftGroupId group, Message message) {
        rpc.addRaftPeers(List.of(peer));
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(id)
                .setServerId(peer.getId())
                .setGroupId(group)
                .setCallId(calls.getAndIncrement())
                .setMessage(message)
                .setType(RaftClientRequest.staleReadRequestType(RaftLog.INVALID_LOG_INDEX))
                .build();
        return rpc.sendRequestAsyncUnordered(request)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(reply ->
                        Optional.of(reply).filter(RaftClientReply::isSuccess).map(RaftClientReply::getMessage))
                .exceptionallyAsync(failure -> {
                    // Ratis does not reopen a request stream that has failed, for example when the peer restarted.
                    rpc.handleException(peer.getId(), failure, true);
                    return Optional.empty();
                });
    }

    /** Returns when the new configuration is committed. */
    void setConfiguration(RaftPeer leader, RaftGroupId group, SetConfigurationRequest.Arguments arguments)
            throws IOException {
        successful(send(
                leader, new SetConfigurationRequest(id, leader.getId(), group, calls.getAndIncrement(), arguments)));
    }

    void transfer(RaftPeer leader, RaftGroupId group, RaftPeerId to, Duration limit) throws IOException {
        successful(send(
                leader,
                new TransferLeadershipRequest(
                        id, leader.getId(), group, calls.getAndIncrement(), to, limit.toMillis())));
    }

    /** Describes why a peer could not be queried, as a phrase such as "does not respond". */
    static String describeFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return "fails the TLS handshake, so it has a different cluster secret or different flare.nodes-tls settings";
            } else if (cause instanceof UnknownHostException) {
                return "has a name that does not resolve";
            }
        }
        return "does not respond";
    }

    private static void successful(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.getException());
        }
    }

    private RaftClientReply send(RaftPeer peer, RaftClientRequest request) throws IOException {
        rpc.addRaftPeers(List.of(transport.resolve(peer)));
        try {
            return rpc.sendRequest(request);
        } catch (IOException | RuntimeException e) {
            // Reconnect on the next call, because gRPC's reconnect backoff would keep growing on this channel.
            rpc.handleException(peer.getId(), e, true);
            throw new IOException(peer.getId() + " at " + peer.getAddress() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }
}
