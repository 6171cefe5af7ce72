package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import flare.Flare;
import flare.StartFailedException;
import flare.config.Settings;
import flare.testing.Rounds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.dispatch.MessageDispatcherConfigurator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Flare embedded in an application whose JVM must survive any failure of Flare. */
@Tag("slow")
class EmbeddingTest {

    private static final String BLOCKING_TYPE = "pekko.actor.default-blocking-io-dispatcher.type";
    /**
     * One of two users of the broken dispatcher before the Raft port and log are open. The other reads a secret file.
     */
    private static final String FILE_DISPATCHER = "pekko.io.tcp.file-io-dispatcher";

    private static final String DEFAULT_DISPATCHER = "pekko.actor.default-dispatcher";
    private static final String SECRET = "a secret for tests only, 32 bytes and more";

    @TempDir
    Path directory;

    private Flare start(String more) {
        return Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.data.nodes = 1, flare.shutdown-limit = 1s, flare.cluster-secret = "%s"
                %s
                """.formatted(directory.resolve("data"), SECRET, more)));
    }

    /** Starts Flare again, which fails if the previous attempt left a port or directory in use. */
    private void assertStartsAgain() throws Exception {
        try (Flare flare = start("")) {
            ObjectClient client = new ObjectClient(flare::objects);
            assertThat(client.put("key", "bytes".getBytes(StandardCharsets.UTF_8)))
                    .isEqualTo(200);
        }
    }

    @Test
    void startupErrorLeavesNothingOpen() throws Exception {
        String broken = "%s = \"%s\", %s = \"%s\""
                .formatted(BLOCKING_TYPE, BrokenDispatcher.class.getName(), FILE_DISPATCHER, DEFAULT_DISPATCHER);
        assertThatThrownBy(() -> start(broken)).isInstanceOf(LinkageError.class).hasMessage("injected");
        assertStartsAgain();
    }

    @Test
    void startupErrorTerminatesServerProcess() throws Exception {
        try (ServerProcess server = new ServerProcess("broken", directory.resolve("data"))) {
            server.set("flare.cluster-secret", SECRET);
            server.set(FILE_DISPATCHER, DEFAULT_DISPATCHER);
            server.set(BLOCKING_TYPE, BrokenDispatcher.class.getName()).start();
            assertThat(server.awaitExit(Duration.ofSeconds(60))).isEqualTo(1);
            assertThat(Files.readString(directory.resolve("data.log"))).contains("LinkageError: injected");
        }
    }

    @Test
    void interruptedStartupLeavesNothingOpen() throws Exception {
        assertStartsAgain();
        for (int millis = 100; millis <= 1000; millis += Rounds.of(600, 300)) {
            interruptStart("", millis);
            assertStartsAgain();
        }
    }

    /** Bootstrap waits for all initial peers, and at that point the server has nothing to close yet. */
    @Test
    void startupWaitingForPeersCanBeInterrupted() throws Exception {
        ServerProcess.Ports ports = ServerProcess.Ports.free();
        interruptStart("""
                flare.raft.port = %1$d, flare.raft.peer = here, flare.raft.peers = ["here@127.0.0.1:%1$d", "there@127.0.0.1:%2$d"]
                """.formatted(ports.raft(), ports.data()), 5_000);
        assertStartsAgain();
    }

    /** Interrupts the startup and returns after it has ended with the interrupt flag still set. */
    private void interruptStart(String more, int afterMillis) throws Exception {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread starting = new Thread(() -> {
            try (Flare flare = start(more)) {
                assertThat(flare.objectPort()).isPresent();
                while (!Thread.currentThread().isInterrupted()) {
                    Thread.onSpinWait();
                }
            } catch (StartFailedException e) {
                assertThat(e).hasMessageContaining("interrupted");
            } finally {
                interrupted.complete(Thread.interrupted());
            }
        });
        starting.start();
        Thread.sleep(afterMillis);
        starting.interrupt();
        assertThat(interrupted.get(60, TimeUnit.SECONDS))
                .as("after %d ms", afterMillis)
                .isTrue();
    }

    /** The Pekko settings in application.conf belong to the application's own actor system, which may be a cluster. */
    @Test
    void reportsFatalErrorWithoutExitingJvmOrUsingApplicationPekkoSettings() throws Exception {
        CompletableFuture<Throwable> closedAfter = new CompletableFuture<>();
        Flare flare = start("""
                pekko.actor.provider = cluster, pekko.extensions = [com.example.Missing]
                pekko.library-extensions = [com.example.Missing], pekko.actor.typed.library-extensions = [com.example.Missing]
                pekko.coordinated-shutdown.exit-jvm = on, pekko.jvm-exit-on-fatal-error = on
                pekko.coordinated-shutdown.terminate-actor-system = off
                pekko.actor.serialize-messages = on, pekko.actor.serialize-creators = on
                """);
        flare.failure().thenAccept(failure -> {
            flare.close();
            closedAfter.complete(failure);
        });
        Thread actors = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("flare-pekko.actor.default-dispatcher"))
                .findAny()
                .orElseThrow();
        actors.getUncaughtExceptionHandler().uncaughtException(actors, new LinkageError("injected"));
        assertThat(closedAfter.get(60, TimeUnit.SECONDS)).hasMessageContaining("A fatal error");
        assertStartsAgain();
    }

    /** Fails as if a class were missing or memory were exhausted. */
    static final class BrokenDispatcher extends MessageDispatcherConfigurator {
        BrokenDispatcher(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            throw new LinkageError("injected");
        }

        @Override
        public MessageDispatcher dispatcher() {
            throw new UnsupportedOperationException();
        }
    }
}
