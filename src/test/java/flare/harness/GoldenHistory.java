package flare.harness;

import static flare.harness.GoldenServer.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A bucket with history, its fork, and a deleted bucket with history (feature level 12), for the tests of stored data. */
record GoldenHistory(GoldenServer server, URI admin) {
    static final List<String> BUCKETS = List.of("history", "history-fork");

    private static final String DELETED_BUCKET = "history-deleted";
    private static final String KEEP = "36500d";
    private static final Duration LIMIT = Duration.ofMinutes(1);
    /** The fork and the history share this object's chunk. */
    private static final String FORKED = GoldenServer.text("forked", 9_000);
    /** Only the history refers to this object's chunk. */
    private static final String DELETED = GoldenServer.text("deleted", 10_000);

    void write() throws Exception {
        for (String bucket : List.of("history", DELETED_BUCKET)) {
            server.put("/" + bucket, "");
            Admin.post(admin, "/admin/history/enable?bucket=" + bucket + "&keep=" + KEEP);
        }
        server.put("/history/overwritten", FORKED);
        server.put("/history/before", "renamed");
        Admin.post(admin, "/admin/history/fork?bucket=history&to=history-fork");
        awaitContent("/history-fork/overwritten", FORKED);
        server.put("/history-fork/own", "only in the fork");
        server.put("/history/overwritten", "newer");
        server.answer(
                Optional.of(ROOT), "PUT", "/history/after?renameObject", "", Map.of("x-amz-rename-source", "before"));
        for (String bucket : List.of("history", DELETED_BUCKET)) {
            server.put("/" + bucket + "/deleted", DELETED);
            server.send(ROOT, "DELETE", "/" + bucket + "/deleted", "");
        }
        server.send(ROOT, "DELETE", "/" + DELETED_BUCKET, "");
    }

    void assertIntact() throws Exception {
        assertThat(GoldenServer.all("Key", server.read("/history?list-type=2")))
                .containsExactly("after", "overwritten");
        assertThat(server.read("/history/after")).isEqualTo("renamed");
        assertThat(server.read("/history/overwritten")).isEqualTo("newer");
        assertThat(GoldenServer.all("Key", server.read("/history-fork?list-type=2")))
                .containsExactly("before", "overwritten", "own");
        assertThat(server.read("/history-fork/before")).isEqualTo("renamed");
        assertThat(server.read("/history-fork/overwritten")).isEqualTo(FORKED);
        assertThat(server.read("/history-fork/own")).isEqualTo("only in the fork");
        assertThat(Admin.send(HttpRequest.newBuilder(admin.resolve("/admin/history")))
                        .findValuesAsText("bucket"))
                .containsExactlyInAnyOrder("history", DELETED_BUCKET);
    }

    /** Restores the kept objects, so it must run after {@link #assertIntact}. */
    void assertRestores() throws Exception {
        undoLastChange("history", "overwritten", FORKED);
        undoLastChange("history", "deleted", DELETED);
        undoLastChange(DELETED_BUCKET, "deleted", DELETED);
    }

    private void undoLastChange(String bucket, String key, String content) throws IOException {
        String query = "?bucket=" + bucket + "&key=" + key;
        String point = Admin.send(
                        HttpRequest.newBuilder(admin.resolve("/admin/history/changes" + query + "&group=none")))
                .findPath("pointBefore")
                .asText();
        // A bucket runs one job at a time, and the last one may still be finishing.
        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Admin.post(admin, "/admin/history/restore" + query + "&point=" + point) != null);
        awaitContent("/" + bucket + "/" + key, content);
    }

    private void awaitContent(String target, String content) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(server.read(target)).isEqualTo(content));
    }
}
