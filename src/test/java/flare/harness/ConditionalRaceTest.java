package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.config.Settings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the Raft log picks exactly one winner among concurrent conditional writes to one server. */
@Timeout(120)
@Tag("slow")
class ConditionalRaceTest {

    private static final int CLIENTS = 16;
    private static final int ROUNDS = 8;
    private static final int RAISED_BY_EACH = 5;

    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void exactlyOneWriterWinsForInlineAndChunkedObjects() throws Exception {
        try (Flare flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                """.formatted(directory)))) {
            for (int round = 0; round < ROUNDS; round++) {
                URI key = flare.objects().resolve("/object/race-" + round);
                int bytes = round % 2 == 0 ? 100 : 10_000;
                String created = race(key, "If-None-Match", "*", bytes);
                race(key, "If-Match", created, bytes + 1);
            }
        }
    }

    @Test
    void concurrentCounterIncrementsAreAllCounted() throws Exception {
        try (Flare flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                """.formatted(directory)))) {
            URI key = flare.objects().resolve("/object/counter");
            http.send(
                    HttpRequest.newBuilder(key)
                            .PUT(BodyPublishers.ofString("0"))
                            .build(),
                    BodyHandlers.discarding());
            ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
            List<Future<?>> raised = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                raised.add(clients.submit(() -> {
                    for (int i = 0; i < RAISED_BY_EACH; i++) {
                        while (!raise(key)) {
                            // Another writer won the race.
                        }
                    }
                    return null;
                }));
            }
            for (Future<?> one : raised) {
                one.get();
            }
            clients.shutdown();
            assertThat(http.send(HttpRequest.newBuilder(key).build(), BodyHandlers.ofString())
                            .body())
                    .isEqualTo(Integer.toString(CLIENTS * RAISED_BY_EACH));
        }
    }

    private boolean raise(URI key) throws Exception {
        HttpResponse<String> now = http.send(HttpRequest.newBuilder(key).build(), BodyHandlers.ofString());
        HttpRequest put = HttpRequest.newBuilder(key)
                .header("If-Match", now.headers().firstValue("etag").orElseThrow())
                .PUT(BodyPublishers.ofString(Integer.toString(Integer.parseInt(now.body()) + 1)))
                .build();
        int status = http.send(put, BodyHandlers.discarding()).statusCode();
        assertThat(status).isIn(200, 412);
        return status == 200;
    }

    /** Runs the race and returns the winner's ETag. */
    private String race(URI key, String header, String condition, int length) throws Exception {
        List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            HttpRequest put = HttpRequest.newBuilder(key)
                    .header(header, condition)
                    .PUT(BodyPublishers.ofString(body(client, length)))
                    .build();
            answers.add(http.sendAsync(put, BodyHandlers.ofString()));
        }
        int winner = -1;
        for (int client = 0; client < CLIENTS; client++) {
            HttpResponse<String> response = answers.get(client).get();
            if (response.statusCode() == 200) {
                assertThat(winner).as("another client won already").isNegative();
                winner = client;
            } else {
                assertThat(response.statusCode()).isEqualTo(412);
                assertThat(response.body()).contains("<Code>PreconditionFailed</Code>");
            }
        }
        assertThat(winner).as("one must win").isNotNegative();
        HttpResponse<String> stored = http.send(HttpRequest.newBuilder(key).build(), BodyHandlers.ofString());
        assertThat(stored.body()).isEqualTo(body(winner, length));
        return stored.headers().firstValue("etag").orElseThrow();
    }

    private static String body(int client, int length) {
        return ("client " + client + " ").repeat(length).substring(0, length);
    }
}
