package flare.metadata.group;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.peer.RaftCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test acts as the leader of a real follower. */
@Tag("slow")
class RepeatedEntriesTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long TERM = 100;

    @TempDir
    Path root;

    @Test
    void aFollowerForgetsAConfigurationOnlyWhenItIsTruncated() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 3);
                PeerRpc rpc = new PeerRpc(LIMIT, RaftTransport.plain())) {
            cluster.startAll(List.of("a", "b", "c"));
            await().atMost(LIMIT).until(() -> cluster.leader().isPresent());
            cluster.stopAll();
            int port = cluster.start("c").address().getPort();
            RaftPeer peer = RaftPeer.newBuilder()
                    .setId("c")
                    .setAddress("127.0.0.1:" + port)
                    .build();
            RaftGroupId group = group(cluster.directory("c"));
            TermIndexProto end = rpc.info(peer, group).getLogInfoProto().getLastEntry();
            Follower follower = new Follower(rpc, peer, group, end);
            LogEntryProto first = LogEntryProto.newBuilder()
                    .setTerm(TERM)
                    .setIndex(end.getIndex() + 1)
                    .setMetadataEntry(MetadataProto.getDefaultInstance())
                    .build();
            RaftPeer listener = RaftPeer.newBuilder(peer)
                    .setId("d")
                    .setStartupRole(RaftPeerRole.LISTENER)
                    .build();
            LogEntryProto change = first.toBuilder()
                    .setIndex(first.getIndex() + 1)
                    .setConfigurationEntry(
                            follower.configuration().toBuilder().addListeners(listener.getRaftPeerProto()))
                    .build();
            LogEntryProto older = first.toBuilder()
                    .setIndex(0)
                    .setConfigurationEntry(follower.configuration())
                    .build();
            follower.append(first, change);
            assertThat(follower.configuration().getListenersList()).hasSize(1);

            AppendEntriesReplyProto reply = follower.append(first);

            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(reply.getMatchIndex()).isEqualTo(first.getIndex());
            assertThat(reply.getNextIndex()).isEqualTo(change.getIndex());
            assertThat(reply.getIsHearbeat()).isFalse();
            assertThat(follower.configuration().getListenersList())
                    .as("after the repetition")
                    .hasSize(1);
            for (long term : List.of(TERM - 1, TERM)) {
                assertThatThrownBy(() -> follower.sendSnapshot(term, older)).hasMessageContaining("outdated");
                assertThat(follower.configuration().getListenersList()).hasSize(1);
            }

            follower.append(first.toBuilder().setTerm(TERM + 1).build());
            assertThat(follower.configuration().getListenersList()).isEmpty();
        }
    }

    private static RaftGroupId group(Path directory) throws IOException {
        try (Stream<Path> groups = Files.list(directory.resolve("raft"))) {
            Path group = groups.filter(Files::isDirectory).findFirst().orElseThrow();
            return RaftGroupId.valueOf(UUID.fromString(String.valueOf(group.getFileName())));
        }
    }

    private record Follower(PeerRpc rpc, RaftPeer peer, RaftGroupId group, TermIndexProto previous) {

        RaftConfigurationProto configuration() throws IOException {
            return rpc.info(peer, group).getConf().orElseThrow();
        }

        AppendEntriesReplyProto append(LogEntryProto... entries) throws Exception {
            return send(
                    RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                    AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(header())
                            .setLeaderTerm(entries[0].getTerm())
                            .setPreviousLog(previous)
                            .addAllEntries(List.of(entries))
                            .build());
        }

        void sendSnapshot(long term, LogEntryProto configuration) throws Exception {
            var _ = send(
                    RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(),
                    InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(header())
                            .setLeaderTerm(term)
                            .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
                            .setLastRaftConfigurationLogEntryProto(configuration)
                            .build());
        }

        private RaftRpcRequestProto.Builder header() {
            return RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf("a").toByteString())
                    .setReplyId(peer.getId().toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
        }

        private <Q, A> A send(MethodDescriptor<Q, A> method, Q request) throws Exception {
            ManagedChannel channel = NettyChannelBuilder.forTarget(peer.getAddress())
                    .usePlaintext()
                    .build();
            try {
                var call = ClientCalls.blockingBidiStreamingCall(channel, method, CallOptions.DEFAULT);
                call.write(request);
                return Objects.requireNonNull(call.read(LIMIT.toSeconds(), SECONDS));
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
