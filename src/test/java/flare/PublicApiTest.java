package flare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares the public API with that of the last release, commit be222317. Additions are allowed. */
class PublicApiTest {

    @Test
    void keepsEveryReleasedSignature() throws Exception {
        List<String> released = Files.readAllLines(Path.of("src/test/resources/flare/public-api.txt"));
        Set<String> current = PublicApi.signatures();

        assertThat(released)
                .isNotEmpty()
                .filteredOn(signature -> !current.contains(signature))
                .as("released signatures that were changed or removed")
                .isEmpty();
    }

    @Test
    void manualNamesTheComparedClasses() throws IOException {
        assertThat(Files.readString(Path.of("docs/embedding.md")))
                .contains(PublicApi.ROOTS.stream().map(name -> "`" + name + "`").toList());
    }
}
