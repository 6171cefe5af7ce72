package flare.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ResultsTest {

    @Test
    void lineContainsMeasurementsAndRecordingClass() throws Exception {
        JsonNode line = new ObjectMapper()
                .readTree(Nested.result()
                        .with("kills", 20)
                        .with("longest gap (s)", 1.23456)
                        .with("waited", Duration.ofSeconds(3))
                        .json());

        assertThat(line.path("name").asText()).isEqualTo("A1 \"kills\"");
        assertThat(line.path("test").asText()).isEqualTo("ResultsTest");
        assertThat(line.path("figures"))
                .isEqualTo(new ObjectMapper().readTree("{\"kills\":20,\"longest gap (s)\":1.23,\"waited\":\"PT3S\"}"));
    }

    private static final class Nested {

        static Results result() {
            return Results.of("A1 \"kills\"");
        }
    }
}
