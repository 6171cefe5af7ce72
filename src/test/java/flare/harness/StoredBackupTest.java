package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.auth.oidc.MockProvider;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a whole-store backup that an earlier build wrote. It is a backup of {@link GoldenStore#LEVEL_12_DISKS}. */
@Tag("slow")
class StoredBackupTest {

    private static final String ARCHIVE = "backup-level-13.zip";
    private static final String SESSIONS = "golden-sessions.txt";
    private static final Map<String, String> ROOT =
            Map.of("flare.s3.root-access-key", "root", "flare.s3.root-secret-key", GoldenServer.ROOT_SECRET);

    /** Writes the archive to the directory in the first argument. */
    public static void main(String[] arguments) throws Exception {
        Path work = Files.createTempDirectory("flare-backup");
        BackupDirectory destination = BackupDirectory.create(work.resolve("archive"));
        GoldenStore.LEVEL_12_DISKS.unpack(work.resolve("store"));
        try (Flare flare = GoldenStore.LEVEL_12_DISKS.start(work.resolve("store"), Map.of())) {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.post(flare.admin(), "/admin/settings?feature-level=13") != null);
            for (int run = 0; run < 2; run++) {
                BackupDirectory.command(
                        0,
                        "backup",
                        "run",
                        destination.directory().toString(),
                        "--key",
                        destination.key().toString(),
                        "--admin",
                        flare.admin().toString());
            }
        }
        Files.copy(
                work.resolve("store").resolve(SESSIONS), work.resolve("archive").resolve(SESSIONS));
        GoldenWriter.pack(work.resolve("archive"), Path.of(arguments[0], ARCHIVE));
        DurableFiles.deleteTree(work);
    }

    @Test
    void restoresEverythingOntoOneDisk(@TempDir Path directory) throws Exception {
        try (InputStream archive = StoredBackupTest.class.getResourceAsStream(ARCHIVE)) {
            GoldenServer.unpack(Objects.requireNonNull(archive), directory);
        }
        BackupDirectory destination = new BackupDirectory(directory.resolve("backups"), directory.resolve("key"));
        assertThat(destination.verify(0)).contains("intact backups: 1, 2");

        assertThat(destination.restore(1, directory.resolve("store"), Map.of())).contains("had root credentials");
        assertThat(directory.resolve("store/meta")).doesNotExist();
        destination.restore(0, directory.resolve("store"), ROOT);

        try (MockProvider provider = new MockProvider(Clock.systemUTC());
                Flare flare = GoldenStore.LEVEL_13.start(
                        directory.resolve("store"), GoldenStore.providerSettings(provider))) {
            URI admin = flare.admin();
            GoldenServer server = new GoldenServer(flare.objects());
            server.assertIntact();
            server.assertLevel4Intact();
            server.assertLevel8Intact(admin);
            server.assertLevel9Intact(admin);
            assertThat(server.read("/open/recoded-copy"))
                    .isEqualTo(server.read("/open/recoded"))
                    .hasSize(280_000);
            new GoldenImport(server).assertIntact();
            new GoldenEvents(flare.objects(), admin).assertIntact();
            new GoldenHistory(server, admin).assertIntact();
            new GoldenKeys(server, admin).assertIntact();
            GoldenLogins logins = new GoldenLogins(provider, flare.objects(), admin);
            new GoldenSessions(logins, directory).assertRevoked();
            logins.assertRevoked();
            new GoldenHistory(server, admin).assertRestores();
            assertThat(Admin.post(admin, "/admin/fsck").path("problems").asInt(-1))
                    .isZero();
            assertThat(Admin.compareDisks(admin).path("first")).isEmpty();
        }
    }
}
