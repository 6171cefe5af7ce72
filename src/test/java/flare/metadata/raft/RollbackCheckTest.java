package flare.metadata.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.peer.LedgerState;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import flare.metadata.peer.SinglePeerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts one of three peers with an older copy of its directory. */
class RollbackCheckTest {

    private static final int COMMANDS = 20;

    @TempDir
    Path root;

    private RaftCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new RaftCluster(root, 3);
        cluster.startAll(List.of("a", "b", "c"));
        awaitSession();
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void failsToStartIfAnotherPeerKnowsThatItsLogWasLonger() throws Exception {
        create(0);
        cluster.stop("c");
        Path older = root.resolve("older");
        SinglePeerTest.copyTree(cluster.directory("c"), older);
        restart();
        create(COMMANDS);
        cluster.stop("c");

        Path newest = root.resolve("newest");
        Files.move(cluster.directory("c"), newest);
        Files.move(older, cluster.directory("c"));
        assertThatThrownBy(() -> cluster.start("c"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("was restored from an older copy")
                .hasMessageContaining("replace it with a peer that has a new id");

        Files.move(cluster.directory("c"), root.resolve("away"));
        Files.move(newest, cluster.directory("c"));
        restart();
    }

    private void restart() throws IOException {
        cluster.start("c");
        awaitSession();
    }

    private void awaitSession() {
        RaftMetadata metadata = Objects.requireNonNull(cluster.running.get("c"));
        await().atMost(Duration.ofSeconds(30)).until(() -> metadata.status().sessionLive());
    }

    /** Writes through peer c, so that c has the entries when it learns that they are committed. */
    private void create(int from) throws Exception {
        RaftMetadata metadata = Objects.requireNonNull(cluster.running.get("c"));
        for (int number = from; number < from + COMMANDS; number++) {
            metadata.submit(new Command.CreateBucket(LedgerState.name(number)))
                    .toCompletableFuture()
                    .get(20, SECONDS);
        }
    }
}
