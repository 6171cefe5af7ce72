package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.admin.console.Browser;
import flare.auth.sigv4.SignedForms;
import flare.auth.sigv4.Signer;
import flare.s3.StsClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a real server records who made each change, and that the commands undo the changes of one user. */
@Tag("slow")
class UndoUserTest {
    private static final String SECRET = "the-secret-of-everyone";
    private static final String KEYS = "flare.s3 { root-access-key = ROOTKEY, root-secret-key = " + SECRET + " }";
    private static final Signer ROOT = GoldenServer.signer("ROOTKEY", SECRET);
    private static final Signer APP = GoldenServer.signer("app-key", SECRET);
    private static final Signer SCRIPT = GoldenServer.signer("script-key", SECRET);

    private static Path directory;
    private static EmbeddedServer server;
    private static GoldenServer client;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        server = new EmbeddedServer(directory, KEYS);
        client = new GoldenServer(server.flare.objects());
        for (String user : List.of("app", "script")) {
            client.order(server.flare.admin(), "/admin/users/" + user, """
                    {"accessKey": "%s-key", "secretKey": "%s"}""".formatted(user, SECRET));
            run("user attach " + user + " readwrite");
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void findsAndUndoesAScriptsOverwritesInABusyBucket() throws Exception {
        createWithHistory("busy");
        for (int i = 0; i < 10; i++) {
            send(APP, "PUT", "/busy/data/" + i, "good");
            send(APP, "PUT", "/busy/data/status", "tick " + i);
        }
        for (int i = 0; i < 10; i++) {
            send(SCRIPT, "PUT", "/busy/data/" + i, "bad");
            send(APP, "PUT", "/busy/data/status", "tock " + i);
        }
        send(APP, "PUT", "/busy/data/3", "newer");
        send(SCRIPT, "PUT", "/busy/junk", "bad");

        assertThat(run("history list busy"))
                .containsPattern("overwritten +10 .* script +script-key ")
                .containsPattern("overwritten .* app +app-key ");
        assertThat(run("history list busy --user script"))
                .contains("--user='script' --point")
                .doesNotContain("app-key");
        JsonNode damage = changes("busy --access-key script-key").get(1);
        String restore = "history restore busy --user script --point "
                + damage.get("pointBefore").asText();
        assertThat(run(restore + " --dry-run"))
                .containsPattern("skip .* data/3")
                .contains("9 objects reverted, 1 object kept");
        assertThat(runFailing(restore + " --delete-newer"))
                .contains("9 objects reverted, 1 object deleted, 1 object skipped", "data/3: Someone else (app)");

        assertThat(send(APP, "GET", "/busy/data/0", "")).isEqualTo("good");
        assertThat(send(APP, "GET", "/busy/data/3", "")).isEqualTo("newer");
        assertThat(send(APP, "GET", "/busy/data/status", "")).isEqualTo("tock 9");
        assertThat(run("history jobs busy")).contains("--user='script'");
    }

    @Test
    void recordsTheAuthorOfEveryKindOfWriteAlsoAfterARestart() throws Exception {
        run("history enable object --keep 7d");
        server.close();
        open();
        send(APP, "PUT", "/object/put", "text");
        send(APP, "PUT", "/object/large", "x".repeat(300_000));
        send(APP, "PUT", "/object/copy", "", Map.of("x-amz-copy-source", "/object/put"));
        send(APP, "PUT", "/object/renamed?renameObject", "", Map.of("x-amz-rename-source", "copy"));
        send(
                APP,
                "PUT",
                "/object/put?tagging",
                "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>");
        send(APP, "DELETE", "/object/put?tagging", "");
        send(APP, "DELETE", "/object/put", "");
        send(APP, "POST", "/object?delete", "<Delete><Object><Key>renamed</Key></Object></Delete>");
        uploadInParts("/object/parts");
        uploadForm("form");
        StsClient session = new StsClient(server.flare.objects().getPort(), "app-key", SECRET, "")
                .assumeRole("DurationSeconds", "900");
        send(
                GoldenServer.signer(session.accessKey(), session.secretKey()).withSessionToken(session.token()),
                "PUT",
                "/object/session",
                "");
        Browser.Page console = new Browser().page(server.flare.admin(), "app-key");
        console.login("app-key", SECRET);
        assertThat(console.send("PUT", "/console/s3/object/console", Map.of(), "")
                        .status())
                .isEqualTo(200);

        assertThat(changes("object --group none"))
                .hasSize(13)
                .allSatisfy(
                        change -> assertThat(author(change)).as("%s", change).isEqualTo("app app-key"));
    }

    @Test
    void namesRootAndAnonymousClients() throws Exception {
        createWithHistory("public");
        send(ROOT, "DELETE", "/public?publicAccessBlock", "");
        send(ROOT, "PUT", "/public?policy", """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::public/*"}]}""");
        send(ROOT, "PUT", "/public/key", "root");
        client.answer(Optional.empty(), "PUT", "/public/key", "spam");

        List<JsonNode> changes = changes("public");
        assertThat(changes).map(UndoUserTest::author).containsExactly("anonymous ", "root ROOTKEY");
        run("history restore public --user anonymous --point "
                + changes.getLast().get("pointBefore").asText());
        assertThat(send(ROOT, "GET", "/public/key", "")).isEqualTo("root");
    }

    @Test
    void rejectsAnEmptyOrUnknownAuthorAndADeletedBucket() throws Exception {
        createWithHistory("mistakes");
        send(APP, "PUT", "/mistakes/key", "");
        String restore = "history restore mistakes --point "
                + changes("mistakes").getFirst().get("pointBefore").asText();

        assertThat(runFailing(restore + " --user=")).contains("is empty");
        assertThat(runFailing(restore + " --user ap")).contains("no changes by the user ap");
        assertThat(runFailing(restore + " --access-key " + SECRET))
                .contains("no changes")
                .doesNotContain(SECRET);
        send(APP, "DELETE", "/mistakes/key", "");
        send(ROOT, "DELETE", "/mistakes", "");
        assertThat(runFailing(restore + " --user app")).contains("was deleted");
    }

    private static void open() {
        server = new EmbeddedServer(directory, KEYS);
        client = new GoldenServer(server.flare.objects());
    }

    private static void createWithHistory(String bucket) throws Exception {
        send(ROOT, "PUT", "/" + bucket, "");
        run("history enable " + bucket + " --keep 7d");
    }

    private static void uploadInParts(String path) throws Exception {
        String upload = path + "?uploadId=" + GoldenServer.first("UploadId", send(APP, "POST", path + "?uploads", ""));
        send(APP, "PUT", upload + "&partNumber=1", "text");
        send(APP, "POST", upload, """
                <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>1cb251ec0d568de6a929b520c4aed8d1</ETag></Part>
                </CompleteMultipartUpload>""");
    }

    private static void uploadForm(String key) throws Exception {
        String policy = """
                {"expiration": "2999-01-01T00:00:00Z", "conditions": [{"bucket": "object"}, ["starts-with", "$key", ""],
                ["starts-with", "$x-amz-algorithm", ""], ["starts-with", "$x-amz-credential", ""], ["starts-with", "$x-amz-date", ""]]}""";
        String field = "--end\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n";
        StringBuilder form = new StringBuilder(field.formatted("key", key));
        SignedForms.fields(
                        APP, Base64.getEncoder().encodeToString(policy.getBytes(StandardCharsets.UTF_8)), Instant.now())
                .forEach((name, value) -> form.append(field.formatted(name, value)));
        form.append(field.formatted("file", "text")).append("--end--\r\n");
        HttpResponse<String> response = client.answer(
                Optional.empty(),
                "POST",
                "/object",
                form.toString(),
                Map.of("content-type", "multipart/form-data; boundary=end"));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
    }

    private static List<JsonNode> changes(String arguments) throws IOException {
        return new ObjectMapper()
                .readTree(run("history list --json " + arguments))
                .get("changes")
                .valueStream()
                .toList();
    }

    private static String author(JsonNode change) {
        return change.path("user").asText() + " " + change.path("accessKey").asText();
    }

    private static String send(Signer signer, String method, String target, String body) throws Exception {
        return send(signer, method, target, body, Map.of());
    }

    private static String send(Signer signer, String method, String target, String body, Map<String, String> headers)
            throws Exception {
        HttpResponse<String> response = client.answer(Optional.of(signer), method, target, body, headers);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, target, response.body())
                .isIn(200, 204);
        return response.body();
    }

    private static String run(String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private static String runFailing(String command) {
        EmbeddedServer.Result result = server.command(command.split(" "));
        assertThat(result.status()).as(result.output()).isNotZero();
        return result.output();
    }
}
