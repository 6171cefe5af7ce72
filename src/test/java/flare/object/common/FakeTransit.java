package flare.object.common;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flare.config.VaultSettings;
import flare.util.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The two calls of Vault's transit engine that Flare uses, in one namespace. */
final class FakeTransit implements AutoCloseable {

    static final String TOKEN = "hvs.the-token-of-this-test";

    record Response(int status, String body) {}

    final List<String> calls = new CopyOnWriteArrayList<>();
    volatile String token = TOKEN;

    /** The transit key that new settings name. */
    volatile String keyName = "store";
    /** The time limit of new settings. It is long, because a busy machine may pause the test for seconds. */
    volatile Duration timeout = Duration.ofMinutes(1);

    /** Each response waits until this is complete. */
    volatile CompletableFuture<Boolean> mayRespond = CompletableFuture.completedFuture(true);

    /** Replaces every response while it is present. */
    volatile Optional<Response> failure = Optional.empty();

    private final Map<String, String> plaintexts = new ConcurrentHashMap<>();
    private final HttpServer server;

    FakeTransit() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Response response = respond(exchange);
                byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().add("Location", "/redirected");
                exchange.sendResponseHeaders(response.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    /** Every review is due with these settings. */
    VaultSettings settings(Path tokenFile) {
        return new VaultSettings(
                Optional.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/")),
                Optional.of(tokenFile),
                Optional.empty(),
                Optional.of("team/"),
                "keys/transit",
                keyName,
                Duration.ofNanos(1),
                timeout);
    }

    private Response respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        calls.add(path);
        mayRespond.join();
        String name = path.substring(path.lastIndexOf('/') + 1);
        String ciphertext = Json.mapper()
                .readTree(exchange.getRequestBody())
                .path("ciphertext")
                .asText();
        String given = exchange.getRequestHeaders().getFirst("X-Vault-Token");
        if (failure.isPresent()) {
            return failure.get();
        } else if (!token.equals(given)
                || !"team".equals(exchange.getRequestHeaders().getFirst("X-Vault-Namespace"))) {
            return new Response(403, "{\"errors\":[\"permission denied for " + given + "\"]}");
        } else if (path.startsWith("/v1/keys/transit/datakey/plaintext/")) {
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            ciphertext = "vault:v1:" + plaintexts.size() + ":" + name;
            plaintexts.put(ciphertext, Base64.getEncoder().encodeToString(key));
        } else if (!path.equals("/v1/keys/transit/decrypt/" + name)
                || !ciphertext.endsWith(":" + name)
                || !plaintexts.containsKey(ciphertext)) {
            return new Response(400, "{\"errors\":[\"invalid ciphertext\"]}");
        }
        return new Response(
                200,
                "{\"data\":{\"ciphertext\":\"%s\",\"plaintext\":\"%s\"}}"
                        .formatted(ciphertext, plaintexts.get(ciphertext)));
    }

    @Override
    public void close() {
        mayRespond.complete(true);
        server.stop(0);
    }
}
