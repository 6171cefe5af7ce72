package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.cli.FlareCommand;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that root credentials keep out the other accounts of the machine. */
@Tag("slow")
class LocalAccountsTest {

    private static final String CREDENTIALS = "flare.s3 { root-access-key = admin, root-secret-key = password }";
    private static final byte[] EMPTY = new byte[0];

    @TempDir
    Path root;

    @Test
    void theAdminApiNeedsTheGeneratedTokenButMonitoringDoesNot() throws Exception {
        try (ServerProcess server = new ServerProcess("server", root.resolve("store"))
                .withPortsForDisks(2)
                .withDisks(2)
                .set("flare.s3.root-access-key", "admin")
                .set("flare.s3.root-secret-key", "password")
                .start()
                .awaitReady()) {
            ObjectClient visitor = new ObjectClient(() -> server.admin("/"));
            assertThat(visitor.send("PUT", "/admin/users/visitor", EMPTY).statusCode())
                    .isEqualTo(401);
            assertThat(visitor.send("GET", "/metrics", EMPTY).statusCode()).isEqualTo(200);
            assertThat(HttpClient.newHttpClient()
                            .send(
                                    HttpRequest.newBuilder(server.admin("/metrics"))
                                            .header("X-Forwarded-For", "192.0.2.1")
                                            .build(),
                                    BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(401);
            assertThat(mode(server.directory().resolve("admin-token"))).isEqualTo("rw-------");

            // The command is told neither the token nor the data directory.
            assertThat(FlareCommand.create()
                            .execute("user", "list", "--admin", server.admin("").toString()))
                    .isZero();
        }
    }

    @Test
    void storedDataIsPrivateAlsoInAnOlderStore() throws IOException {
        Path store = root.resolve("store");
        new EmbeddedServer(store, "").close();
        assertThat(mode(store)).isEqualTo("rwx------");

        List<Path> directories = List.of(
                store.resolve("data-1/chunks"),
                store.resolve("data-1/packs"),
                store.resolve("data-1/trash"),
                store.resolve("data-1/temporary"));
        for (Path directory : directories) {
            assertThat(mode(directory)).as("%s", directory).isEqualTo("rwx------");
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        new EmbeddedServer(store, "").close();
        for (Path directory : directories) {
            assertThat(mode(directory)).as("%s", directory).isEqualTo("rwx------");
        }
    }

    @Test
    void aStoreStartsWithoutItsCredentialsOnlyAfterTheyAreRemoved() throws IOException {
        Path store = root.resolve("store");
        new EmbeddedServer(store, CREDENTIALS).close();
        new EmbeddedServer(store, CREDENTIALS.replace("password", "another-password")).close();

        try (ServerProcess server = new ServerProcess("server", store).set("flare.data.nodes", 1)) {
            assertThat(server.start().awaitExit(Duration.ofSeconds(45))).isEqualTo(78);
            assertThat(server.log()).contains("FLARE_ROOT_ACCESS_KEY", "--remove-credentials");
            server.arguments(List.of("--remove-credentials")).start().awaitReady();
        }
        try (EmbeddedServer open = new EmbeddedServer(store, "")) {
            assertThat(open.objects.put("a", new byte[1])).isEqualTo(200);
        }
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
