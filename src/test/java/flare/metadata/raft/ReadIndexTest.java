package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.raft.ReadIndex.Leading;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** Uses fake peers whose responses the test controls. */
class ReadIndexTest {

    private final Map<String, Peer> peers = new HashMap<>();

    private final class Peer implements ReadIndex.Group {

        private final String name;
        private ReadIndex index = new ReadIndex(this, Duration.ofDays(1), Duration.ofDays(1));
        private String local = "";
        private final Map<String, Long> announced = new HashMap<>();
        private long term;
        private Optional<Leading> leading = Optional.empty();
        private Optional<RaftPeer> leader = Optional.empty();
        private final Map<String, CompletableFuture<Void>> sent = new ConcurrentHashMap<>();

        private Peer(String name) {
            this.name = name;
        }

        @Override
        public RaftPeerId own() {
            return RaftPeerId.valueOf(name);
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public Optional<Leading> leading() {
            return leading;
        }

        @Override
        public Optional<RaftPeer> leader() {
            return leader;
        }

        @Override
        public CompletionStage<Message> query(RaftPeer peer, Message request) {
            String to = peer.getId().toString();
            CompletableFuture<Void> arrives = new CompletableFuture<>();
            sent.put(to, arrives);
            return arrives.thenCompose(
                    now -> Objects.requireNonNull(peers.get(to)).index.handle(request));
        }

        @Override
        public boolean isLocal(RaftPeer peer) {
            return peer.equals(named(local));
        }

        @Override
        public void announceCommit(String follower, long committed) {
            announced.put(follower, committed);
        }

        void arrives(String at) {
            Objects.requireNonNull(sent.get(at)).complete(null);
        }

        void isLost(String at) {
            Objects.requireNonNull(sent.get(at)).completeExceptionally(new IllegalStateException("cut off"));
        }
    }

    private static RaftPeer named(String name) {
        return RaftPeer.newBuilder().setId(name).build();
    }

    /** Creates a group whose first voter is the leader in term 5. */
    private Peer group(int voters) {
        List<RaftPeer> others = IntStream.range(1, voters)
                .mapToObj(i -> named(String.valueOf((char) ('a' + i))))
                .toList();
        others.forEach(other -> {
            Peer peer = new Peer(other.getId().toString());
            peer.term = 5;
            peer.leader = Optional.of(named("a"));
            peers.put(other.getId().toString(), peer);
        });
        Peer leader = new Peer("a");
        leader.term = 5;
        leader.leading = Optional.of(new Leading(5, 70, others));
        peers.put("a", leader);
        return leader;
    }

    private static CompletableFuture<Long> read(Peer at) {
        return at.index.find().toCompletableFuture();
    }

    @Test
    void theLeaderRespondsOnceAMajorityKnowsNoLaterTerm() {
        Peer leader = group(5);
        CompletableFuture<Long> read = read(leader);
        leader.arrives("b");
        leader.isLost("c");
        assertThat(read).isNotDone();
        leader.arrives("d");
        assertThat(read).isCompletedWithValue(70L);
    }

    @Test
    void aReadOnAFollowerInvolvesNoThirdProcess() {
        Peer leader = group(5);
        leader.local = "e";
        Peer follower = Objects.requireNonNull(peers.get("b"));
        CompletableFuture<Long> read = read(follower);
        follower.arrives("a");
        leader.arrives("e");
        assertThat(read).isCompletedWithValue(70L);
        assertThat(leader.sent).containsOnlyKeys("e");
        assertThat(leader.announced).isEqualTo(Map.of("b", 70L));
    }

    @Test
    void asksTheOthersIfAVoterIsSilent() {
        Peer leader = group(3);
        leader.index = new ReadIndex(leader, Duration.ofDays(1), Duration.ofMillis(1));
        CompletableFuture<Long> read = read(leader);
        await().until(() -> leader.sent.containsKey("c"));
        leader.arrives("c");
        assertThat(read).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(70L);
    }

    @Test
    void firstAsksTheVoterThatConfirmedLast() {
        Peer leader = group(3);
        CompletableFuture<Long> first = read(leader);
        leader.isLost("b");
        leader.arrives("c");
        assertThat(first).isCompleted();
        leader.sent.clear();
        assertThat(read(leader)).isNotDone();
        assertThat(leader.sent).containsOnlyKeys("c");
    }

