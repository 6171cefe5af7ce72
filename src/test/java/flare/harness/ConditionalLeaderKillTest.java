package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that exactly one of 64 conditional writers creates a key while the leader is killed.
 *
 * <p>A writer that got no response or a 5xx may have won. A round therefore has at most one 200, and afterwards every
 * node serves the bytes of that writer or, without a 200, of a writer whose outcome is unknown. A writer that got 409
 * or 412 is never the winner, even if its API node retried a command whose first attempt may have succeeded. Versioning
 * is enabled, so a command that took effect twice would show up as a second version.
 */
class ConditionalLeaderKillTest {

    private static final int WRITERS = 64;
    private static final int[] SIZES = {200, 10_000};
    /** The periods over which the writers start, from all at once to a stream that the kill interrupts. */
    private static final int[] SPREADS_MILLIS = {0, 50, 400};

    private static final int MAX_LATER_MILLIS = 300;

    private static final Duration READ_LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();
    private final Map<Integer, Integer> statuses = new TreeMap<>();
    private int winsAnswered;
    private int winsUnheard;
    private int unheard;

    /** A writer's body and response status. The status is 0 if there was no response. */
    private record Response(String body, int status) {
        boolean mayHaveWon() {
            return status == 0 || status >= 500;
        }
    }

    @Test
    @Tag("full")
    void exactlyOneOfManyWritersWinsEachTimeTheLeaderIsKilled() throws Exception {
        race(Integer.getInteger("storm.race-kills", 50));
    }

    private void race(int rounds) throws Exception {
        long seed = Seed.VALUE;
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, String> stored = new TreeMap<>();
        try (Topology topology = new Topology(directory, 3, 3, 3)) {
            topology.start();
            version(topology);
            for (int round = 0; round < rounds; round++) {
                String key = String.format("race-%03d", round);
                stored.put(key, round(topology, key, random));
            }
            for (ServerProcess api : topology.apis()) {
                for (Map.Entry<String, String> kept : stored.entrySet()) {
                    assertThat(read(api, kept.getKey())).as(kept.getKey()).hasValue(kept.getValue());
                }
            }
        } finally {
            Results.of("D2 races while the leader is killed")
                    .with("seed", seed)
                    .with("rounds", stored.size())
                    .with("writers", WRITERS)
                    .with("won and were told so", winsAnswered)
                    .with("won unheard", winsUnheard)
                    .with("answers", statuses)
                    .with("heard none", unheard)
                    .record();
        }
    }

    /** Runs one round and returns the final content of the key. */
    private String round(Topology topology, String key, SplittableRandom random) throws Exception {
        int spreadMillis = SPREADS_MILLIS[random.nextInt(SPREADS_MILLIS.length)];
        int killAfterMillis = random.nextInt(spreadMillis + MAX_LATER_MILLIS);
        ServerProcess leader = topology.awaitLeader();
        List<CompletableFuture<Response>> writers = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            ServerProcess target = topology.api(writer % 3 + 1);
            String body = body(key + " writer " + writer, SIZES[random.nextInt(SIZES.length)]);
            int delayMillis = spreadMillis == 0 ? 0 : random.nextInt(spreadMillis);
            writers.add(new CompletableFuture<Void>()
                    .completeOnTimeout(null, delayMillis, TimeUnit.MILLISECONDS)
                    .thenCompose(begin -> put(target, key, body)));
        }
        Sleep.millis(killAfterMillis);
        leader.kill();
        leader.start();
        List<Response> answers = writers.stream().map(CompletableFuture::join).toList();
        topology.awaitReady();
        return judge(topology, key, answers);
    }

    private String judge(Topology topology, String key, List<Response> answers) throws Exception {
        for (Response response : answers) {
            assertThat(response.status).as("%s", response).isIn(0, 200, 409, 412, 503);
            if (response.status == 0) {
                unheard++;
            } else {
                statuses.merge(response.status, 1, Integer::sum);
            }
        }
        List<Response> reported =
                answers.stream().filter(response -> response.status == 200).toList();
        assertThat(reported).as("winners of %s", key).hasSizeLessThanOrEqualTo(1);
        Optional<String> first = read(topology.api(1), key);
        assertThat(first).as("%s has a winner: %s", key, statuses(answers)).isPresent();
        for (ServerProcess api : topology.apis()) {
            assertThat(read(api, key)).as("%s on %s", key, api.name()).isEqualTo(first);
            assertThat(versions(api, key)).as("versions of %s", key).isEqualTo(1);
        }
        Response winner = answers.stream()
                .filter(response -> response.body.equals(first.get()))
                .findFirst()
                .orElseThrow(() -> new AssertionError(key + " holds what nobody wrote: " + first.get()));
        if (reported.isEmpty()) {
            assertThat(winner.mayHaveWon())
                    .as("%s was rejected but won", winner)
                    .isTrue();
            winsUnheard++;
        } else {
            assertThat(winner).as("acknowledged winner of %s", key).isEqualTo(reported.get(0));
            winsAnswered++;
        }
        return first.get();
    }

    private static String statuses(List<Response> answers) {
        return answers.stream().map(Response::status).toList().toString();
    }

    private static String body(String name, int length) {
        return (name + " ").repeat(length / name.length() + 1).substring(0, length);
    }

    private void version(Topology topology) {
        await().atMost(READ_LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(topology.api(1), "/races", "PUT", "").statusCode() == 200);
        String enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        await().atMost(READ_LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(topology.api(1), "/races?versioning", "PUT", enabled)
                                .statusCode()
                        == 200);
    }

    private CompletableFuture<Response> put(ServerProcess api, String key, String body) {
        HttpRequest request = HttpRequest.newBuilder(api.object("/races/" + key))
                .header("If-None-Match", "*")
                .timeout(Duration.ofSeconds(60))
                .PUT(BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, BodyHandlers.ofString())
                .handle((response, failure) -> new Response(body, failure == null ? response.statusCode() : 0));
    }

    /** Returns the key's content, or empty if the key does not exist. Retries while the Raft group has no leader. */
    private Optional<String> read(ServerProcess api, String key) {
        HttpResponse<String> response = answered(api, "/races/" + key);
        return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
    }

    private int versions(ServerProcess api, String key) {
        String listing = answered(api, "/races?versions&prefix=" + key).body();
        return listing.split("<VersionId>", -1).length - 1;
    }

    private HttpResponse<String> answered(ServerProcess api, String target) {
        return await().atMost(READ_LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> send(api, target, "GET", ""),
                        response -> response.statusCode() == 200 || response.statusCode() == 404);
    }

    private HttpResponse<String> send(ServerProcess api, String target, String method, String body)
            throws IOException, InterruptedException {
        URI url = api.object(target);
        return http.send(
                HttpRequest.newBuilder(url)
                        .timeout(Duration.ofSeconds(10))
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }
}
