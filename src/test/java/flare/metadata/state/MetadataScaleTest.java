package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the state machine at {@code scale.objects} objects with one at a million, and prints the results. With
 * {@code scale.directory}, the states are kept, and an interrupted run continues (docs/development/benchmarks.md).
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("SystemOut") // benchmark output
class MetadataScaleTest {

    private static final long OBJECTS = Long.getLong("scale.objects", 200_000);
    private static final long BASELINE = Math.min(1_000_000, OBJECTS / 2);
    private static final long OPERATIONS = BASELINE / 10;

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void filesAndMemoryStayBoundedAsTheMetadataGrows(@TempDir Path temporary) throws Exception {
        Path root = Path.of(System.getProperty("scale.directory", temporary.toString()));
        run("fill", root.resolve("large"), OBJECTS);
        // A measurement adds objects, so the baseline is never reused.
        run("fill", temporary.resolve("baseline"), BASELINE);
        Map<String, Long> small = run("measure", temporary.resolve("baseline"), OPERATIONS);
        Map<String, Long> large = run("measure", root.resolve("large"), OPERATIONS);
        small.forEach((name, value) -> System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %,d | %.2f |%n",
                name,
                value,
                large.get(name),
                (double) large.getOrDefault(name, 0L) / value));

        assertThat(large.get("objects")).isGreaterThanOrEqualTo(OBJECTS);
        assertThat(large.get("open files")).isLessThan(1024);
        assertThat(large.get("MANIFEST (KiB)")).isLessThan(2048);
        assertThat(large.get("peak memory of the process (MiB)")).isLessThan(1024);
    }

    private static Map<String, Long> run(String action, Path directory, long number)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        MetadataScale.class.getName(),
                        action,
                        directory.toString(),
                        Long.toString(number))
                .redirectErrorStream(true)
                .start();
        Map<String, Long> results = new LinkedHashMap<>();
        try (BufferedReader output = process.inputReader()) {
            output.lines().forEach(line -> {
                if (line.startsWith(MetadataScale.RESULT)) {
                    String[] parts =
                            line.substring(MetadataScale.RESULT.length()).split("=", 2);
                    results.put(parts[0], Long.valueOf(parts[1]));
                } else {
                    System.out.println(line);
                }
            });
            assertThat(process.waitFor()).as("the exit status of %s", action).isZero();
        } finally {
            process.destroyForcibly();
        }
        return results;
    }
}
