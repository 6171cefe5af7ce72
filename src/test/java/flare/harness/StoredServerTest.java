package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.auth.oidc.MockProvider;
import flare.harness.GoldenStore.Part;
import flare.metadata.FeatureLevel;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts this build on the directories that earlier versions wrote. */
@Tag("slow")
class StoredServerTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final MockProvider provider;
    private final Instant began = Instant.now();

    StoredServerTest() throws IOException {
        provider = new MockProvider(Clock.systemUTC());
    }

    @AfterEach
    void stopProvider() {
        provider.close();
    }

    @ParameterizedTest
    @EnumSource
    void opensWholeBeforeAndAfterTheUpgradeIsFinalized(GoldenStore store) throws Exception {
        store.unpack(directory);
        try (Flare flare = start(store)) {
            assertWhole(store, flare);
            new GoldenServer(flare.objects()).put("/open/later", "later");
            // The request is rejected until the session of the killed older process has expired.
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.post(flare.admin(), "/admin/settings?feature-level=" + FeatureLevel.SUPPORTED)
                            != null);
        }
        try (Flare again = start(store)) {
            assertThat(Admin.featureLevel(again.admin())).isEqualTo(FeatureLevel.SUPPORTED);
            assertThat(new GoldenServer(again.objects()).read("/open/later")).isEqualTo("later");
            assertWhole(store, again);
            assertUsable(store, again.objects(), again.admin());
        }
    }

    private void assertWhole(GoldenStore store, Flare flare) throws Exception {
        store.assertWhole(flare.objects(), flare.admin());
        GoldenLogins logins = new GoldenLogins(provider, flare.objects(), flare.admin());
        if (store.has(Part.SESSIONS)) {
            new GoldenSessions(logins, directory).assertRevoked();
        }
        if (store.has(Part.LOGINS)) {
            logins.assertRevoked();
        }
        if (store.has(Part.REVOCATION_TIMES)) {
            assertThat(logins.cutoff("fred"))
                    .as("the recorded time, and not that of this upgrade")
                    .isBefore(began);
            logins.assertNameIsReserved();
        }
        assertThat(Admin.post(flare.admin(), "/admin/fsck").path("problems").asInt(-1))
                .isZero();
    }

    /** Uses the features that the store lacked, and reads the data that only a change makes visible. */
    private static void assertUsable(GoldenStore store, URI objects, URI admin) throws Exception {
        GoldenServer server = new GoldenServer(objects);
        if (store.level() < 10) {
            new GoldenImport(server).write();
        }
        if (store.level() < 11) {
            new GoldenEvents(objects, admin).write();
        }
        if (store.level() >= 7) {
            server.assertSuccessorIsReused(admin);
        }
        if (store.level() >= 12) {
            new GoldenOrdering(objects, admin).assertIntact();
        }
        if (store.has(Part.HISTORY)) {
            new GoldenHistory(server, admin).assertRestores();
        }
        if (store.has(Part.NAMED_KEYS)) {
            new GoldenKeys(server, admin).assertDisabledKeyStillDecrypts();
        }
        JsonNode comparison = Admin.compareDisks(admin);
        assertThat(comparison.path("chunks").asInt()).as("%s", comparison).isPositive();
        assertThat(List.of("damaged", "first", "notAsked"))
                .as("%s", comparison)
                .allMatch(problems -> comparison.path(problems).isEmpty());
    }

    private Flare start(GoldenStore store) {
        return store.start(directory, GoldenStore.providerSettings(provider));
    }
}
