package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import flare.admin.doctor.Finding;
import flare.admin.doctor.RequiredFilesCheck;
import flare.admin.doctor.Severity;
import flare.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests changes to the settings file while the server is running. */
class RequiredSettingsFileTest {

    private static final String SETTINGS = "flare { data-dir = /srv/flare, admin.token = first-token }\n";

    private final RequiredFilesCheck check = new RequiredFilesCheck(Runnable::run);

    @TempDir
    private Path directory;

    private Path file() {
        return directory.resolve("flare.conf");
    }

    @BeforeEach
    void start() throws IOException {
        Files.writeString(file(), SETTINGS);
        System.setProperty("config.file", file().toString());
        RequiredFiles.addSettingsFile(check, Settings.load(), "");
    }

    @AfterEach
    void forgetConfigFile() {
        System.clearProperty("config.file");
        ConfigFactory.invalidateCaches();
    }

    @Test
    void acceptsAHarmlessChange() throws IOException {
        assertThat(after(SETTINGS + "flare.http.access-log = true").severity()).isEqualTo(Severity.OK);
    }

    @Test
    void warnsOfAnotherDataDirectoryOrTokenWithoutShowingValues() throws IOException {
        Finding finding = after("flare.admin.token = second-token");

        assertThat(finding.severity()).isEqualTo(Severity.WARN);
        assertThat(finding.value()).endsWith("another value for flare.data-dir, flare.admin.token");
    }

    @Test
    void failsForFileThatWouldPreventStartup() throws IOException {
        assertThat(after(SETTINGS + "flare.copys = 3").severity()).isEqualTo(Severity.FAIL);
        assertThat(after("flare {").severity()).isEqualTo(Severity.FAIL);
        Files.delete(file());
        assertThat(check.check().get(0).severity()).isEqualTo(Severity.FAIL);
    }

    private Finding after(String text) throws IOException {
        Files.writeString(file(), text);
        return check.check().get(0);
    }
}
