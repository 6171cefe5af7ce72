package flare.metadata.group;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.RaftPeerView;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.model.BucketId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer that lost its disk is back under a new id, at its old address. */
@Tag("slow")
class PeerIdInterceptorTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    /** Sends the requests directly, because a leader may not reconnect to a reused address for several seconds. */
    @Test
    void rejectsEachKindOfRequestForAnotherPeer() throws Exception {
        try (RaftCluster cluster = RaftCluster.ofOne(root)) {
            RaftMetadata a = cluster.start("a");
            await().atMost(LIMIT).until(() -> a.status().sessionLive());
            String address = a.peers()
                    .list()
                    .toCompletableFuture()
                    .get(20, SECONDS)
                    .get(0)
                    .address();
            RaftRpcRequestProto header = RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf("b").toByteString())
                    .setReplyId(RaftPeerId.valueOf("c").toByteString())
                    .build();

            assertRejected(
                    address,
                    RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                    AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(header)
                            .build());
            assertRejected(
                    address,
                    RaftServerProtocolServiceGrpc.getRequestVoteMethod(),
                    RequestVoteRequestProto.newBuilder()
                            .setServerRequest(header)
                            .build());
            assertRejected(
                    address,
                    RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(),
                    InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(header)
                            // The snapshot must not be rejected as outdated first.
                            .setLeaderTerm(1000)
                            .setLastRaftConfigurationLogEntryProto(
                                    LogEntryProto.newBuilder().setIndex(1000))
                            .build());
        }
    }

    private static <Q> void assertRejected(String address, MethodDescriptor<Q, ?> method, Q request) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address).usePlaintext().build();
        try {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(LIMIT.toSeconds(), SECONDS);
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(channel, method, options, request))
                    .hasMessageContaining("This address now belongs to peer a");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aNewPeerDoesNotRespondForTheVoterThatHadItsAddress() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 3)) {
            cluster.startAll(List.of("a", "b", "c"));
            RaftMetadata a = Objects.requireNonNull(cluster.running.get("a"));
            await().atMost(LIMIT).until(() -> a.status().sessionLive());
            cluster.stop("c");
            RaftMetadata newcomer = cluster.joinInPlaceOf("c", "d");
            await().atMost(LIMIT).until(() -> newcomer.status().sessionLive());

            List<RaftPeerView> peers = a.peers().list().toCompletableFuture().get(20, SECONDS);
            assertThat(peers)
                    .filteredOn(peer -> !peer.isReachable())
                    .extracting(RaftPeerView::id)
                    .containsExactly("c");

            cluster.stop("b");
            CompletableFuture<BucketId> made =
                    a.submit(new Command.CreateBucket(LedgerState.name(1))).toCompletableFuture();
            assertThatThrownBy(() -> made.get(3, SECONDS))
                    .as("one of three voters acknowledges nothing")
                    .isInstanceOfAny(TimeoutException.class, ExecutionException.class);
        }
    }
}
