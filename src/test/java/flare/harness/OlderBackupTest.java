package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.cli.FlareCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore raises the feature level, which must not hide that an older version wrote the metadata. */
@Tag("slow")
class OlderBackupTest {

    private static final String UPGRADE_WARNING = "The previous version did not record";

    @TempDir
    Path root;

    @Test
    void onlyTheFirstStartAfterTheRestoreCountsAsAnUpgrade() throws IOException {
        Path store = root.resolve("store");
        try (InputStream stored = getClass().getResourceAsStream("server-level-4.zip")) {
            GoldenServer.unpack(Objects.requireNonNull(stored), store);
        }
        String backup = root.resolve("backup.tar").toString();
        assertThat(FlareCommand.create()
                        .execute(
                                "metadata",
                                "export",
                                backup,
                                "--dir",
                                store.resolve("meta").toString()))
                .isZero();
        Files.move(store.resolve("meta"), root.resolve("old-meta"));
        assertThat(FlareCommand.create().execute("metadata", "import", backup, "--dir", store.toString()))
                .isZero();

        try (ServerProcess server = new ServerProcess("server", store)) {
            for (int starts = 1; starts <= 2; starts++) {
                server.logTo(root.resolve("start-" + starts + ".log")).start();
                await().atMost(Duration.ofMinutes(2)).until(() -> server.log().contains("Data dir"));
                server.stop();
            }
        }

        assertThat(root.resolve("start-1.log")).content().contains(UPGRADE_WARNING);
        assertThat(root.resolve("start-2.log")).content().doesNotContain(UPGRADE_WARNING);
    }
}
