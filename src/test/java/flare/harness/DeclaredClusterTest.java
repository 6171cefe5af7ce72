package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.metadata.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests declarations during startup: the first connection, several API nodes at once, a crash and a restart. */
@Tag("full")
class DeclaredClusterTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    /** Declares users with one key each, and as many locked buckets. The last change concerns the bucket "last". */
    private Path declare(int count) throws IOException {
        String text = IntStream.range(0, count)
                .mapToObj(i -> """
                        buckets.bucket-# { object-lock = on, lifecycle = 30d }
                        users.user-# { policies = [readonly], keys = [{ access-key = key-#, secret-key = secret-key-# }] }
                        """.replace("#", Integer.toString(i)))
                .collect(Collectors.joining("", "", "buckets.last.public = true"));
        return Files.writeString(directory.resolve("state.conf"), text);
    }

    /** Each change is one metadata command and one line in the log. */
    private static long loggedChanges(ServerProcess server) throws IOException {
        Path log = server.directory().resolveSibling(server.directory().getFileName() + ".log");
        return Files.readString(log)
                .lines()
                .filter(line -> line.contains("Applied a declared change"))
                .count();
    }

    /** Connects until the port is open, and returns the status of the very first request. */
    private static int firstStatus(ServerProcess server, String method, String target, byte[] body) {
        ObjectClient client = new ObjectClient(() -> server.object("/"));
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(2))
                .ignoreExceptionsInstanceOf(ConnectException.class)
                .until(() -> client.send(method, target, body).statusCode(), status -> true);
    }

    private static void assertComplete(ServerProcess server, int count) throws IOException {
        JsonNode users = Admin.get(server, "/admin/users").path("users");
        assertThat(users).hasSize(count).allSatisfy(user -> {
            assertThat(user.path("keys")).hasSize(1);
            assertThat(user.path("policies")).hasSize(1);
        });
        for (int i = 0; i < count; i++) {
            JsonNode settings = Admin.get(server, "/admin/buckets/settings?bucket=bucket-" + i);
            assertThat(settings.path("documents").fieldNames()).toIterable().contains("object-lock", "lifecycle");
        }
    }

    @Test
    void firstRequestCanUploadToADeclaredBucket() {
        try (ServerProcess server = new ServerProcess("server", directory.resolve("data"))) {
            server.environment("FLARE_BUCKETS", "uploads").start();

            assertThat(firstStatus(server, "PUT", "/uploads/first", new byte[1_000_000]))
                    .isEqualTo(200);
        }
    }

    @Test
    void restartCompletesAnInterruptedRunAndThenWritesNothing() throws IOException {
        int count = 60;
        try (ServerProcess server = new ServerProcess("server", directory.resolve("data"))) {
            server.set("flare.declare.file", declare(count)).start();
            await().atMost(LIMIT).pollInterval(Duration.ofMillis(5)).until(() -> loggedChanges(server) > 20);
            server.kill();
            assertThat(loggedChanges(server)).isLessThan(7L * count);

            assertThat(firstStatus(server.start(), "GET", "/last?policy", new byte[0]))
                    .isEqualTo(200);
            assertComplete(server.awaitReady(), count);
            long changes = loggedChanges(server);
            assertThat(server.stop()).isZero();

            server.start().awaitReady();
            assertThat(loggedChanges(server)).isEqualTo(changes);
        }
    }

    @Test
    void nodeThatJoinsAnOlderClusterDoesNotWaitForItsFeatureLevel() throws IOException {
        try (InputStream stored = DeclaredClusterTest.class.getResourceAsStream("server-level-7.zip")) {
            GoldenServer.unpack(Objects.requireNonNull(stored), directory.resolve("old"));
        }
        try (ServerProcess old = new ServerProcess("old", directory.resolve("old"));
                ServerProcess joiner = new ServerProcess("joiner", directory.resolve("joiner"))) {
            for (ServerProcess server : List.of(old, joiner)) {
                server.set("flare.cluster-secret", Topology.SECRET)
                        .set(
                                "flare.raft.peers.0",
                                "api-1@127.0.0.1:" + old.ports().raft());
            }
            old.start().awaitReady();
            joiner.set("flare.raft.peer", "api-2").set("flare.raft.join", true).set("flare.roles.0", "api");
            long startNanos = System.nanoTime();
            joiner.environment("FLARE_BUCKETS", "late").start();
            assertThat(firstStatus(joiner, "HEAD", "/late", new byte[0])).isEqualTo(200);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(Duration.ofSeconds(30));
            assertThat(Admin.get(old, "/admin/settings").path("featureLevel").asInt())
                    .isEqualTo(FeatureLevel.BASELINE);
        }
    }

    @Test
    void threeFoundersApplyTheSameDeclarationAtOnce() throws IOException {
        int count = 10;
        try (Topology topology = new Topology(directory, 3, 1, 1)) {
            topology.set("flare.declare.file", declare(count)).all().forEach(ServerProcess::start);
            for (ServerProcess api : topology.apis()) {
                assertThat(firstStatus(api, "GET", "/last?policy", new byte[0])).isEqualTo(200);
            }
            topology.awaitReady();

            for (ServerProcess api : topology.apis()) {
                assertComplete(api, count);
                assertThat(Admin.get(api, "/admin/doctor").toString()).contains("11 buckets and 10 users applied");
            }
        }
    }
}
