package flare.auth.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.auth.iam.AccountLocks.Purpose;
import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.metadata.peer.RaftCluster;
import flare.metadata.peer.RaftMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the locks on three Raft peers at feature level 1, where every command is one that older versions apply. */
@Tag("slow")
class AccountLocksTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ACCOUNT = "corp/anna";
    private static final String COUNTER = "counter";
    private static final int INCREMENTS_PER_PEER = 20;

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "account-locks");
    private final List<RaftMetadata> peers = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        try (RaftCluster cluster = new RaftCluster(directory, 3)) {
            Stream.of("a", "b", "c")
                    .map(name -> CompletableFuture.supplyAsync(
                            () -> startPeer(cluster, name), task -> new Thread(task).start()))
                    .toList()
                    .forEach(started -> peers.add(started.join()));
        }
        await().atMost(TIMEOUT)
                .until(() -> peers.stream().allMatch(peer -> peer.status().sessionLive()));
    }

    @AfterEach
    void stop() throws IOException {
        for (RaftMetadata peer : peers) {
            peer.close();
        }
        system.terminate();
    }

    @Test
    void concurrentHoldersLoseNoUpdate() {
        List<CompletionStage<Void>> increments = new ArrayList<>();
        for (RaftMetadata peer : peers) {
            AccountLocks locks = new AccountLocks(store(peer));
            for (int i = 0; i < INCREMENTS_PER_PEER; i++) {
                increments.add(locks.run(ACCOUNT, Purpose.LOGIN, AccountLocksTest::increment));
            }
        }
        increments.forEach(AccountLocksTest::join);

        assertThat(counter()).isEqualTo(increments.size());
    }

    @Test
    void aHolderCannotWriteAfterItsSessionWasReplaced() {
        RaftMetadata stalled = peers.get(0);
        long session = stalled.session().id();
        CompletableFuture<Void> locked = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        CompletionStage<Void> late = new AccountLocks(store(stalled)).run(ACCOUNT, Purpose.LOGIN, fenced -> {
            locked.complete(null);
            return resumed.thenCompose(done -> increment(fenced));
        });
        join(locked);
        join(peers.get(1).submit(new Command.CloseSession(session)));
        join(new AccountLocks(store(peers.get(1))).run(ACCOUNT, Purpose.REVOCATION, AccountLocksTest::increment));
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> stalled.session().id() != session);
        resumed.complete(null);

        assertThatThrownBy(() -> join(late)).hasMessageContaining("session of this request has ended");
        assertThat(counter()).isEqualTo(1);
    }

    private RaftMetadata startPeer(RaftCluster cluster, String name) {
        RaftMetadata.Options options = new RaftMetadata.Options(
                cluster.settings(name),
                RaftCluster.sessions(),
                cluster.directory(name),
                "127.0.0.1",
                OptionalInt.empty());
        try {
            return RaftMetadata.start(system, options, Clock.systemUTC(), failure -> {
                throw new AssertionError(failure);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CompletionStage<Void> increment(IdentityStore store) {
        CursorStore cursors = new CursorStore(store);
        return cursors.read(COUNTER)
                .thenCompose(old ->
                        cursors.save(COUNTER, new WorkerCursor("", Map.of(COUNTER, old.number(COUNTER) + 1))));
    }

    private long counter() {
        return join(new CursorStore(store(peers.get(2))).read(COUNTER)).number(COUNTER);
    }

    private static IdentityStore store(RaftMetadata peer) {
        return new IdentityStore(peer, TIMEOUT);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
