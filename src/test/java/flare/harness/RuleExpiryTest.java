package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end test of a lifecycle expiration rule, with a day shortened to one second. */
@Tag("slow")
class RuleExpiryTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String EXPIRATION = "x-amz-expiration";

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void objectReportsItsExpirationAndThenExpires(@TempDir Path directory) throws Exception {
        try (Flare flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                flare.lifecycle.day = 1s
                """.formatted(directory)))) {
            URI bucket = flare.objects().resolve("/object/");
            assertThat(send("PUT", bucket.resolve("logs/old"), "x").headers().firstValue(EXPIRATION))
                    .isEmpty();
            assertThat(send("PUT", bucket.resolve("kept"), "x").statusCode()).isEqualTo(200);
            String rules = "<LifecycleConfiguration><Rule><ID>old logs</ID><Status>Enabled</Status><Filter>"
                    + "<Prefix>logs/</Prefix></Filter><Expiration><Days>2</Days></Expiration></Rule>"
                    + "</LifecycleConfiguration>";
            HttpResponse<String> set = send("PUT", flare.objects().resolve("/object?lifecycle"), rules);
            assertThat(set.body()).isEmpty();
            assertThat(send("PUT", bucket.resolve("logs/new"), "x").headers().firstValue(EXPIRATION))
                    .hasValueSatisfying(value ->
                            assertThat(value).startsWith("expiry-date=\"").endsWith("\", rule-id=\"old%20logs\""));
            assertThat(send("GET", bucket.resolve("kept"), "").headers().firstValue(EXPIRATION))
                    .isEmpty();
            Instant end = Instant.now().plus(LIMIT);
            while (send("GET", bucket.resolve("logs/old"), "").statusCode() != 404
                    || send("GET", bucket.resolve("logs/new"), "").statusCode() != 404) {
                assertThat(Instant.now()).isBefore(end);
                Thread.sleep(50);
            }
            assertThat(send("GET", bucket.resolve("kept"), "").statusCode()).isEqualTo(200);
        }
    }

    private HttpResponse<String> send(String method, URI to, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(to)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
