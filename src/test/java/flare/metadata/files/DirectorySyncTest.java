package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectorySyncTest {

    @Test
    void reportsWhetherTheAttributeIsSet(@TempDir Path directory) {
        assertThat(new DirectorySync("no-such-program").set(directory)).isFalse();
        assertThat(new DirectorySync("false").set(directory)).isFalse();
        assertThat(new DirectorySync("true").set(directory)).isTrue();
        assertThat(new DirectorySync("no-such-program").set(directory.resolve("missing")))
                .isTrue();
    }
}
