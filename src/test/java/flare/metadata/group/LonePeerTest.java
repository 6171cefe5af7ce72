package flare.metadata.group;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.RaftChange;
import flare.metadata.RaftChange.Add;
import flare.metadata.RaftPeerView;
import flare.metadata.files.MetaDirectory;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.metadata.peer.SinglePeerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a group that starts with a single peer, which others join later. */
@Tag("slow")
class LonePeerTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    private RaftCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster = RaftCluster.ofOne(root);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void canBeJoinedAtItsNewAddress() throws Exception {
        String old = peers(live(cluster.start("a"))).get(0).address();
        cluster.stop("a");

        cluster.moveTo("127.0.0.2");
        RaftMetadata moved = cluster.start("a");
        await().atMost(LIMIT).until(() -> !peers(moved).get(0).address().equals(old));
        assertThat(peers(moved).get(0).address()).startsWith("127.0.0.2:");

        RaftMetadata other = join("b");
        change(other, new Add(List.of("b"), Optional.empty(), true));
        assertThat(peers(moved)).hasSize(2).allMatch(RaftPeerView::voter);
    }

    @Test
    void canBeReplacedByAnotherPeer() throws Exception {
        live(cluster.start("a"));
        RaftMetadata other = join("b");

        change(other, new Add(List.of("b"), Optional.of("a"), false));

        assertThat(peers(other)).singleElement().matches(peer -> peer.id().startsWith("b-") && peer.isLeader());
        await().atMost(LIMIT).until(() -> cluster.failures.containsKey("a"));
        create(other, 0);
    }

    /** Such a copy of the directory lists no other peers to ask. */
    @Test
    void failsToStartFromACopyTakenWhenItWasAlone() throws Exception {
        create(live(cluster.start("a")), 0);
        cluster.stop("a");
        Path older = root.resolve("older");
        SinglePeerTest.copyTree(cluster.directory("a"), older);
        RaftMetadata first = live(cluster.start("a"));
        join("b");
        join("c");
        change(first, new Add(List.of("b", "c"), Optional.empty(), false));
        for (int number = 1; number < 20; number++) {
            create(first, number);
        }
        cluster.stop("a");

        Files.move(cluster.directory("a"), root.resolve("newest"));
        Files.move(older, cluster.directory("a"));
        cluster.name("b");
        assertThatThrownBy(() -> cluster.start("a"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("was restored from an older copy");
    }

    /** A joining peer knows only its configured peers, and none of them has to be the leader. */
    @Test
    void directsJoiningPeersToTheLeader() throws Exception {
        RaftMetadata first = live(cluster.start("a"));
        join("b");
        join("c");
        change(first, new Add(List.of("b", "c"), Optional.empty(), false));
        await().atMost(LIMIT)
                .until(() -> first.status()
                        .leader()
                        .filter(leader -> !leader.equals("a"))
                        .isPresent());

        RaftMembers settings = RaftMembers.of(cluster.settings("a"), "127.0.0.1");
        Membership known =
                new Membership(new MetaDirectory.Identity("a", settings.group()), settings.own(), List.of(), false);
        try (PeerRpc rpc = new PeerRpc(Duration.ofSeconds(2), RaftTransport.plain())) {
            GroupView view = GroupView.fetch(rpc, known.group(), List.of(known.peer()), List.of(), Runnable::run);
            assertThat(view.leader()).isPresent();
            assertThat(view.voters()).hasSize(3);
        }
    }

    /** Waits for membership, because a peer already receives entries while it is catching up. */
    private RaftMetadata join(String name) throws Exception {
        RaftMetadata joined = live(cluster.join(name));
        await().atMost(LIMIT)
                .until(() -> peers(joined).stream().anyMatch(peer -> peer.id().startsWith(name + "-")));
        return joined;
    }

    private static RaftMetadata live(RaftMetadata metadata) {
        await().atMost(LIMIT).until(() -> metadata.status().sessionLive());
        return metadata;
    }

    private static void create(RaftMetadata metadata, int number) throws Exception {
        metadata.submit(new Command.CreateBucket(LedgerState.name(number)))
                .toCompletableFuture()
                .get(20, SECONDS);
    }

    private static void change(RaftMetadata metadata, RaftChange change) throws Exception {
        metadata.peers().change(change).toCompletableFuture().get(60, SECONDS);
    }

    private static List<RaftPeerView> peers(RaftMetadata metadata) throws Exception {
        return metadata.peers().list().toCompletableFuture().get(20, SECONDS);
    }
}
