package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.doctor.CheckedDirectory;
import flare.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorFactoryTest {

    @Test
    void measuresSeparateMetadataDirectories(@TempDir Path root) throws IOException {
        Path present = Files.createDirectory(root.resolve("ssd1"));
        Settings settings = Settings.load(
                "flare { disks = \"%1$s/d{1...3}\", metadata-dirs = \"%1$s/ssd{1...2}\" }".formatted(root));

        assertThat(DoctorFactory.metadataDirectories(settings).map(CheckedDirectory::directory))
                .containsExactly(present);
    }
}
