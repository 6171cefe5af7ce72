package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.Flare;
import flare.auth.oidc.MockProvider;
import flare.harness.GoldenStore.Part;
import flare.metadata.FeatureLevel;
import flare.telemetry.CrashPoint;
import flare.testing.Rounds;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts this build on the directories that earlier versions wrote. */
@Tag("slow")
class StoredServerTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int HALTED_BY_CRASH_POINT = 137;
    private static final int DISK_MEBIBYTES = 512;

    /** Every run opens these stores, but only a run with all rounds finalizes their upgrade. */
    private static final Set<GoldenStore> FINALIZED_IN_ALL_ROUNDS = Set.of(
            GoldenStore.LEVEL_2,
            GoldenStore.LEVEL_4,
            GoldenStore.LEVEL_6,
            GoldenStore.LEVEL_8,
            GoldenStore.LEVEL_9,
            GoldenStore.LEVEL_10,
            GoldenStore.LEVEL_11,
            GoldenStore.LEVEL_11_REVOKED);

    private final Path temporary;
    private final Path directory;
    private final MockProvider provider;
    private final Instant began = Instant.now();

    StoredServerTest(@TempDir Path temporary) throws IOException {
        this.temporary = temporary;
        directory = temporary.resolve("disk/store");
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
            assertThat(Admin.featureLevel(flare.admin()))
                    .as("the previous release can still be started")
                    .isEqualTo(Math.max(store.level(), FeatureLevel.BASELINE));
            new GoldenServer(flare.objects()).put("/open/later", "later");
            if (!Rounds.isAll() && FINALIZED_IN_ALL_ROUNDS.contains(store)) {
                return;
            }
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

    @ParameterizedTest
    @EnumSource(names = {"LEVEL_2", "LEVEL_11_DISKS"})
    void acceptsWritesBeforeTheSessionOfTheKilledServerExpires(GoldenStore store) throws Exception {
        store.unpack(directory);
        Map<String, String> settings = new HashMap<>(GoldenStore.providerSettings(provider));
        settings.put("flare.session.expire-after", 2 * LIMIT.toSeconds() + "s");
        try (Flare flare = store.start(directory, settings)) {
            GoldenServer client = new GoldenServer(flare.objects());
            client.put("/open/later", "later");
            assertThat(Duration.between(began, Instant.now())).isLessThan(LIMIT);
        }
    }

    @Test
    void opensWholeAfterAKillBetweenTwoRaises() throws Exception {
        opensWholeAfterAKillDuringTheRaise(GoldenStore.LEVEL_2);
    }

    @ParameterizedTest
    @MethodSource("storesBelowTheBaseline")
    @Tag("full")
    void opensWholeAfterAKillDuringTheRaise(GoldenStore store) throws Exception {
        store.unpack(directory);
        int middle = (FeatureLevel.BASELINE - store.level()) / 2 + 1;
        try (ServerProcess server = process(store)) {
            server.jvm("-Dflare-test.crash-point=" + CrashPoint.BEFORE_BASELINE_RAISE + ":" + middle);
            assertThat(server.start().awaitExit(LIMIT)).as(server.logTail()).isEqualTo(HALTED_BY_CRASH_POINT);
        }
        try (Flare flare = start(store)) {
            assertThat(Admin.featureLevel(flare.admin())).isEqualTo(FeatureLevel.BASELINE);
            assertWhole(store, flare);
            assertUsable(store, flare.objects(), flare.admin());
        }
    }

    @Test
    void keepsRevocationsOnAFullDisk() throws Exception {
        servesReadsOnAFullDiskAndIsRaisedOnceItHasSpace(GoldenStore.LEVEL_11_REVOKED);
    }

    @ParameterizedTest
    @MethodSource("storesBelowTheBaseline")
    @Tag("full")
    void servesReadsOnAFullDiskAndIsRaisedOnceItHasSpace(GoldenStore store) throws Exception {
        try (LoopImage image = mountDisk();
                ServerProcess server = process(store)) {
            store.unpack(directory);
            Path ballast = image.fill("other");
            URI objects = server.start().object("/");
            URI admin = server.admin("/");
            GoldenServer client = new GoldenServer(objects);
            eventually(server, client::assertIntact);
            GoldenLogins logins = new GoldenLogins(provider, objects, admin);
            if (store.has(Part.SESSIONS)) {
                new GoldenSessions(logins, directory).assertRevoked();
                logins.assertRejected("the metadata disk is full");
            }
            assertThat(client.answer(Optional.of(GoldenServer.ROOT), "PUT", "/open/later", "later")
                            .statusCode())
                    .isIn(503, 507);
            assertThat(server.isReady()).isFalse();

            Files.delete(ballast);
            eventually(server, () -> client.put("/open/later", "later"));
            // The full disk had no space for the admin token either.
            eventually(server, () -> assertThat(Admin.featureLevel(admin)).isEqualTo(FeatureLevel.BASELINE));
            server.awaitReady();
            assertWhole(store, objects, admin);
        }
    }

    static Stream<GoldenStore> storesBelowTheBaseline() {
        return Stream.of(GoldenStore.values()).filter(store -> store.level() < FeatureLevel.BASELINE);
    }

    private void assertWhole(GoldenStore store, Flare flare) throws Exception {
        assertWhole(store, flare.objects(), flare.admin());
    }

    private void assertWhole(GoldenStore store, URI objects, URI admin) throws Exception {
        store.assertWhole(objects, admin);
        GoldenLogins logins = new GoldenLogins(provider, objects, admin);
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
        assertThat(Admin.post(admin, "/admin/fsck").path("problems").asInt(-1)).isZero();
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

    /** Mounts a file system that holds {@link #directory}. */
    private LoopImage mountDisk() {
        try {
            return LoopImage.small(temporary, "disk", DISK_MEBIBYTES);
        } catch (IOException e) {
            return Assumptions.abort("this host does not support loop images: " + e.getMessage());
        }
    }

    private static void eventually(ServerProcess server, ThrowingRunnable check) {
        try {
            await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .failFast("the server has exited", () -> !server.isAlive())
                    .untilAsserted(check);
        } catch (RuntimeException e) {
            throw new AssertionError("The server's log ends with:\n" + server.logTail(), e);
        }
    }

    private ServerProcess process(GoldenStore store) {
        return store.process(directory, GoldenStore.providerSettings(provider)).logTo(temporary.resolve("server.log"));
    }

    private Flare start(GoldenStore store) {
        return store.start(directory, GoldenStore.providerSettings(provider));
    }
}
