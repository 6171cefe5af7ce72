package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.ChangeSignal;
import flare.metadata.group.RaftTransport;
import flare.metadata.peer.RaftCluster;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.RocksState;
import flare.testing.SetClock;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses peers without sessions, so that the leader learns the follower's clock only when the test proposes through it. */
@Tag("slow")
class StaleLogTimeTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    private final SetClock clock = SetClock.right();

    @Test
    void noEntryGetsTheTimeAtWhichAnOutageBegan() throws Exception {
        RocksLibrary.load(root);
        try (RaftCluster cluster = new RaftCluster(root, 2)) {
            FutureTask<RatisNode> other = new FutureTask<>(() -> start(cluster, "b"));
            new Thread(other).start();
            try (RatisNode a = start(cluster, "a");
                    RatisNode b = other.get()) {
                await().atMost(LIMIT).until(() -> (leads(a) && commits(a)) || (leads(b) && commits(b)));
                RatisNode leader = leads(a) ? a : b;
                RatisNode follower = leader.equals(a) ? b : a;

                clock.wrongBy(Duration.ofDays(3));
                long afterOutageMillis = clock.millis() - LIMIT.toMillis();
                await().atMost(LIMIT).until(() -> commits(leader) || commits(follower));

                assertThat(Math.max(
                                a.live().state().stampMillis(), b.live().state().stampMillis()))
                        .isGreaterThan(afterOutageMillis);
            }
        }
    }

    private static boolean leads(RatisNode node) {
        return node.status(false).leadingTerm().isPresent();
    }

    private static boolean commits(RatisNode node) {
        return node.propose(List.of())
                .handle((done, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    private RatisNode start(RaftCluster cluster, String peer) throws IOException {
        LiveState.Opener opener = directory -> RocksState.open(directory, new StoreMemory(16 << 20, 1 << 20));
        return BarePeer.start(
                cluster.settings(peer),
                cluster.directory(peer),
                "127.0.0.1",
                new RatisNode.Replicated(opener, clock, RaftTransport.plain(), new ChangeSignal(System::nanoTime)),
                failure -> cluster.failures.put(peer, failure));
    }
}
