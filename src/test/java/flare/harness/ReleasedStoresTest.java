package flare.harness;

import static flare.harness.RunningCommand.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import flare.auth.sigv4.Signer;
import flare.metadata.FeatureLevel;
import flare.testing.Seed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets the last release write a store in each recommended deployment, and starts this build on it with the same command
 * line. The store must be whole before and after the feature level is raised, and must get the defaults of a new store.
 */
@Tag("full")
class ReleasedStoresTest {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    /** The sizes of an inline object, a packed one and an erasure coded one. */
    private static final List<Integer> SIZES = List.of(100, 20_000, 1_500_000);

    private static final String BOBS_SECRET = "bobs-secret-0123456789";
    private static final Signer BOB = GoldenServer.signer("BOB", BOBS_SECRET);
    private static final Optional<Signer> ROOT = Optional.of(GoldenServer.signer("root", GoldenServer.ROOT_SECRET));

    private final Random random = new Random(Seed.VALUE);
    private final Map<String, String> contents = new LinkedHashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void upgradesOneDisk() throws Exception {
        upgrade(new Topology(List.of(new ServerProcess("server", directory.resolve("server")).withDisks(1))));
    }

    @Test
    void upgradesSixDisks() throws Exception {
        upgrade(Topology.sixDisks(directory));
    }

    @Test
    void upgradesThreeMachines() throws Exception {
        upgrade(Topology.threeMachines(directory));
    }

    private void upgrade(Topology topology) throws Exception {
        String older = RollingUpgradeTest.older();
        try (topology) {
            topology.all()
                    .forEach(process -> process.classPath(older)
                            .environment("FLARE_ROOT_ACCESS_KEY", "root")
                            .environment("FLARE_ROOT_SECRET_KEY", GoldenServer.ROOT_SECRET));
            ServerProcess server = topology.start().api(1);
            write(server);

            topology.all().forEach(ServerProcess::stop);
            topology.all().forEach(process -> process.classPath(System.getProperty("java.class.path")));
            topology.start();
            assertWhole(server);
            for (ServerProcess process : topology.all()) {
                assertClosedToLocalAccounts(process);
            }

            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.post(server, "/admin/settings?feature-level=" + FeatureLevel.SUPPORTED) != null);
            if (server.disks().size() > 1) {
                await().atMost(LIMIT)
                        .untilAsserted(() -> assertThat(topology.all())
                                .flatMap(ServerProcess::disks)
                                .noneMatch(disk -> Files.exists(disk.resolve("encryption-key"))));
            }
            topology.all().forEach(ServerProcess::kill);
            topology.start();
            assertWhole(server);
            assertHistoryIsRestored(server);
            assertPolicyDoesNotPassToANewUser(server);
            run(server, "fsck --disks");
        }
    }

    private void write(ServerProcess server) throws Exception {
        GoldenServer s3 = new GoldenServer(server.object("/"));
        for (String bucket : List.of("plain", "secret", "vault")) {
            s3.put("/" + bucket, "");
        }
        run(server, "bucket set secret encryption on");
        run(server, "bucket set vault versioning on");
        run(server, "bucket set vault object-lock compliance:30d");
        run(server, "history enable plain --keep 7d");
        addBob(server);
        s3.put("/plain?policy", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:GetObject",
                 "Principal": {"AWS": "arn:aws:iam:::user/bob"}, "Resource": "arn:aws:s3:::plain/*"}]}""");
        for (int size : SIZES) {
            for (String bucket : List.of("plain", "secret", "vault")) {
                byte[] bytes = new byte[size / 2];
                random.nextBytes(bytes);
                String path = "/" + bucket + "/" + size;
                contents.put(path, HexFormat.of().formatHex(bytes));
                s3.put(path, contents.get(path));
            }
        }
        run(server, "bucket fork plain fork");
        SIZES.forEach(size -> contents.put("/fork/" + size, contents.get("/plain/" + size)));
        s3.put("/plain/deleted", "from the history");
        assertThat(s3.answer(ROOT, "DELETE", "/plain/deleted", "", Map.of()).statusCode())
                .isEqualTo(204);
        assertWhole(server);
    }

    private void assertWhole(ServerProcess server) throws Exception {
        GoldenServer s3 = new GoldenServer(server.object("/"));
        for (Map.Entry<String, String> object : contents.entrySet()) {
            String body = s3.answer(ROOT, "GET", object.getKey(), "", Map.of()).body();
            assertThat(body.equals(object.getValue()))
                    .as("%s: %.200s", object.getKey(), body)
                    .isTrue();
        }
        assertThat(statusForBob(server)).isEqualTo(200);
        String versions =
                s3.answer(ROOT, "GET", "/vault?versions", "", Map.of()).body();
        String locked = "/vault/100?versionId="
                + GoldenServer.all("VersionId", versions).get(0);
        assertThat(s3.answer(ROOT, "DELETE", locked, "", Map.of()).statusCode()).isEqualTo(403);
    }

    private static void assertClosedToLocalAccounts(ServerProcess server) throws Exception {
        URI users = server.admin("/admin/users");
        assertThat(HttpClient.newHttpClient()
                        .send(HttpRequest.newBuilder(users).build(), BodyHandlers.discarding())
                        .statusCode())
                .isIn(401, 403);
        for (Path disk : server.disks()) {
            try (Stream<Path> files = Files.find(disk, 3, (path, attributes) -> path.endsWith("chunks"))) {
                assertThat(files.toList())
                        .isNotEmpty()
                        .allSatisfy(chunks -> assertThat(
                                        PosixFilePermissions.toString(Files.getPosixFilePermissions(chunks)))
                                .isEqualTo("rwx------"));
            }
        }
    }

    private static void assertHistoryIsRestored(ServerProcess server) throws Exception {
        String point = new ObjectMapper()
                .readTree(run(server, "history list plain --prefix deleted --json"))
                .findPath("pointBefore")
                .asText();
        run(server, "history restore plain --prefix deleted --point " + point);
        assertThat(new GoldenServer(server.object("/"))
                        .answer(ROOT, "GET", "/plain/deleted", "", Map.of())
                        .body())
                .isEqualTo("from the history");
    }

    private static void assertPolicyDoesNotPassToANewUser(ServerProcess server) throws Exception {
        run(server, "user remove bob");
        addBob(server);
        await().atMost(LIMIT).until(() -> statusForBob(server) == 403);
    }

    private static void addBob(ServerProcess server) throws IOException {
        Admin.send(server.adminRequest("/admin/users/bob")
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString("{\"accessKey\": \"BOB\", \"secretKey\": \"" + BOBS_SECRET + "\"}")));
    }

    private static int statusForBob(ServerProcess server) throws Exception {
        return new GoldenServer(server.object("/"))
                .answer(Optional.of(BOB), "GET", "/plain/100", "", Map.of())
                .statusCode();
    }
}
