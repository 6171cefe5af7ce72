package flare.metadata.group;

import flare.metadata.group.BootstrapRule.Stage;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.AdminProtocolServiceImplBase;
import org.apache.ratis.protocol.GroupListReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Serves the Raft port before the peer is started. When asked for its list of Raft groups, it returns a synthetic group
 * id that encodes this peer's bootstrap stage.
 */
final class BootstrapPort implements Closeable {

    private static final long END_LIMIT_SECONDS = 5;

    private final Server server;
    private final UUID group;
    private final String peer;
    private volatile Stage stage;
    private volatile boolean contactedByMember;

    private BootstrapPort(InetSocketAddress address, UUID group, String peer, Stage stage, RaftTransport transport)
            throws IOException {
        this.group = group;
        this.peer = peer;
        this.stage = stage;
        this.server = transport
                .secured(NettyServerBuilder.forAddress(address))
                .addService(new GroupListService())
                .build();
    }

    static BootstrapPort open(InetSocketAddress address, UUID group, String peer, Stage stage, RaftTransport transport)
            throws IOException {
        BootstrapPort port = new BootstrapPort(address, group, peer, stage, transport);
        port.server.start();
        return port;
    }

    /** Returns a synthetic group id that encodes the stage, or the real id if the peer already has the group. */
    static RaftGroupId advertisedId(UUID group, String peer, Stage stage) {
        String text = "flare founding\n" + stage + "\n" + group + "\n" + peer;
        return RaftGroupId.valueOf(
                stage == Stage.HAS ? group : UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Advertises a stage, which must already be durable. */
    void advertise(Stage now) {
        stage = now;
    }

    /** Returns true if a process that has a Raft group has asked for this peer's view of that group. */
    boolean wasContactedByMember() {
        return contactedByMember;
    }

    @Override
    public void close() throws IOException {
        server.shutdownNow();
        try {
            if (!server.awaitTermination(END_LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("Port " + server.getPort() + " was not released in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private final class GroupListService extends AdminProtocolServiceImplBase {
        @Override
        public void groupList(GroupListRequestProto request, StreamObserver<GroupListReplyProto> response) {
            GroupListReply reply = new GroupListReply(
                    ClientProtoUtils.toGroupListRequest(request), List.of(advertisedId(group, peer, stage)));
            response.onNext(ClientProtoUtils.toGroupListReplyProto(reply));
            response.onCompleted();
        }

        @Override
        public void groupInfo(GroupInfoRequestProto request, StreamObserver<GroupInfoReplyProto> response) {
            // A process that is still looking for a group asks only for the ids that this port has advertised.
            RaftGroupId requested = ClientProtoUtils.toGroupInfoRequest(request).getRaftGroupId();
            if (!requested.equals(advertisedId(group, peer, Stage.FRESH))
                    && !requested.equals(advertisedId(group, peer, Stage.MARKED))) {
                contactedByMember = true;
            }
            super.groupInfo(request, response);
        }
    }
}
