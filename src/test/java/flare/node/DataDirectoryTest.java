package flare.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import flare.StartFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {

    @TempDir
    private Path root;

    @Test
    void createsMissingParentDirectories() {
        Path deep = root.resolve("flare-data/several/data-1");
        DataDirectory.create(deep);
        DataDirectory.create(deep);
        assertThat(deep).isDirectory();
    }

    @Test
    void failsIfPathContainsRegularFile() throws IOException {
        Path file = Files.createFile(root.resolve("file"));
        assertThatThrownBy(() -> DataDirectory.create(file.resolve("data")))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("Cannot create flare.data-dir = " + file.resolve("data"));
    }

    /** Skipped for root, which can write everywhere. The container image test covers this case too. */
    @Test
    void suggestsCommandToFixOwnership() throws IOException {
        Path foreign = Files.createDirectory(root.resolve("foreign"));
        Files.setPosixFilePermissions(foreign, PosixFilePermissions.fromString("r-x------"));
        assumeFalse(Files.isWritable(foreign), "this user may write everywhere");
        assertThatThrownBy(() -> DataDirectory.create(foreign))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("run 'chown -R " + Files.getAttribute(foreign, "unix:uid") + " " + foreign + "'");
        assertThatThrownBy(() -> DataDirectory.create(foreign.resolve("data")))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("run 'install -d -o ");
    }
}
