package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.auth.iam.UserService;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The admin API on in-memory metadata, with a clock that a test can set. */
abstract class IdentityRoutesFixture extends AdminPortFixture {

    static final String SECRET = "a secret of anna";

    final InMemoryMetadata stored = new InMemoryMetadata(
            new ClusterSettings(1, 64 * 1024, "round-robin"), System::currentTimeMillis, FeatureLevel.SUPPORTED);
    final UserService users = new UserService(stored, Duration.ofSeconds(5));
    final Settings settings = Settings.load("flare.s3 { root-access-key = ROOT, root-secret-key = rootsecret }");
    volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final AdminPort port = portOf(LOOPBACK, process(identity(stored, settings, () -> now)));
    int status;

    JsonNode send(String method, String path, String body) throws Exception {
        return send(HttpRequest.create(path)
                .withMethod(HttpMethods.lookup(method).orElseThrow())
                .withEntity(
                        body.isEmpty()
                                ? HttpEntities.EMPTY
                                : HttpEntities.create(ContentTypes.APPLICATION_JSON, body)));
    }

    JsonNode send(HttpRequest request) throws Exception {
        HttpResponse response = port.handle(request).toCompletableFuture().get(10, TimeUnit.SECONDS);
        status = response.status().intValue();
        byte[] bytes = response.entity()
                .toStrict(5_000, kit.system())
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS)
                .getData()
                .toArrayUnsafe();
        return json(bytes);
    }

    private static JsonNode json(byte[] bytes) throws IOException {
        return new ObjectMapper().readTree(bytes);
    }

    JsonNode add(String name, String fields) throws Exception {
        return send("PUT", "/admin/users/" + name, fields);
    }

    String errorOf(int expected, JsonNode response) {
        assertThat(status).as("%s", response).isEqualTo(expected);
        return response.path("error").asText();
    }

    /** Sends a request that must succeed. The body uses single quotes in place of double quotes. */
    JsonNode ok(String method, String path, String body) throws Exception {
        JsonNode response = send(method, path, body.replace('\'', '"'));
        assertThat(status).as("%s", response).isEqualTo(200);
        return response;
    }

    JsonNode ok(String method, String path) throws Exception {
        return ok(method, path, "");
    }

    static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