    @Test
    void eachReadNeedsANewConfirmation() {
        Peer leader = group(3);
        CompletableFuture<Long> first = read(leader);
        leader.arrives("b");
        assertThat(first).isCompleted();
        assertThat(read(leader)).isNotDone();
    }

    @Test
    void aLeaderThatWasDeposedWithoutKnowingItConfirmsNothing() {
        Peer leader = group(3);
        peers.values().forEach(peer -> peer.term = peer == leader ? 5 : 6);
        CompletableFuture<Long> read = read(leader);
        leader.arrives("b");
        assertThat(read).isNotDone();
        leader.arrives("c");
        assertThat(read).isCompletedExceptionally();
    }

    @Test
    void aLeaderThatStepsDownDuringTheRoundConfirmsNothing() {
        Peer leader = group(3);
        CompletableFuture<Long> read = read(leader);
        leader.leading = Optional.of(new Leading(7, 90, List.of(named("b"), named("c"))));
        leader.arrives("b");
        assertThat(read).isCompletedExceptionally();
    }

    @Test
    void aFollowerAndTheLeaderAreAMajorityOfThree() {
        Peer leader = group(3);
        Peer follower = Objects.requireNonNull(peers.get("b"));
        CompletableFuture<Long> read = read(follower);
        assertThat(read).isNotDone();
        follower.arrives("a");
        assertThat(read).isCompletedWithValue(70L);
        assertThat(leader.sent).isEmpty();
    }

    @Test
    void aFollowerCountsOnlyOnce() {
        Peer leader = group(5);
        Peer follower = Objects.requireNonNull(peers.get("b"));
        CompletableFuture<Long> read = read(follower);
        follower.arrives("a");
        assertThat(leader.sent).containsOnlyKeys("c");
        leader.isLost("c");
        leader.isLost("d");
        assertThat(read).isNotDone();
        leader.arrives("e");
        assertThat(read).isCompletedWithValue(70L);
    }

    @Test
    void aFollowerThatKnowsALaterTermDoesNotConfirmTheLeader() {
        Peer leader = group(3);
        peers.values().forEach(peer -> peer.term = peer == leader ? 5 : 6);
        Peer follower = Objects.requireNonNull(peers.get("b"));
        CompletableFuture<Long> read = read(follower);
        follower.arrives("a");
        leader.arrives("b");
        leader.arrives("c");
        assertThat(read).isCompletedExceptionally();
    }

    @Test
    void aListenerDoesNotConfirmTheLeader() {
        Peer leader = group(3);
        Peer listener = new Peer("listener");
        listener.term = 5;
        listener.leader = Optional.of(named("a"));
        CompletableFuture<Long> read = read(listener);
        listener.arrives("a");
        assertThat(read).isNotDone();
        leader.arrives("b");
        assertThat(read).isCompletedWithValue(70L);
    }

    @Test
    void aFollowerOfADeposedLeaderGetsNoReadIndex() {
        Peer leader = group(3);
        leader.leading = Optional.empty();
        Peer follower = Objects.requireNonNull(peers.get("b"));
        CompletableFuture<Long> read = read(follower);
        follower.arrives("a");
        assertThat(read).isCompletedExceptionally();
        follower.leader = Optional.empty();
        assertThat(read(follower)).isCompletedExceptionally();
    }

    @Test
    void anotherPeerAtTheAddressConfirmsNothing() {
        Peer leader = group(3);
        peers.put("b", leader);
        CompletableFuture<Long> read = read(leader);
        leader.arrives("b");
        assertThat(read).isNotDone();
        leader.isLost("c");
        assertThat(read).isCompletedExceptionally();
    }

    @Test
    void respondsToAnUnknownRequestWithAnEmptyMessage() {
        assertThat(group(3).index.handle(Message.valueOf("?"))).isCompletedWithValue(Message.EMPTY);
    }

    @Test
    void aSoleVoterDoesNotAskItsListeners() {
        assertThat(read(group(1))).isCompletedWithValue(70L);
    }
}
