package flare.telemetry.audit;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Reads audit lines in tests. */
public final class AuditLines {

    private static final ObjectMapper JSON = new ObjectMapper();

    private AuditLines() {}

    /** Ignores a last line that is still being written. */
    public static List<JsonNode> read(Path file) throws IOException {
        String text = Files.readString(file);
        return parse(text.substring(0, text.lastIndexOf('\n') + 1));
    }

    public static List<JsonNode> parse(String text) {
        return text.lines().map(AuditLines::parseLine).toList();
    }

    private static JsonNode parseLine(String line) {
        try {
            return JSON.readTree(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the values of the fields, separated by spaces, with a dash for an absent field. */
    public static String fieldValues(JsonNode line, String fields) {
        return String.join(
                " ",
                Stream.of(fields.split(" ", -1))
                        .map(field -> line.at("/" + field).asText("-"))
                        .toList());
    }

    public static void awaitTrue(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(20))
                .until(condition);
    }
}
