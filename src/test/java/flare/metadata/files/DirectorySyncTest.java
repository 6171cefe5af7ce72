package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectorySyncTest {

    @Test
    void distinguishesAMissingProgramFromAnUnsupportedFileSystem(@TempDir Path directory) {
        assertThat(new DirectorySync("no-such-program").set(directory)).isEqualTo(DirectorySync.Outcome.NO_PROGRAM);
        assertThat(new DirectorySync("false").set(directory)).isEqualTo(DirectorySync.Outcome.NOT_SUPPORTED);
        assertThat(new DirectorySync("true").set(directory)).isEqualTo(DirectorySync.Outcome.SET);
        assertThat(new DirectorySync("no-such-program").set(directory.resolve("missing")))
                .isEqualTo(DirectorySync.Outcome.SET);
    }

    @Test
    void combinesOutcomesToTheWorst() {
        assertThat(DirectorySync.Outcome.SET.and(DirectorySync.Outcome.NOT_SUPPORTED))
                .isEqualTo(DirectorySync.Outcome.NOT_SUPPORTED);
        assertThat(DirectorySync.Outcome.NO_PROGRAM.and(DirectorySync.Outcome.SET))
                .isEqualTo(DirectorySync.Outcome.NO_PROGRAM);
    }
}
