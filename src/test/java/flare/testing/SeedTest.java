package flare.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeedTest {

    private static final Pattern UNSEEDED = Pattern.compile("new (Splittable)?Random\\((\\)|System\\.)"
            + "|ThreadLocalRandom\\.|Math\\.random\\(|Collections\\.shuffle\\(\\w+\\)"
            + "|(?i:seed) = .*System\\.(nanoTime|currentTimeMillis)");

    @Test
    void noTestDrawsItsOwnSeed() throws IOException {
        List<String> unseeded = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.readAllLines(file).stream()
                        .filter(UNSEEDED.asPredicate())
                        .forEach(line -> unseeded.add(file + ": " + line.strip()));
            }
        }
        assertThat(unseeded)
                .as("lines that must take their seed from Seed.VALUE")
                .isEmpty();
    }
}
