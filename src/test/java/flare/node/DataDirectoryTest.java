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
    void isMadeWithAllThatIsMissingAboveIt() {
        Path deep = root.resolve("flare-data/several/data-1");
        DataDirectory.create(deep);
        DataDirectory.create(deep);
        assertThat(deep).isDirectory();
    }

    @Test
    void aFileInItsPlaceIsRefusedWithASentence() throws IOException {
        Path file = Files.createFile(root.resolve("file"));
        assertThatThrownBy(() -> DataDirectory.create(file.resolve("data")))
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("flare.data-dir = " + file.resolve("data") + " can't be created");
    }

    /** Root may write everywhere, so that this is tried with the container image, too. */
    @Test
    void oneOfAnotherUserIsRefusedWithTheCommandThatMendsIt() throws IOException {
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
