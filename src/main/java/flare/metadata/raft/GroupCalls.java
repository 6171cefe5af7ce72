package flare.metadata.raft;

import flare.metadata.Unavailable;
import flare.metadata.ratis.CallIds;
import flare.metadata.ratis.LogAppenders;
import flare.metadata.ratis.RatisProperties;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the peers of the Raft group: in process to the local peer, and over the network to the others. Each
 * request has a new call id and is sent once.
 */
final class GroupCalls {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCalls.class);

    private final RaftServer own;
    private final RaftGroupId group;
    private final ClientId client;
    private final LeaderClient others;
    private final Supplier<RaftConfiguration> conf;
    private final LogAppenders appenders;
    private final CallIds callIds = new CallIds(System::nanoTime);

    GroupCalls(
            RaftServer own,
            RaftGroupId group,
            ClientId client,
            LeaderClient others,
            Supplier<RaftConfiguration> conf,
            LogAppenders appenders) {
        this.appenders = appenders;
        this.own = own;
        this.group = group;
        this.client = client;
        this.others = others;
        this.conf = conf;
    }

    CompletableFuture<RaftClientReply> append(ByteString entry, RaftPeerId leader) {
        return send(request(leader, Message.valueOf(entry), RaftClientRequest.writeRequestType()), leader);
    }

    /** Queries another peer's state machine. Uses a Ratis stale read, which does not involve the leader. */
    CompletionStage<Message> query(RaftPeer peer, Message query) {
        RaftClientRequest request = request(peer.getId(), query, RaftClientRequest.staleReadRequestType(0));
        return others.send(request, peer).thenApply(reply -> {
            if (!reply.isSuccess()) {
                throw Unavailable.because("Raft peer " + peer.getId() + " does not respond", reply.getException());
            }
            return reply.getMessage();
        });
    }

    /** Makes the leader send a heartbeat by issuing a Ratis read. The heartbeat tells followers the commit index. */
    void learnCommit() {
        RaftClientRequest request = request(own.getId(), Message.EMPTY, RaftClientRequest.readRequestType());
        var _ = send(request, own.getId()).whenComplete((reply, failure) -> {
            if (failure != null) {
                LOG.debug("Cannot trigger a heartbeat; waiting for the next regular one", failure);
            }
        });
    }

    void takeSnapshot() {
        appenders.suspendBatching();
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                client, own.getId(), group, callIds.next(), RatisProperties.REQUEST_TIMEOUT.toMillis());
        var _ = own.snapshotManagementAsync(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                LOG.debug("Snapshot request failed; the state machine logs the cause and retries later", failure);
            }
        });
    }

    /** Makes the local leader a follower. Unlike a transfer, this does not depend on one particular successor. */
    void stepDown() {
        try {
            var _ = own.transferLeadershipAsync(new TransferLeadershipRequest(
                    client, own.getId(), group, callIds.next(), null, RatisProperties.REQUEST_TIMEOUT.toMillis()));
        } catch (IOException e) {
            LOG.debug("Cannot step down as the Raft leader", e);
        }
    }

    private RaftClientRequest request(RaftPeerId peer, Message message, RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(peer)
                .setGroupId(group)
                .setCallId(callIds.next())
                .setMessage(message)
                .setType(type)
                .build();
    }

    private CompletableFuture<RaftClientReply> send(RaftClientRequest request, RaftPeerId to) {
        if (!to.equals(own.getId())) {
            RaftPeer peer = conf.get().getPeer(to, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
            return peer == null
                    ? CompletableFuture.failedFuture(
                            Unavailable.because("The Raft leader " + to + " is not in this peer's configuration"))
                    : others.send(request, peer);
        }
        try {
            return own.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
