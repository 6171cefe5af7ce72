package flare.harness;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.http.token.TokenLocation;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Client for the admin API of a process under test. */
final class Admin {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    private Admin() {}

    static boolean leads(ServerProcess api) {
        try {
            return status(api).path("raft").path("leading").asBoolean();
        } catch (IOException e) {
            return false;
        }
    }

    static JsonNode status(ServerProcess api) throws IOException {
        return send(api.adminRequest("/admin/status").timeout(Duration.ofSeconds(5)));
    }

    static JsonNode status(URI admin) throws IOException {
        return send(HttpRequest.newBuilder(admin.resolve("/admin/status")).timeout(Duration.ofMinutes(1)));
    }

    static int featureLevel(URI admin) throws IOException {
        return send(HttpRequest.newBuilder(admin.resolve("/admin/settings")))
                .path("featureLevel")
                .asInt();
    }

    /** Returns the worker's backlog, or -1 if the process reports no such worker. */
    static long left(ServerProcess api, String worker) throws IOException {
        for (JsonNode one : status(api).path("workers")) {
            if (one.path("name").asText().equals(worker)) {
                return one.path("left").asLong();
            }
        }
        return -1;
    }

    /** Returns the data node's entry in the status. */
    static JsonNode nodeOf(ServerProcess api, ServerProcess process) throws IOException {
        for (JsonNode node : status(api).path("nodes")) {
            if (node.path("url").asText().endsWith(":" + process.ports().data())) {
                return node;
            }
        }
        throw new IOException("no node at port " + process.ports().data());
    }

    static boolean storesParity(ServerProcess api) throws IOException {
        return status(api).path("stripes").path("parityBytes").asLong() > 0;
    }

    static void awaitUsableNodes(ServerProcess api, int count) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> usableNodes(api) == count);
    }

    private static long usableNodes(ServerProcess api) throws IOException {
        List<JsonNode> flags = status(api).path("nodes").findValues("usable");
        return flags.stream().filter(JsonNode::asBoolean).count();
    }

    /** Runs reclaim and waits for it to finish. */
    static JsonNode reclaim(ServerProcess api) throws IOException {
        return post(api, "/admin/reclaim");
    }

    static JsonNode reclaim(URI admin) throws IOException {
        return post(admin, "/admin/reclaim");
    }

    /**
     * Returns the sum of a metric's series that have a label such as {@code outcome="asked"}, or 0 if there are none.
     */
    static double metric(ServerProcess api, String name, String tag) throws IOException {
        return text(api.adminRequest("/metrics").timeout(Duration.ofSeconds(5)))
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains(tag))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    static JsonNode get(ServerProcess api, String path) throws IOException {
        return send(api.adminRequest(path).timeout(Duration.ofSeconds(30)));
    }

    static JsonNode post(ServerProcess api, String path) throws IOException {
        return send(asPost(api.adminRequest(path)));
    }

    static JsonNode post(URI admin, String path) throws IOException {
        return send(asPost(HttpRequest.newBuilder(admin.resolve(path))));
    }

    private static HttpRequest.Builder asPost(HttpRequest.Builder request) {
        return request.timeout(Duration.ofMinutes(2)).POST(BodyPublishers.noBody());
    }

    /** Compares the chunk records with the disks in both directions and returns the report. */
    static JsonNode compareDisks(URI admin) throws IOException {
        return compareDisks(HttpRequest.newBuilder(admin.resolve("/admin/fsck/disks")));
    }

    static JsonNode compareDisks(ServerProcess api) throws IOException {
        return compareDisks(api.adminRequest("/admin/fsck/disks"));
    }

    private static JsonNode compareDisks(HttpRequest.Builder request) throws IOException {
        List<String> lines = text(asPost(request)).lines().toList();
        JsonNode last = JSON.readTree(lines.getLast());
        if (!last.path("finished").asBoolean()) {
            throw new IOException("the comparison did not end: " + last);
        }
        return last;
    }

    static JsonNode send(HttpRequest.Builder request) throws IOException {
        return JSON.readTree(text(request));
    }

    private static String text(HttpRequest.Builder request) throws IOException {
        try {
            HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
            Optional<TokenLocation> token =
                    response.headers().firstValue(TokenLocation.HEADER).flatMap(TokenLocation::parse);
            if (token.isPresent()) {
                request.setHeader(
                        "Authorization",
                        "Bearer " + Files.readString(token.get().file()).strip());
                response = HTTP.send(request.build(), BodyHandlers.ofString());
            }
            // A slow operation gets status 200 before its result is known, so the body may still hold an error.
            if (response.statusCode() != 200 || response.body().stripLeading().startsWith("{\"error\":\"")) {
                throw new IOException("status " + response.statusCode() + ": " + response.body());
            }
            return response.body();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
