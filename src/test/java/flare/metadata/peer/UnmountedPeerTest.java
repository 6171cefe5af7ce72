package flare.metadata.peer;

import static flare.testing.DiskFailures.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.files.MetaDirectory;
import flare.metadata.ratis.SnapshotRemains;
import flare.metadata.rows.Store;
import flare.metadata.rows.StoreMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk of a running peer is unmounted. Its mount point must stay empty. */
@Tag("slow")
class UnmountedPeerTest {

    @TempDir
    Path root;

    @Test
    void rejectsASnapshot() throws Exception {
        try (RaftCluster cluster = RaftCluster.ofOne(root)) {
            RaftMetadata peer = cluster.start("a");
            await().atMost(DiskProcess.LIMIT).until(() -> peer.status().sessionLive());
            Path meta = cluster.directory("a");
            UUID group = UUID.fromString(groupIn(meta).getFileName().toString());
            long term = peer.status().leadingTerm().orElseThrow();
            String address = cluster.settings("a").peers().get(0);
            int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
            Files.move(meta, root.resolve("unmounted"));

            assertThatThrownBy(() -> sendSnapshot(port, group, term)).hasMessageContaining("is missing");

            assertThat(meta).doesNotExist();
        }
    }

    @Test
    void deletesTheSnapshotPartThatWasBeingWritten() throws Exception {
        try (DiskProcess process = new DiskProcess(root, 3, "")) {
            process.start();
            process.awaitVoters(3);
            Path onMountPoint = groupIn(process.meta(1)).resolve("tmp/snapshot-1");
            Path prepared = root.resolve("prepared");
            Files.createFile(
                    Files.createDirectories(prepared.resolve(process.meta(1).relativize(onMountPoint)))
                            .resolve("CURRENT"));
            process.disks.unmountUnnoticed(1);
            Files.move(process.meta(1), root.resolve("unmounted"));
            Files.move(prepared, process.meta(1));

            process.disks.fail(1);

            await().atMost(DiskProcess.LIMIT)
                    .untilAsserted(
                            () -> assertThat(process.disks.directories().get(1)).isEmptyDirectory());
        }
    }

    @Test
    void aLateCloseLeavesTheTransferOfThePeerOnTheReplacementDisk() throws IOException {
        UUID group = UUID.randomUUID();
        try (MetaDirectory successor = MetaDirectory.open(root)) {
            Path transfer = Files.createDirectories(successor.raft().resolve(group + "/tmp/snapshot-1"));

            SnapshotRemains.delete(successor, group);

            assertThat(transfer).exists();
        }
    }

    @Test
    void doesNotCreateTheListedDirectory() {
        assertThatThrownBy(() ->
                        MetaDirectory.openOnDisk(root.resolve("flare/meta")).close())
                .isInstanceOf(NoSuchFileException.class);
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void createsNoState() {
        assertThatThrownBy(() -> Store.open(root.resolve("meta/state/generation-1"), new StoreMemory(1 << 20, 1 << 20))
                        .close())
                .isInstanceOf(NoSuchFileException.class);
        assertThat(root).isEmptyDirectory();
    }

    private static Path groupIn(Path meta) throws IOException {
        try (Stream<Path> groups = Files.list(meta.resolve("raft"))) {
            return groups.findFirst().orElseThrow();
        }
    }

    private static void sendSnapshot(int port, UUID group, long term) {
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("a"))
                        .setReplyId(ByteString.copyFromUtf8("a"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftGroupId.valueOf(group).toByteString())))
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("1")
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(term).setIndex(1_000_000)))
                .build();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .usePlaintext()
                .build();
        try {
            var _ = ClientCalls.blockingUnaryCall(
                    channel,
                    RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(30, SECONDS),
                    request);
        } finally {
            channel.shutdownNow();
        }
    }
}
