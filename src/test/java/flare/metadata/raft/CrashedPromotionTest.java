package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.ChangeSignal;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.StoppedPeer;
import flare.metadata.group.RaftTransport;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.SinglePeerTest;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates the states that a crash leaves while the listener b becomes the second voter after a, or is removed again. */
@Tag("full")
class CrashedPromotionTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private final Map<String, RatisNode> nodes = new HashMap<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private RaftCluster cluster;
    private String listener;

    @BeforeEach
    void joinAndStopTheVoter() throws IOException {
        cluster = RaftCluster.ofOne(root);
        start("a");
        cluster.prepareJoin("b");
        listener = start("b").peer();
        await().atMost(LIMIT).until(() -> !node("b").isJoining());
        // End the log with another kind of entry, so that the tests can store a configuration with its index.
        long last = node("a").propose(List.of()).toCompletableFuture().join().index();
        await().atMost(LIMIT).until(() -> node("b").appliedIndex() >= last);
        stop("a");
    }

    @AfterEach
    void stopAll() throws IOException {
        for (String name : List.copyOf(nodes.keySet())) {
            stop(name);
        }
        cluster.close();
    }

    @Test
    void electsALeaderIfTheListenerHasNotLearnedOfItsPromotion() throws Exception {
        store("a", configuration(read("a").last(), true));

        assertCompletesTheChange();
    }

    @Test
    void electsALeaderIfTheNewVoterRestartsWithTheJointConfiguration() throws Exception {
        stop("b");
        store("a", configuration(read("a").last(), false));
        store("b", configuration(read("a").last(), true));
        start("b");

        assertCompletesTheChange();
    }

    /** The listener has the longer log here, so it must become the leader itself. */
    @Test
    void electsALeaderIfTheRunningListenerHasTheJointConfiguration() throws Exception {
        Position last = read("a").last();
        store("a", configuration(last, false));
        try (VoteRequests requests = requestsToB()) {
            assertThat(requests.append("a", last, configuration(new Position(last.term(), last.index() + 1), true)))
                    .isTrue();
        }

        assertCompletesTheChange();
    }

    /** The new leader undoes the removal, which was never committed. */
    @Test
    void electsTheRemainingVoterIfOnlyTheLeavingVoterHasStoredTheRemoval() throws Exception {
        storeRemovalOnlyOnTheLeavingVoter();

        assertCompletesTheChange();
    }

    @Test
    void theLeavingVoterRejectsACandidateThatHasLostACommittedEntry() throws Exception {
        storeRemovalOnlyOnTheLeavingVoter();
        StoppedPeer voter = read("a");

        try (VoteRequests requests = requestsToB()) {
            await().atMost(LIMIT).until(() -> requests.wouldGrant("a", voter.last()));
            assertThat(requests.wouldGrant("a", new Position(voter.last().term(), 1)))
                    .isFalse();
        }
    }

    /** The leader has sent the final configuration, but has crashed before it synced that entry. */
    @Test
    void electsTheRemainingVoterIfOnlyTheLeavingVoterHasStoredTheEndOfTheRemoval() throws Exception {
        stop("b");
        Position last = read("a").last();
        LogEntryProto.Builder entry =
                LogEntryProto.newBuilder().setTerm(last.term()).setIndex(last.index());
        entry.getConfigurationEntryBuilder()
                .addPeers(peer("a"))
                .addOldPeers(peer("a"))
                .addOldPeers(peer(listener));
        store("b", entry.build());
        store("a", entry.build());
        entry.setIndex(last.index() + 1).getConfigurationEntryBuilder().clearOldPeers();
        start("b");
        try (VoteRequests requests = requestsToB()) {
            assertThat(requests.append("a", last, entry.build())).isTrue();
        }
        stop("b");
        assertThat(read("b").voters()).containsExactly(List.of("a"));

        start("b");
        start("a");

        await().atMost(LIMIT).until(() -> node("a").isSoleVoter() && node("a").appliedIndex() > last.index());
    }

    @Test
    void anOlderCopyOfTheRemainingVoterDoesNotStartAfterBothWereStopped() throws Exception {
        Path older = root.resolve("older");
        SinglePeerTest.copyTree(cluster.directory("a"), older);
        store("a", configuration(read("a").last(), true));
        assertCompletesTheChange();
        stop("a");
        stop("b");
        DurableFiles.deleteTree(cluster.directory("a"));
        Files.move(older, cluster.directory("a"));

        assertThatThrownBy(() -> start("a")).hasMessageContaining("was restored from an older copy");

        // An image of the whole machine also takes back the records in its data directory.
        try (DirectoryStream<Path> records = Files.newDirectoryStream(root, "meta.index-*")) {
            for (Path file : records) {
                Files.delete(file);
            }
        }
        start("b");
        assertThatThrownBy(() -> start("a")).hasMessageContaining("knows that this peer had entry");
    }

    /** Gives b the higher priority, so that b would also reject a candidate whose log is equal to its own. */
    private void storeRemovalOnlyOnTheLeavingVoter() throws Exception {
        stop("b");
        Position last = read("a").last();
        store("a", configuration(last, false));
        store("b", configuration(last, false));
        LogEntryProto removal = LogEntryProto.newBuilder()
                .setTerm(last.term())
                .setIndex(last.index() + 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(peer("a"))
                        .addOldPeers(peer("a"))
                        .addOldPeers(peer(listener).toBuilder().setPriority(1)))
                .build();
        LogEntryProto later = LogEntryProto.newBuilder()
                .setTerm(last.term())
                .setIndex(last.index() + 2)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(last.index()))
                .build();
        start("b");
        try (VoteRequests requests = requestsToB()) {
            assertThat(requests.append("a", last, removal, later)).isTrue();
        }
        stop("b");
        assertThat(read("b").last().index()).isEqualTo(later.getIndex());
        // Ratis closes b if its election timer expires before the test stops it.
        failures.clear();
        start("b");
    }

    private VoteRequests requestsToB() throws IOException {
        return new VoteRequests(
                listener, node("b").address().getPort(), read("a").identity().group());
    }

    private void assertCompletesTheChange() throws Exception {
        start("a");
        await().atMost(LIMIT)
                .until(() -> nodes.values().stream()
                        .allMatch(node ->
                                node.members().isFinal() && node.condition().follows()));
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> node("b")
                                .propose(List.of())
                                .toCompletableFuture()
                                .get(5, TimeUnit.SECONDS)
                                .index()
                        > 0);
        assertThat(node("a").members().voterIds()).containsExactlyInAnyOrder("a", listener);
        assertThat(node("b").members().voterIds()).containsExactlyInAnyOrder("a", listener);
        assertThat(failures).isEmpty();
    }

    /** Returns a configuration in which both peers vote. In a joint configuration, a is the only old voter. */
    private LogEntryProto configuration(Position position, boolean joint) {
        return LogEntryProto.newBuilder()
                .setTerm(position.term())
                .setIndex(position.index())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(peer("a"))
                        .addPeers(peer(listener))
                        .addAllOldPeers(joint ? List.of(peer("a")) : List.of()))
                .build();
    }

    private RaftPeerProto peer(String id) {
        return RaftPeerProto.newBuilder()
                .setId(ByteString.copyFromUtf8(id))
                .setAddress(FoundPeer.in(cluster.directory("a")).members().get(id))
                .setStartupRole(RaftPeerRole.FOLLOWER)
                .build();
    }

    private void store(String name, LogEntryProto entry) throws IOException {
        Path file = Path.of("raft", read(name).identity().group().toString(), "current", "raft-meta.conf");
        Files.write(cluster.directory(name).resolve(file), entry.toByteArray());
    }

    private StoppedPeer read(String name) throws IOException {
        return StoppedPeer.read(cluster.directory(name)).orElseThrow();
    }

    private RatisNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private RatisNode start(String name) throws IOException {
        RatisNode.Replicated replicated = new RatisNode.Replicated(
                LedgerState::open, Clock.systemUTC(), RaftTransport.plain(), new ChangeSignal(System::nanoTime));
        nodes.put(
                name,
                BarePeer.start(
                        cluster.settings(name), cluster.directory(name), "127.0.0.1", replicated, failures::add));
        return node(name);
    }

    private void stop(String name) throws IOException {
        Objects.requireNonNull(nodes.remove(name)).close();
    }
}
