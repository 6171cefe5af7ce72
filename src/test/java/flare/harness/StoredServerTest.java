package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.auth.oidc.MockProvider;
import flare.config.Settings;
import flare.metadata.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts this build on data directories that released versions wrote. */
@Tag("slow")
class StoredServerTest {

    @TempDir
    Path directory;

    private final MockProvider provider;

    StoredServerTest() throws IOException {
        provider = new MockProvider(Clock.systemUTC());
    }

    @AfterEach
    void stopProvider() {
        provider.close();
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.0, 1",
        "level-4, 4",
        "level-6, 6",
        "level-7, 7",
        "level-8, 8",
        "level-9, 9",
        "level-10, 10",
        "level-11, 11",
        "level-11-final, 11",
        "level-12, 12",
        "level-13, 13"
    })
    void readsAndWritesDataDirectoriesOfReleasedVersions(String version, int level) throws Exception {
        String archive = "server-" + version + ".zip";
        try (InputStream stored = StoredServerTest.class.getResourceAsStream(archive)) {
            GoldenServer.unpack(Objects.requireNonNull(stored, archive), directory);
        }
        long issuedSeconds = GoldenLogins.ISSUED_SECONDS;
        try (Flare flare = start()) {
            assertWhole(flare, level);
            if (level == 11) {
                // A first login needs a token that was issued after the upgrade.
                issuedSeconds = Instant.now().getEpochSecond() + 1;
                logins(flare, issuedSeconds).createUsers();
            }

            new GoldenServer(flare.objects()).put("/open/later", "later");
            assertThat(featureLevel(flare))
                    .as("the old version can still be started")
                    .isEqualTo(Math.max(level, FeatureLevel.BASELINE));
            // The request is rejected until the session of the killed older process has expired.
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.post(flare.admin(), "/admin/settings?feature-level=" + FeatureLevel.SUPPORTED)
                            != null);
        }
        try (Flare again = start()) {
            assertThat(featureLevel(again)).isEqualTo(FeatureLevel.SUPPORTED);
            assertThat(new GoldenServer(again.objects()).read("/open/later")).isEqualTo("later");
            assertWhole(again, level);
            if (level < 10) {
                new GoldenImport(new GoldenServer(again.objects())).write();
            }
            if (level < 11) {
                new GoldenEvents(again.objects(), again.admin()).write();
            }
            if (level == 11) {
                logins(again, issuedSeconds).revoke();
            }
            if (level >= 11) {
                logins(again, issuedSeconds).assertRevoked();
            }
            if (level >= 7) {
                new GoldenServer(again.objects()).assertSuccessorIsReused(again.admin());
            }
            if (level >= 12) {
                new GoldenOrdering(again.objects(), again.admin()).assertIntact();
            }
        }
    }

    private static void assertWhole(Flare flare, int writtenAtLevel) throws Exception {
        GoldenServer server = new GoldenServer(flare.objects());
        server.assertIntact();
        if (writtenAtLevel >= 4) {
            server.assertLevel4Intact();
        }
        if (writtenAtLevel >= 13) {
            new GoldenGrants(flare.admin()).assertIntact();
        }
        if (writtenAtLevel >= 11) {
            new GoldenEvents(flare.objects(), flare.admin()).assertIntact();
        }
        if (writtenAtLevel >= 10) {
            new GoldenImport(server).assertIntact();
        }
        if (writtenAtLevel >= 9) {
            server.assertLevel9Intact(flare.admin());
        }
        if (writtenAtLevel >= 8) {
            server.assertLevel8Intact(flare.admin());
        }
        if (writtenAtLevel >= 7) {
            server.assertLevel7Intact(flare.admin());
        } else if (writtenAtLevel == 6) {
            server.assertLevel6Intact(flare.admin());
        }
    }

    private static int featureLevel(Flare flare) throws IOException {
        return Admin.send(HttpRequest.newBuilder(flare.admin().resolve("/admin/settings")))
                .path("featureLevel")
                .asInt();
    }

    private GoldenLogins logins(Flare flare, long issuedSeconds) {
        return new GoldenLogins(provider, flare.objects(), flare.admin(), issuedSeconds);
    }

    private Flare start() {
        return Flare.start(
                Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.repair.interval = 200ms
                # The fixtures contain a multipart upload, which must not expire as they age.
                flare.repair.upload-max-age = 36500d
                flare.session { renew-every = 500ms, expire-after = 3s }
                flare.cluster-secret = "%s", flare.s3 { root-access-key = root, root-secret-key = "%s" }
                flare.oidc.corp { issuer = "%s", audience = flare, policy-claim = policy }
                """.formatted(directory, Topology.SECRET, GoldenServer.ROOT_SECRET, provider.issuer())));
    }
}
