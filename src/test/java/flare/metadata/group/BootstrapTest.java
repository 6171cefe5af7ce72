package flare.metadata.group;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.files.CommitRecord;
import flare.metadata.files.MetaDirectory;
import flare.metadata.group.RaftMembers.Member;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.testing.FreePorts;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests real peers at their first start, and when one restarts with an empty directory. */
@Tag("slow")
class BootstrapTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String LOOPBACK = "127.0.0.1";
    private static final List<String> PEERS = List.of("a", "b", "c");

    @TempDir
    Path root;

    private RaftCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster = new RaftCluster(root, PEERS.size());
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aWipedFounderThatStartsFirstNeverVotesAndTheOthersContinue() throws Exception {
        cluster.startAll(PEERS);
        awaitSessions(PEERS);
        for (int i = 0; i < 20; i++) {
            create(PEERS.get(i % 3), i);
        }
        cluster.stopAll();
        DurableFiles.deleteTree(cluster.directory("c"));

        CompletableFuture<RaftMetadata> wiped = cluster.startAsync("c");
        await().atMost(LIMIT).until(() -> Files.exists(cluster.directory("c").resolve("lock")));
        assertThatThrownBy(() -> wiped.get(1, SECONDS)).isInstanceOf(java.util.concurrent.TimeoutException.class);
        // One peer that has the group is enough to detect the loss.
        cluster.start("a");
        assertThat(wiped)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOf(IOException.class)
                .withMessageContaining("Peer c has lost its Raft log")
                .withMessageContaining("'flare raft add NEW --replace c'")
                .withMessageContaining("a new name in flare.raft.peer");

        cluster.start("b");
        awaitSessions(List.of("a", "b"));
        create("b", 20);
        for (int i = 0; i <= 20; i++) {
            assertThat(find("a", i)).as("bucket %d", i).isTrue();
        }
        assertThat(cluster.failures).isEmpty();
        assertThat(Files.exists(cluster.directory("c").resolve("identity"))).isFalse();
        assertThatThrownBy(() -> cluster.start("c")).hasMessageContaining("Peer c has lost its Raft log");
    }

    @Test
    void twoOfThreeFoundersWaitUntilTheThirdHasStartedOnce() throws Exception {
        CompletableFuture<RaftMetadata> a = cluster.startAsync("a");
        CompletableFuture<RaftMetadata> b = cluster.startAsync("b");
        assertThatThrownBy(() -> CompletableFuture.anyOf(a, b).get(1, SECONDS))
                .isInstanceOf(java.util.concurrent.TimeoutException.class);
        assertThat(Files.exists(cluster.directory("a").resolve("founding"))).isFalse();

        cluster.startAsync("c").get(20, SECONDS);
        a.get(20, SECONDS);
        b.get(20, SECONDS);
        awaitSessions(PEERS);
        create("a", 1);
        assertThat(find("c", 1)).isTrue();
        for (String peer : PEERS) {
            assertThat(Files.exists(cluster.directory(peer).resolve("founding")))
                    .as(peer)
                    .isFalse();
        }
        // After the bootstrap, two peers are enough.
        cluster.stopAll();
        cluster.start("b");
        cluster.start("c");
        awaitSessions(List.of("b", "c"));
        assertThat(find("b", 1)).isTrue();
    }

    /** The founder is interrupted after writing its marker, and restarts when the others have the group. */
    @Test
    void aMarkedFounderCanCreateItsGroupAfterTheOthers() throws Exception {
        cluster.startAll(PEERS);
        awaitSessions(PEERS);
        create("a", 1);
        cluster.stopAll();
        Path c = cluster.directory("c");
        byte[] mark = Files.readAllBytes(c.resolve("identity"));
        DurableFiles.deleteTree(c);
        Files.createDirectories(c);
        Files.write(c.resolve("founding"), mark);
        // The others would have no commit index for a founder that has never run.
        for (String other : List.of("a", "b")) {
            Files.deleteIfExists(CommitRecord.inPeer(cluster.directory(other)));
        }

        CompletableFuture<RaftMetadata> marked = cluster.startAsync("c");
        cluster.start("a");
        cluster.start("b");
        marked.get(20, SECONDS);
        awaitSessions(PEERS);
        assertThat(find("c", 1)).isTrue();
        assertThat(Files.exists(c.resolve("founding"))).isFalse();
    }

    @Test
    void aFounderThatMarkedWhileTheOthersLookedEmptyNeverVotesInTheirGroup() throws Exception {
        cluster.startAll(PEERS);
        awaitSessions(PEERS);
        create("a", 1);
        cluster.stopAll();
        DurableFiles.deleteTree(cluster.directory("c"));
        CompletableFuture<RaftMetadata> wiped = cluster.startAsync("c");
        try (BootstrapPort a = openAsEmpty("a");
                BootstrapPort b = openAsEmpty("b")) {
            await().atMost(LIMIT)
                    .until(() -> Files.exists(cluster.directory("c").resolve("founding")));
            assertThat(a.wasContactedByMember() || b.wasContactedByMember()).isFalse();
        }
        cluster.startAll(List.of("a", "b"));
        assertThat(wiped)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingRootCause()
                .withMessageContaining("Peer c has lost its Raft log");
        assertThat(cluster.directory("c").resolve("identity")).doesNotExist();
        awaitSessions(List.of("a", "b"));
        assertThat(find("b", 1)).isTrue();
    }

    private BootstrapPort openAsEmpty(String peer) throws IOException {
        RaftMembers listed = RaftMembers.of(cluster.settings(peer), LOOPBACK);
        InetSocketAddress address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), listed.own().port());
        return BootstrapPort.open(address, listed.group(), peer, Founder.fresh(new UUID(1, 2)), RaftTransport.plain());
    }

    @Test
    void aFailedJoinNamesTheCauseForEachPeer() throws Exception {
        RaftMembers listed = RaftMembers.of(cluster.settings("a"), LOOPBACK);
        Member joiner = new Member("d", LOOPBACK, FreePorts.one());
        RaftMembers members = new RaftMembers(joiner, listed.all(), true);
        RaftTransport transport = RaftTransport.plain();

        try (MetaDirectory directory = MetaDirectory.open(root.resolve("joiner"));
                BootstrapPort port = openAsEmpty("a")) {
            // In a new JVM, the first request can time out while gRPC loads.
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThatThrownBy(() -> Membership.of(
                                    directory,
                                    members,
                                    Membership.chooseId(members),
                                    LOOPBACK,
                                    Duration.ofSeconds(3),
                                    transport))
                            .hasMessageContainingAll(
                                    listed.own() + " has no cluster yet",
                                    listed.all().get(1) + " does not respond"));
            assertThat(port.wasContactedByMember()).isFalse();
        }
    }

    @Test
    void ignoresTheMarkerOfAnotherPeer() throws Exception {
        try (MetaDirectory directory = MetaDirectory.open(root.resolve("marks"))) {
            assertThat(directory.founding("a")).isEmpty();
            var marker = new MetaDirectory.Marker(new MetaDirectory.Identity("b", new UUID(1, 2)), Optional.empty());
            directory.markFounding(marker);
            assertThat(directory.founding("a")).isEmpty();
            assertThat(directory.founding("b")).contains(marker);
        }
    }

    private void awaitSessions(List<String> peers) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() ->
                        peers.stream().allMatch(peer -> metadata(peer).status().sessionLive()));
    }

    private RaftMetadata metadata(String peer) {
        return Objects.requireNonNull(cluster.running.get(peer));
    }

    private void create(String peer, int number) throws Exception {
        metadata(peer)
                .submit(new Command.CreateBucket(LedgerState.name(number)))
                .toCompletableFuture()
                .get(20, SECONDS);
    }

    private boolean find(String peer, int number) throws Exception {
        Optional<?> found = metadata(peer)
                .read(new Query.FindBucket(LedgerState.name(number)))
                .toCompletableFuture()
                .get(20, SECONDS);
        return found.isPresent();
    }
}
