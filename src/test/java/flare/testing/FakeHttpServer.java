package flare.testing;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flare.model.PercentCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** A server on the loopback address that answers with a function. It also accepts requests in the form for a proxy. */
public final class FakeHttpServer implements AutoCloseable {

    private static final String BINARY_TYPE = "application/octet-stream; charset=ISO-8859-1";

    public record Request(String method, URI uri, Headers headers) {

        /** Returns an empty string for an absent header. */
        public String header(String name) {
            return Objects.requireNonNullElse(headers.getFirst(name), "");
        }

        public Map<String, String> parameters() {
            Map<String, String> parameters = new HashMap<>();
            if (uri.getRawQuery() != null) {
                for (String pair : uri.getRawQuery().split("&", -1)) {
                    String[] parts = pair.split("=", 2);
                    parameters.put(parts[0], parts.length == 1 ? "" : PercentCode.decodeQuery(parts[1]));
                }
            }
            return parameters;
        }
    }

    public record Response(int status, String body, Map<String, String> headers) {

        public static Response ok(String body) {
            return new Response(200, body, Map.of());
        }

        public static Response ok(byte[] body) {
            return ok(new String(body, StandardCharsets.ISO_8859_1)).with("content-type", BINARY_TYPE);
        }

        public static Response error(int status, String code) {
            return new Response(status, "<Error><Code>" + code + "</Code></Error>", Map.of());
        }

        public Response with(String name, String value) {
            Map<String, String> all = new HashMap<>(headers);
            all.put(name, value);
            return new Response(status, body, all);
        }
    }

    public final List<Request> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    public FakeHttpServer(Function<Request, Response> handler) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                Request request = new Request(
                        exchange.getRequestMethod(), exchange.getRequestURI(), exchange.getRequestHeaders());
                requests.add(request);
                send(exchange, handler.apply(request));
            }
        });
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        byte[] body = response.body()
                .getBytes(
                        response.headers().containsValue(BINARY_TYPE)
                                ? StandardCharsets.ISO_8859_1
                                : StandardCharsets.UTF_8);
        response.headers().forEach(exchange.getResponseHeaders()::set);
        exchange.getResponseHeaders().set("content-length", Integer.toString(body.length));
        // A reused connection would wait for a delayed acknowledgment in each response.
        exchange.getResponseHeaders().set("connection", "close");
        boolean hasBody = body.length > 0 && !exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(response.status(), hasBody ? body.length : -1);
        if (hasBody) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
