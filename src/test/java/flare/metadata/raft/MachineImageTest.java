package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.ChangeSignal;
import flare.metadata.files.CommitRecord;
import flare.metadata.files.StoppedPeer;
import flare.metadata.group.PeerRpc;
import flare.metadata.group.RaftTransport;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.SinglePeerTest;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts an image of a whole machine while the other machines are stopped, so that no record exposes it at its start. */
@Tag("slow")
@Tag("full")
class MachineImageTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    @Test
    void anImageFormsNoMajorityWithAPeerThatMissedTheLastWrites() throws IOException {
        try (RaftCluster cluster = new RaftCluster(root, 3)) {
            Path image = root.resolve("image");
            cluster.startAll(List.of("a", "b", "c"));
            awaitEntries(cluster, "a", 1);
            cluster.stop("a");
            SinglePeerTest.copyTree(cluster.directory("a"), image);
            StoppedPeer older = StoppedPeer.read(image).orElseThrow();
            cluster.start("a");
            awaitKnownBeyond(
                    older, Objects.requireNonNull(cluster.running.get("c")).address());
            cluster.stop("c");
            Position lastOfC =
                    StoppedPeer.read(cluster.directory("c")).orElseThrow().last();
            awaitEntries(cluster, "a", lastOfC.index());
            cluster.stopAll();

            DurableFiles.deleteTree(cluster.directory("a"));
            Files.move(image, cluster.directory("a"));
            Files.delete(CommitRecord.inDataDir(root, older.identity()));

            try (RatisNode a = start(cluster, "a");
                    RatisNode c = start(cluster, "c");
                    VoteRequests toC = new VoteRequests(
                            "c", c.address().getPort(), older.identity().group())) {
                await().atMost(LIMIT)
                        .until(() -> cluster.failures.containsKey("a")
                                || c.condition().follows());

                assertThat(c.condition().follows())
                        .as("a leader without the last writes")
                        .isFalse();
                assertThat(a.failed()).isTrue();
                assertThat(cluster.failures.get("a")).hasMessageContaining("was restored from an older copy");
                // A later term makes the log of the image look newer than that of c.
                assertThat(toC.wouldGrant(
                                "a",
                                new Position(lastOfC.term() + 1, older.last().index())))
                        .isFalse();
                assertThat(toC.wouldGrant("b", new Position(lastOfC.term() + 1, Integer.MAX_VALUE)))
                        .isTrue();
            }
        }
    }

    /** Waits until c knows that a has committed an entry that the image lacks. */
    private static void awaitKnownBeyond(StoppedPeer image, InetSocketAddress ofC) throws IOException {
        RaftPeer c = RaftPeer.newBuilder()
                .setId("c")
                .setAddress("127.0.0.1:" + ofC.getPort())
                .build();
        try (PeerRpc rpc = new PeerRpc(LIMIT, RaftTransport.plain())) {
            await().atMost(LIMIT)
                    .until(() -> rpc
                            .info(c, RaftGroupId.valueOf(image.identity().group()))
                            .getCommitInfos()
                            .stream()
                            .anyMatch(info ->
                                    info.getServer().getId().toStringUtf8().equals("a")
                                            && info.getCommitIndex()
                                                    > image.last().index()));
        }
    }

    /** Waits until the peer has committed an entry after the index. Session renewals keep the log growing. */
    private static void awaitEntries(RaftCluster cluster, String peer, long index) {
        await().atMost(LIMIT)
                .until(() -> Objects.requireNonNull(cluster.running.get(peer))
                                .status()
                                .committedIndex()
                        > index);
    }

    private static RatisNode start(RaftCluster cluster, String peer) throws IOException {
        return BarePeer.start(
                cluster.settings(peer),
                cluster.directory(peer),
                "127.0.0.1",
                new RatisNode.Replicated(
                        LedgerState::open,
                        Clock.systemUTC(),
                        RaftTransport.plain(),
                        new ChangeSignal(System::nanoTime)),
                failure -> cluster.failures.put(peer, failure));
    }
}
