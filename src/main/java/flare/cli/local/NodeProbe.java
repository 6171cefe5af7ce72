package flare.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.common.CommandFailedException;
import flare.util.Json;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Queries the state of nodes through their admin ports. */
final class NodeProbe {

    /** Longer than a node waits for the metadata before it responds with the reason why it is not ready. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    private final Function<LocalNode, Optional<String>> tokens;

    NodeProbe(Function<LocalNode, Optional<String>> tokens) {
        this.tokens = tokens;
    }

    /** Returns the reason why the node is not ready, or empty if it is ready. */
    Optional<String> notReadyReason(LocalNode node) {
        try {
            HttpResponse<String> response = get(node, "/health/ready");
            if (response.statusCode() == 200) {
                return Optional.empty();
            }
            JsonNode first =
                    Json.mapper().readTree(response.body()).path("reasons").path(0);
            return Optional.of(first.isTextual() ? first.asText() : "status " + response.statusCode());
        } catch (IOException e) {
            return Optional.of("its admin port does not respond");
        }
    }

    boolean isLeader(LocalNode node) {
        if (!node.isApi()) {
            return false;
        }
        try {
            return Json.mapper()
                    .readTree(get(node, "/admin/status").body())
                    .path("raft")
                    .path("leading")
                    .asBoolean();
        } catch (IOException e) {
            return false;
        }
    }

    private HttpResponse<String> get(LocalNode node, String path) throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(node.admin().resolve(path)).timeout(TIMEOUT);
        tokens.apply(node).ifPresent(value -> request.header("Authorization", "Bearer " + value));
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("Interrupted", e);
        }
    }
}
