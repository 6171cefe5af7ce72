package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class SlowResponsesTest {

    private static final ActorSystem SYSTEM = ActorSystem.create("late-answers");
    private static final Duration INTERVAL = Duration.ofMillis(30);
    private static final String JSON = "{\"error\":\"no\"}";

    private final SlowResponses responses = new SlowResponses(INTERVAL, SYSTEM);
    private final CompletableFuture<HttpResponse> work = new CompletableFuture<>();

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private static HttpResponse conflict() {
        return HttpResponse.create()
                .withStatus(StatusCodes.CONFLICT)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, JSON));
    }

    @Test
    void returnsFastResponseUnchanged() throws Exception {
        HttpResponse conflict = conflict();
        work.complete(conflict);
        assertThat(await(responses.respond(work))).isSameAs(conflict);
    }

    @Test
    void keepsSlowResponseAliveUntilItCompletes() throws Exception {
        HttpResponse started = await(responses.respond(work));
        assertThat(started.status().intValue()).isEqualTo(200);
        CompletionStage<String> body = started.entity()
                .getDataBytes()
                .runFold(
                        "",
                        (text, bytes) -> {
                            if (text.length() >= 3) {
                                work.complete(conflict());
                            }
                            return text + bytes.utf8String();
                        },
                        SYSTEM);
        assertThat(await(body)).startsWith("\n\n\n").endsWith(JSON).isEqualToIgnoringWhitespace(JSON);
    }

    @Test
    void keepsConnectionAliveBetweenSlowLines() throws Exception {
        AtomicReference<String> received = new AtomicReference<>("");
        Iterator<Integer> slow = new Iterator<>() {
            private int last;

            @Override
            public boolean hasNext() {
                return last < 2;
            }

            @Override
            public Integer next() {
                Awaitility.await().until(() -> String.valueOf(received.get()).contains(last == 0 ? " " : "1\n "));
                return ++last;
            }
        };
        CompletionStage<String> body = JsonLines.of(slow, INTERVAL)
                .entity()
                .getDataBytes()
                .runFold("", (text, bytes) -> received.accumulateAndGet(bytes.utf8String(), String::concat), SYSTEM);
        assertThat(await(body)).matches(" +1\n +2\n");
    }
}
