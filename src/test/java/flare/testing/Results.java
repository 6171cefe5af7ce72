package flare.testing;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The measurements of one test. They are printed and appended to target/results.jsonl, from which {@code bin/results}
 * generates docs/development/results.md. Tests record before they assert, so that failed runs are recorded too.
 */
public final class Results {

    private static final Path FILE = Path.of("target", "results.jsonl");
    private static final String OPTIONS = "storm.";
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final String test;
    private final String name;
    private final Map<String, Object> measurements = new LinkedHashMap<>();

    private Results(String test, String name) {
        this.test = test;
        this.name = name;
    }

    /**
     * Starts a result. The test itself must call this method, because the caller's top-level class is recorded.
     *
     * @param name a short description; a later result with the same name replaces this one
     */
    public static Results of(String name) {
        return new Results(STACK.getCallerClass().getNestHost().getSimpleName(), name);
    }

    /**
     * Adds a measurement.
     *
     * @param what its name, with any unit in parentheses at the end, such as {@code "longest gap (ms)"}
     */
    public Results with(String what, Object value) {
        measurements.put(what, value instanceof Double number ? rounded(number) : wholeOrText(value));
        return this;
    }

    public void record() {
        System.out.println(name + ": "
                + measurements.entrySet().stream()
                        .map(value -> value.getKey() + " " + value.getValue())
                        .collect(Collectors.joining(", ")));
        try {
            Files.createDirectories(FILE.getParent());
            // Use a single write, so that lines from concurrent test processes do not interleave.
            Files.writeString(FILE, json() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String json() throws JsonProcessingException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("name", name);
        line.put("test", test);
        line.put("at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        line.put("jdk", Runtime.version().feature());
        line.put("options", options());
        line.put("figures", measurements);
        return new ObjectMapper().writeValueAsString(line);
    }

    private static Map<String, String> options() {
        return System.getProperties().stringPropertyNames().stream()
                .filter(property -> property.startsWith(OPTIONS))
                .collect(Collectors.toMap(property -> property, System::getProperty, (one, same) -> one, TreeMap::new));
    }

    private static double rounded(double number) {
        return Math.round(number * 100) / 100.0;
    }

    private static Object wholeOrText(Object value) {
        return value instanceof Integer || value instanceof Long ? value : value.toString();
    }
}
