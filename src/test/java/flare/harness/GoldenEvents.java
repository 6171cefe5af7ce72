package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.sync.events.listen.FeedPage;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;

/**
 * A bucket with notification rules, replication rules and a backlog, for the tests of stored data. The subscriptions are
 * paused, so the backlog never changes and the targets are never contacted.
 */
final class GoldenEvents {
    static final String BUCKET = "logged";

    private static final String PATH = "/" + BUCKET;
    private static final String FEED = "<ChangeFeedConfiguration><Retention>1h</Retention></ChangeFeedConfiguration>";
    private static final String REPLICA_ID = "00000000-0011-0000-8d3f-0a1b2c3d4e5f";

    private final GoldenServer server;
    private final URI objects;
    private final URI admin;

    GoldenEvents(URI objects, URI admin) {
        this.server = new GoldenServer(objects);
        this.objects = objects;
        this.admin = admin;
    }

    void write() throws Exception {
        server.put(PATH, "");
        server.put(PATH + "?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        server.put(PATH + "?flare-feed", FEED);
        server.order(admin, "/admin/targets/hook", """
                {"kind": "webhook", "buckets": ["logged"], "options": {"url": "%s", "auth-token": "nobodys-token"}}
                """.formatted(objects));
        server.order(admin, "/admin/targets/site", """
                {"kind": "flare", "pairs": ["logged:remote"],
                 "options": {"url": "%s", "access-key": "NOBODY", "secret-key": "nobodys-secret"}}
                """.formatted(objects));
        server.put(PATH + "?notification", """
                <NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::hook:webhook</Queue>
                <Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>""");
        server.put(PATH + "?replication", """
                <ReplicationConfiguration><Role>arn:aws:iam:::role/site</Role><Rule><Status>Enabled</Status><Prefix/>
                <Destination><Bucket>arn:aws:s3:::remote</Bucket></Destination></Rule></ReplicationConfiguration>""");
        Admin.post(admin, "/admin/events/pause?bucket=logged&target=hook");
        Admin.post(admin, "/admin/replication/pause?bucket=logged");
        server.put(PATH + "/key", "local");
        server.put(
                PATH + "/key?tagging", "<Tagging><TagSet><Tag><Key>a</Key><Value>1</Value></Tag></TagSet></Tagging>");
        send(
                "PUT",
                PATH + "/key",
                "late replica",
                Map.of("x-amz-flare-replica", "provenance=replicated&time=1500000000123&id=" + REPLICA_ID));
        assertIntact();
    }

    void assertIntact() throws Exception {
        assertThat(get(PATH + "?notification").body()).contains("arn:minio:sqs::hook:webhook");
        assertThat(get(PATH + "?replication").body()).contains("arn:aws:s3:::remote");
        assertThat(getAdmin("/admin/targets").findValuesAsText("kind")).containsExactly("webhook", "flare");
        assertThat(getAdmin("/admin/events").findValuesAsText("backlog")).containsExactly("3");
        assertThat(readFeed().changes())
                .map(change -> change.type() + " " + change.source() + " " + change.user())
                .containsExactly("put client root", "put-tagging client root", "put replication root");
        assertVersion(PATH + "/key", "local", "PENDING");
        assertVersion(PATH + "/key?versionId=" + REPLICA_ID, "late replica", "REPLICA");
        assertThat(Admin.post(admin, "/admin/fsck").path("problems").asInt(-1)).isZero();
    }

    FeedPage readFeed() throws Exception {
        return new ObjectMapper().readValue(get(PATH + "?changes").body(), FeedPage.class);
    }

    void assertExpired(String cursor) throws Exception {
        assertThat(get(PATH + "?changes&after=" + cursor).statusCode()).isEqualTo(410);
    }

    private void assertVersion(String target, String content, String replicationStatus) throws Exception {
        HttpResponse<String> response = get(target);
        assertThat(response.body()).isEqualTo(content);
        assertThat(response.headers().firstValue("x-amz-replication-status")).contains(replicationStatus);
    }

    private JsonNode getAdmin(String path) throws IOException {
        return Admin.send(HttpRequest.newBuilder(admin.resolve(path)));
    }

    private HttpResponse<String> get(String target) throws Exception {
        return send("GET", target, "", Map.of());
    }

    private HttpResponse<String> send(String method, String target, String body, Map<String, String> headers)
            throws Exception {
        return server.answer(Optional.of(GoldenServer.ROOT), method, target, body, headers);
    }
}
