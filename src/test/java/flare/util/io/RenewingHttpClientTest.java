package flare.util.io;

import static org.assertj.core.api.Assertions.assertThat;

import flare.sync.events.send.RecordingWebhook;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RenewingHttpClientTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<HttpClient> created = new ArrayList<>();
    private final RenewingHttpClient client = new RenewingHttpClient(this::create);
    private volatile boolean outOfThreads;

    @AfterEach
    void stopClients() {
        created.forEach(HttpClient::shutdownNow);
    }

    @Test
    void replacesOnlyAClientThatHasFailed() throws Exception {
        try (RecordingWebhook server = new RecordingWebhook()) {
            assertSucceeds(server);
            outOfThreads = true;
            assertThat(client.sendForStatus(requestTo(server))).failsWithin(TIMEOUT);
            assertThat(created.getFirst().awaitTermination(TIMEOUT)).isTrue();
            outOfThreads = false;

            assertSucceeds(server);
            assertSucceeds(server);
            assertThat(created).hasSize(2);
        }
    }

    @Test
    void staysClosed() throws Exception {
        try (RecordingWebhook server = new RecordingWebhook()) {
            assertSucceeds(server);
            client.close();
            assertThat(created.getFirst().awaitTermination(TIMEOUT)).isTrue();

            assertThat(client.sendForStatus(requestTo(server))).failsWithin(TIMEOUT);
            assertThat(created).hasSize(1);
        }
    }

    @Test
    void createsNoClientWithoutARequest() {
        client.close();
        assertThat(created).isEmpty();
    }

    private void assertSucceeds(RecordingWebhook server) {
        assertThat(client.sendForStatus(requestTo(server)))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(200);
    }

    private static HttpRequest requestTo(RecordingWebhook server) {
        return HttpRequest.newBuilder(URI.create("http://" + server.authority()))
                .build();
    }

    private HttpClient create() {
        created.add(HttpClient.newBuilder().executor(this::startThread).build());
        return created.getLast();
    }

    private void startThread(Runnable task) {
        if (outOfThreads && Thread.currentThread().getName().endsWith("SelectorManager")) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        Thread.ofPlatform().daemon().start(task);
    }
}
