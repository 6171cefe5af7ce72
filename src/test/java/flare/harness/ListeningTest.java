package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.sync.events.listen.FeedPage;
import flare.util.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests event listeners and the change feed through the ports and the command line of a real server. */
@Tag("slow")
@Timeout(120)
class ListeningTest {

    private static final String SECRET = "a-secret-for-listeners";
    private static final String CUSTOMER_KEY = String.join(
            "&x-amz-server-side-encryption-customer-",
            "",
            "algorithm=AES256",
            "key=" + "A".repeat(43) + "%3D",
            "key-md5=cLyPS3KoaSFGi%2FjoRB3OUQ%3D%3D");
    private static final String[] VIA_HTTPS = {"X-Forwarded-For", "127.0.0.1", "X-Forwarded-Proto", "https"};
    private static final String POLICY = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": [%s]},
             "Action": "s3:ListenBucketNotification", "Resource": "arn:aws:s3:::photos",
             "Condition": {"StringLike": {"s3:prefix": "in/*"}}}]}""";

    @TempDir
    Path directory;

    private EmbeddedServer server;

    @BeforeEach
    void start() throws IOException {
        startServer("data", "");
    }

    private void startServer(String name, String settings) throws IOException {
        server = new EmbeddedServer(directory.resolve(name), """
                flare.s3 { root-access-key = root, root-secret-key = %s }
                flare.http.trusted-proxies = ["127.0.0.1"]
                %s
                """.formatted(SECRET, settings));
        send("root", "PUT /photos", "", 200);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void streamsMatchingEventsUntilTheBucketIsDeletedOrTheServerStops() throws Exception {
        send("root", "PUT /other", "", 200);
        send("root", "PUT /photos/in/before.jpg", "", 200);
        try (EventStream photos = listen("root", "photos", "&prefix=in%2F&suffix=.jpg");
                EventStream other = listen("root", "other", "")) {
            send("root", "DELETE /photos/in/before.jpg", "", 204);
            for (String key : List.of("out/a.jpg", "in/a.png", "in/a%20%0A%2B.jpg")) {
                send("root", "PUT /photos/" + key, "x", 200);
            }
            assertThat(photos.nextKey()).hasValue("in/a \n+.jpg");
            assertThat(server.admin("/metrics").body()).contains("flare_event_listeners 2");
            for (String query : List.of("events=", "events=put", "events=s3%3AObjectCreated%3APut&ping=0")) {
                send("root", "GET /photos?" + query, "", 400);
            }
            send("root", "GET /missing?" + EventStream.QUERY, "", 404);
            send("root", "GET /photos/in/a.png?changes=1", "", 200);
            send("root", "GET /photos?limit=1", "", 200);

            send("root", "DELETE /other", "", 204);
            assertThat(other.nextKey()).isEmpty();
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(server::close);
            assertThat(photos.nextKey()).isEmpty();
            stopped.join();
        }
    }

    @Test
    @Tag("full")
    void aShutdownDoesNotWaitForAListenerThatHasStoppedReading() throws Exception {
        server.close();
        startServer("long-timeouts", "flare.shutdown-limit = 1h, flare.http.idle-timeout = 1h");
        URI endpoint = server.flare.objects();
        String request = "GET %s HTTP/1.1\r\nHost: %s\r\n\r\n"
                .formatted(
                        presign("root", "GET /photos?" + EventStream.QUERY, Duration.ofHours(1)),
                        endpoint.getAuthority());
        try (Socket stalled = new Socket()) {
            stalled.setReceiveBufferSize(4096);
            stalled.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
            stalled.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertThat(stalled.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            for (int i = 0; i < 50; i++) {
                send("root", "PUT /photos/" + "k".repeat(1000), "", 200);
            }
            assertThat(CompletableFuture.runAsync(server::close)).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void anOperatorConfiguresAndReadsTheFeed() throws Exception {
        assertThat(run(1, "changes", "photos")).contains("flare bucket set photos changes 24h");
        for (String invalid : List.of("on", "24", "0h", "366d", "1M")) {
            assertThat(run(2, "bucket", "set", "photos", "changes", invalid)).contains("such as 24h");
        }
        assertThat(run(0, "bucket", "set", "photos", "changes", "1 week")).containsPattern("changes +7d");
        Path file = Files.writeString(directory.resolve("state.conf"), "buckets.photos.changes = 1d");
        assertThat(run(0, "apply", file.toString())).contains("keeps its change feed retention 7d");
        run(0, "bucket", "set", "photos", "changes", "2h", "--weaken");
        assertThat(run(0, "apply", file.toString())).contains("set changes to 24h (was 2h)");
        assertThat(run(0, "apply", file.toString())).doesNotContain("set changes");

        String cursor = readFeed("&after=now&wait=1").cursor();
        send("root", "PUT /photos/a%26%2B%0Ab", "12345", 200);
        send("root", "DELETE /photos/a%26%2B%0Ab", "", 204);
        FeedPage page = readFeed("&limit=1&after=" + cursor);
        assertThat(page.changes().get(0))
                .extracting("type", "source", "key", "size")
                .containsExactly("put", "client", "a&+\nb", 5L);
        assertThat(run(0, "changes", "photos", "--prefix", "a&+", "--after", page.cursor()))
                .hasLineCount(2)
                .contains("delete", "a&+\\x0ab", "Continue with --after ");

        run(0, "bucket", "set", "photos", "changes", "none");
        send("root", "GET /photos?changes&after=" + cursor, "", 404);
        send("root", "DELETE /photos", "", 204);
        send("root", "PUT /photos", "", 200);
        run(0, "apply", file.toString());
        assertThat(send("root", "GET /photos?changes&after=" + cursor, "", 410)).contains("CursorExpired");
        assertThat(run(1, "changes", "photos", "--follow", "--after", cursor)).contains("The cursor has expired");
    }

    @Test
    @Tag("full")
    void aListenerNeedsItsPermissionAndCredentialsForAsLongAsItListens() throws Exception {
        server.close();
        startServer("short-timeouts", "flare.http { idle-timeout = 4s, stall-timeout = 3s, long-answer-after = 3s }");
        for (String user : List.of("anna", "disabled", "revoked")) {
            addUser(user);
        }
        send("root", "PUT /photos?policy", POLICY.formatted("\"*\""), 204);
        run(0, "bucket", "set", "photos", "changes", "1h");
        for (String query : List.of("changes", EventStream.QUERY)) {
            send("anna", "GET /photos?prefix=out&" + query, "", 403);
            assertThat(server.objects
                            .send("GET", "/photos?prefix=in/&" + query, new byte[0])
                            .statusCode())
                    .isEqualTo(403);
        }
        send("anna", "GET /photos?changes&prefix=in%2F", "", 200);
        assertThat(readFeed("&after=now&wait=30").changes())
                .as("a wait beyond the idle timeout")
                .isEmpty();
        send("anna", "PUT /own", "", 200);
        assertThat(send("anna", "DELETE /own?flare-feed", "", 403)).contains("flare:Administer");

        String shortLived = presign("root", "GET /photos?" + EventStream.QUERY, Duration.ofSeconds(8));
        try (EventStream expired = new EventStream(server.flare.objects().resolve(shortLived));
                EventStream anna = listen("anna", "photos", "&prefix=in%2F");
                EventStream disabled = listen("disabled", "photos", "&prefix=in%2F");
                EventStream revoked = listen("revoked", "photos", "&prefix=in%2F")) {
            String remaining = "\"arn:aws:iam:::user/anna\", \"arn:aws:iam:::user/disabled\"";
            send("root", "PUT /photos?policy", POLICY.formatted(remaining), 204);
            run(0, "user", "disable", "disabled");

            assertThat(expired.nextKey()).isEmpty();
            assertThat(disabled.nextKey()).isEmpty();
            assertThat(revoked.nextKey()).isEmpty();
            send("root", "PUT /photos/in/late", "", 200);
            assertThat(anna.nextKey()).as("an event after the idle timeout").hasValue("in/late");
        }
        await().until(() -> server.admin("/metrics").body().contains("flare_event_listeners 0"));
    }

    @Test
    void revealsOnlyTheKeysAndMetadataThatThePolicyOtherwiseShows() throws Exception {
        addUser("anna");
        send("root", "PUT /photos?policy", """
                {"Version": "2012-10-17", "Statement": [
                 {"Effect": "Allow", "Principal": "*", "Action": "s3:*",
                  "Resource": ["arn:aws:s3:::photos", "arn:aws:s3:::photos/*"]},
                 {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/in/closed"},
                 {"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::photos",
                  "Condition": {"StringLike": {"s3:prefix": ["", "h*"]}}}]}""", 204);
        run(0, "bucket", "set", "photos", "changes", "1h");
        for (String query : List.of("list-type=2", "changes", EventStream.QUERY)) {
            send("anna", "GET /photos?" + query, "", 403);
            send("anna", "GET /photos?prefix=hidden&" + query, "", 403);
        }
        send("anna", "GET /photos?prefix=%2Ahidden&" + EventStream.QUERY, "", 403);

        try (EventStream events = listen("anna", "photos", "&prefix=in%2F")) {
            send("root", "PUT /photos/in/open?x-amz-meta-note=visible", "", 200);
            send("root", "PUT /photos/in/closed?x-amz-meta-note=private", "", 200);
            String streamed = List.of(events.nextObject(), events.nextObject()).toString();
            for (String text : List.of(streamed, send("anna", "GET /photos?changes&prefix=in%2F", "", 200))) {
                assertThat(text).contains("visible", "in/closed").doesNotContain("private");
            }
        }
    }

    @Test
    void revealsOnlyTheDetailsThatHeadObjectShows() throws Exception {
        addUser("anna");
        run(0, "bucket", "set", "photos", "changes", "1h");
        send("root", "PUT /photos/a?x-amz-meta-note=outdated", "", 200);
        run(0, "bucket", "set", "photos", "versioning", "on");
        run(0, "bucket", "set", "photos", "object-lock", "governance:1d");
        allowAllExcept("\"Action\": [\"s3:GetObjectVersion\", \"s3:GetObjectRetention\"]");

        try (EventStream anna = listen("anna", "photos", "");
                EventStream root = listen("root", "photos", "")) {
            send("root", "PUT /photos/a?x-amz-meta-note=current", "", 200);
            assertThat(root.nextObject()).asString().contains("current", "GOVERNANCE");
            assertThat(anna.nextObject()).asString().contains("current").doesNotContain("GOVERNANCE");
            send("root", "PUT /photos/a?legal-hold&versionId=null", "<LegalHold><Status>ON</Status></LegalHold>", 200);
            assertThat(root.nextObject()).asString().contains("outdated", "legal-hold");
            assertThat(anna.nextObject()).get().asString().doesNotContain("outdated", "legal-hold");
            send("root", "PUT /photos/encrypted?x-amz-meta-note=private" + CUSTOMER_KEY, "", 200, VIA_HTTPS);
            assertThat(root.nextObject()).asString().contains("encrypted").doesNotContain("private");
        }
        assertThat(send("root", "GET /photos?changes", "", 200))
                .contains("outdated")
                .doesNotContain("private");
        assertThat(send("anna", "GET /photos?changes", "", 200)).doesNotContain("outdated");
        allowAllExcept(
                "\"Action\": \"s3:GetObjectVersion\", \"Condition\": {\"StringEquals\": {\"s3:VersionId\": \"null\"}}");
        assertThat(send("anna", "GET /photos?changes", "", 200))
                .contains("current")
                .doesNotContain("outdated");
    }

    @Test
    @Tag("full")
    void aListenerStopsSeeingMetadataWhenItsPermissionToReadIsRevoked() throws Exception {
        addUser("anna");
        allowAllExcept("\"Action\": \"s3:PutObject\"");
        try (EventStream events = listen("anna", "photos", "")) {
            allowAllExcept("\"Action\": \"s3:GetObject\"");
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                send("root", "PUT /photos/a?x-amz-meta-note=private", "", 200);
                assertThat(events.nextObject()).get().asString().doesNotContain("private");
            });
        }
    }

    /** @param denied the action and conditions of a Deny for the user anna */
    private void allowAllExcept(String denied) throws IOException {
        send("root", "PUT /photos?policy", """
                {"Version": "2012-10-17", "Statement": [
                 {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": ["%1$s", "%1$s/*"]},
                 {"Effect": "Deny", "Principal": {"AWS": "arn:aws:iam:::user/anna"}, "Resource": "%1$s/*", %2$s}]}
                """.formatted("arn:aws:s3:::photos", denied), 204);
    }

    private void addUser(String user) throws IOException {
        ObjectClient admin = new ObjectClient(server.flare::admin);
        String key = "{\"accessKey\": \"%s\", \"secretKey\": \"%s\"}".formatted(user, SECRET);
        run(0, "user", "add", user, "--policy", "owner");
        admin.send(
                "POST",
                "/admin/users/" + user + "/keys",
                key.getBytes(StandardCharsets.UTF_8),
                "Content-Type",
                "application/json");
    }

    private FeedPage readFeed(String query) throws IOException {
        return Json.mapper().readValue(send("root", "GET /photos?changes" + query, "", 200), FeedPage.class);
    }

    private EventStream listen(String user, String bucket, String filter) throws Exception {
        return new EventStream(server.flare
                .objects()
                .resolve(presign(user, "GET /" + bucket + "?" + EventStream.QUERY + filter, Duration.ofHours(1))));
    }

    private String send(String user, String request, String body, int status, String... headers) throws IOException {
        HttpResponse<String> response = server.objects.send(
                request.split(" ", 2)[0],
                presign(user, request, Duration.ofHours(1)),
                body.getBytes(StandardCharsets.UTF_8),
                headers);
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isEqualTo(status);
        return response.body();
    }

    private String presign(String user, String request, Duration validity) {
        String[] parts = request.split("[ ?]", 3);
        WireRequest unsigned = new WireRequest(
                parts[0],
                parts[1],
                parts.length > 2 ? parts[2] : "",
                Map.of("host", List.of(server.flare.objects().getAuthority())));
        Signer signer = new Signer(new AccessKeyId(user), SecretKey.of(SECRET), "us-east-1");
        return parts[1] + "?"
                + signer.presign(unsigned, Instant.now(), validity).rawQuery();
    }

    private String run(int status, String... arguments) {
        EmbeddedServer.Result result = server.command(arguments);
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }
}
