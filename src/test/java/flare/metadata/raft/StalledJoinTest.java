package flare.metadata.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.RaftPeerView;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests joins that cannot finish. Session renewals keep the leader busy, as clients would. */
@Tag("slow")
class StalledJoinTest {

    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("peers.limit", 60));
    private static final String SEND = GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST;
    private static final String RECEIVE = "RaftServerImpl.appendEntries";

    private final AtomicInteger faults = new AtomicInteger();

    @TempDir
    Path root;

    private RaftCluster cluster;
    private RaftMetadata leader;

    @BeforeEach
    void start() throws IOException {
        cluster = RaftCluster.ofOne(root);
        cluster.joinSilence = Duration.ofSeconds(3);
        leader = cluster.start("a");
        await().atMost(LIMIT).until(() -> leader.status().sessionLive());
    }

    @AfterEach
    void stop() throws IOException {
        CodeInjectionForTesting.remove(SEND);
        CodeInjectionForTesting.remove(RECEIVE);
        cluster.close();
    }

    @Test
    void aPeerThatDiesWhileJoiningDoesNotBlockOthers() throws IOException {
        failAppendsToB(RECEIVE, request -> true);
        cluster.join("b");
        await().atMost(LIMIT).until(() -> faults.get() > 0);
        cluster.abandon("b");

        awaitMembership(cluster.join("c"));
    }

    @Test
    void aPeerThatRespondsButCannotCatchUpDoesNotBlockOthers() throws IOException {
        failAppendsToB(RECEIVE, request -> request.getEntriesCount() > 0);
        RaftMetadata stalled = cluster.join("b");
        await().atMost(LIMIT).until(() -> faults.get() > 0);

        awaitMembership(cluster.join("c"));

        CodeInjectionForTesting.remove(RECEIVE);
        awaitMembership(stalled);
    }

    @Test
    void aJoinSurvivesAFailureOfItsLogAppender() throws IOException {
        failAppendsToB(SEND, request -> faults.get() == 0);

        awaitMembership(cluster.join("b"));

        assertThat(faults).hasValue(1);
    }

    private void failAppendsToB(String injectionPoint, Predicate<AppendEntriesRequestProto> fails) {
        CodeInjectionForTesting.put(injectionPoint, (local, remote, arguments) -> {
            if (arguments[arguments.length - 1] instanceof AppendEntriesRequestProto request
                    && request.getServerRequest().getReplyId().toStringUtf8().startsWith("b")
                    && fails.test(request)) {
                faults.incrementAndGet();
                throw new IllegalStateException("Injected failure");
            }
            return true;
        });
    }

    private void awaitMembership(RaftMetadata peer) {
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(leader.peers().list().toCompletableFuture().get(20, SECONDS))
                    .extracting(RaftPeerView::id)
                    .contains(peer.status().peer());
            assertThat(peer.status().sessionLive()).isTrue();
        });
    }
}
