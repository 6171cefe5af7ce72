package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.auth.sigv4.Signer;
import flare.harness.SignedStore.Version;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One of each kind of thing that a backup must keep. The samples change between backups, but never during one. */
record BackupSamples(SignedStore store, ServerProcess server) {

    private static final List<String> BUCKETS = List.of("kinds", "locked", "history", "fork");
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String SECRET = "the-secret-of-the-reader";
    private static final Signer READER = GoldenServer.signer("READER", SECRET);
    private static final int CODED_BYTES = 400_000;
    private static final int PART_BYTES = 5 << 20;
    private static final String CHANGES = "/admin/history/changes?bucket=history&group=none";

    /** The samples at one time. */
    record State(int generation, Map<String, Version> versions, JsonNode history) {}

    void create() throws IOException {
        for (String bucket : List.of("kinds", "history")) {
            store.send("PUT", "/" + bucket, "");
        }
        store.send("PUT", "/locked", "", Map.of("x-amz-bucket-object-lock-enabled", "true"));
        store.send(
                "PUT",
                "/locked/retained",
                GoldenServer.text("retained", 10_000),
                Map.of(
                        "x-amz-object-lock-mode",
                        "COMPLIANCE",
                        "x-amz-object-lock-retain-until-date",
                        "2999-01-01T00:00:00Z"));
        Admin.post(server, "/admin/history/enable?bucket=history&keep=30d");
        store.send("PUT", "/history/key", historyText(0));
        store.send("PUT", "/history/shared", GoldenServer.text("shared", CODED_BYTES));
        RunningCommand.run(server, "bucket fork history fork");
        putJson("/admin/policies/read-kinds", """
                {"Version": "2012-10-17",
                 "Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::kinds/*"}]}""");
        putJson("/admin/users/reader", "{\"accessKey\": \"READER\", \"secretKey\": \"" + SECRET + "\"}");
        RunningCommand.run(server, "user attach reader read-kinds");
    }

    private void putJson(String path, String json) throws IOException {
        Admin.send(server.adminRequest(path)
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(json)));
    }

    /** Adds objects, and overwrites or deletes some of the previous generation. The first generation is 1. */
    State change(int generation) throws IOException {
        String prefix = "/kinds/" + generation + "/";
        put(prefix + "inline", 100, Map.of("x-amz-meta-color", "red", "x-amz-tagging", "a=b"));
        put(prefix + "small", 30_000, Map.of("content-type", "text/csv"));
        put(prefix + "coded", CODED_BYTES, Map.of());
        for (int bytes : List.of(100, 30_000, CODED_BYTES)) {
            put(prefix + "sse-s3-" + bytes, bytes, Map.of("x-amz-server-side-encryption", "AES256"));
            put(prefix + SignedStore.CUSTOMER_KEY + "-" + bytes, bytes, Map.of());
        }
        store.send("PUT", prefix + "copy", "", Map.of("x-amz-copy-source", prefix + "coded"));
        uploadParts("/kinds/multipart", generation, prefix + "coded");
        store.send("DELETE", "/kinds/" + (generation - 1) + "/coded", "");
        store.send("PUT", "/locked/versions", GoldenServer.text("version" + generation, 8_000));
        store.send("DELETE", "/locked/versions", "");
        store.send("PUT", "/history/key", historyText(generation));
        put("/fork/own-" + generation, 7_000, Map.of());
        return read(generation);
    }

    private void put(String target, int bytes, Map<String, String> headers) {
        store.send("PUT", target, GoldenServer.text(target, bytes), headers);
    }

    /** The last part is a copy, so the object shares a blob with others. */
    private void uploadParts(String target, int generation, String source) {
        String upload =
                target + "?uploadId=" + GoldenServer.first("UploadId", store.send("POST", target + "?uploads", ""));
        store.send("PUT", upload + "&partNumber=1", GoldenServer.text("part" + generation, PART_BYTES));
        store.send("PUT", upload + "&partNumber=2", "", Map.of("x-amz-copy-source", source));
        List<String> tags = GoldenServer.all("ETag", store.send("GET", upload, ""));
        store.send("POST", upload, """
                <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part>
                <Part><PartNumber>2</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>""".formatted(tags.get(0), tags.get(1)));
    }

    private static String historyText(int generation) {
        return GoldenServer.text("history" + generation, 9_000);
    }

    private State read(int generation) throws IOException {
        return new State(
                generation,
                store.readVersions(BUCKETS),
                Admin.get(server, CHANGES).required("changes"));
    }

    /** Asserts that the store has the state, and that the lock, the policy and the history work. It changes the store. */
    void assertRestored(State expected) throws IOException {
        State found = read(expected.generation);
        assertThat(found.versions).containsExactlyEntriesOf(expected.versions);
        assertThat(found.history).isNotEmpty().isEqualTo(expected.history);

        String retained = found.versions.keySet().stream()
                .filter(target -> target.startsWith("/locked/retained"))
                .findFirst()
                .orElseThrow();
        assertThat(status(GoldenServer.ROOT, "DELETE", retained)).isEqualTo(403);
        assertThat(status(READER, "GET", "/kinds/1/small")).isEqualTo(200);
        assertThat(status(READER, "GET", "/fork/shared")).isEqualTo(403);

        String point =
                Admin.get(server, CHANGES + "&key=key").findPath("pointBefore").asText();
        Admin.post(server, "/admin/history/restore?bucket=history&key=key&point=" + point);
        await("the earlier content from the history")
                .atMost(LIMIT)
                .until(() -> store.send("GET", "/history/key", "").equals(historyText(expected.generation - 1)));
    }

    private int status(Signer signer, String method, String target) {
        return store.request(signer, method, target, "", Map.of()).statusCode();
    }
}
