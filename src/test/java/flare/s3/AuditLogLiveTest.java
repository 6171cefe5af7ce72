package flare.s3;

import static flare.telemetry.audit.AuditLines.awaitTrue;
import static flare.telemetry.audit.AuditLines.fieldValues;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.console.Browser;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.WireRequest;
import flare.s3.route.RouterTest;
import flare.s3.route.S3Route;
import flare.telemetry.audit.AuditLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a real server that every request gives exactly one audit line, and that no line contains a secret. */
@Tag("slow")
class AuditLogLiveTest {

    private static final String ADMIN_TOKEN = "the-admin-token-of-this-test-server";
    private static final String SUMMARY = "api operation identity user accessKey bucket key status error";

    private static final Set<String> SECRETS = new HashSet<>(Set.of(ADMIN_TOKEN, SignedClient.SECRET_TEXT));

    private static Path file;
    private static LiveStore store;
    private static AdminCalls admin;
    private static StsClient anna;
    private static int consumed;

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        file = directory.resolve("audit.log");
        store = new LiveStore(directory.resolve("data"), """
                flare.audit.file = "%s", flare.admin.token = %s, flare.lifecycle.day = 1s
                flare.s3 { minio-api = true, website-domain = [web.example] }
                """.formatted(file, ADMIN_TOKEN));
        admin = new AdminCalls(store.admin(), ADMIN_TOKEN);
        store.client().put("/photos", "");
        store.client().put("/photos/a", "text");
        anna = admin.createUser("anna", store.port());
        SECRETS.add(anna.secretKey());
        admin.require("PUT", "/admin/users/anna/policies/photos", StsClient.allow("s3:*", "photos/*"));
        take(4);
    }

    @AfterAll
    static void checkTheWholeLog() throws IOException {
        store.close();
        List<JsonNode> lines = AuditLines.read(file);
        assertThat(lines).hasSize(consumed);
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i).get("seq").asInt()).isEqualTo(i + 1);
        }
        assertThat(Files.readString(file)).doesNotContain(SECRETS);
    }

    /** Returns the new lines. A surplus line fails this call, the next one, or the final check. */
    private static List<JsonNode> take(int count) throws IOException {
        awaitTrue(() -> Files.readAllLines(file).size() >= consumed + count
                && Files.readString(file).endsWith("\n"));
        List<String> all = Files.readAllLines(file);
        List<JsonNode> fresh = AuditLines.parse(String.join("\n", all.subList(consumed, all.size())));
        consumed = all.size();
        assertThat(fresh).hasSize(count);
        return fresh;
    }

    private static JsonNode line() throws IOException {
        return take(1).get(0);
    }

    private static void assertLine(String summary) throws IOException {
        assertThat(fieldValues(line(), SUMMARY)).isEqualTo(summary);
    }

    private static RawClient.Response send(int port, String request) throws IOException {
        try (RawClient raw = new RawClient(port)) {
            return raw.send(request).response(request.startsWith("HEAD"));
        }
    }

    private static String md5(String text) throws NoSuchAlgorithmException {
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(SignedClient.bytes(text)));
    }

    @Test
    void logsEveryRouteWithEveryKindOfAuthenticationFailure() throws IOException {
        List<String> expected = new ArrayList<>();
        for (S3Route route : RouterTest.routes().toList()) {
            Set<AuthCase.Verdict> verdicts = new HashSet<>();
            for (AuthCase one : AuthCase.of(route)) {
                if (one.carrier() == AuthCase.Carrier.PRESIGNED
                        && !one.verdict().isOfUser()
                        && verdicts.add(one.verdict())) {
                    AuthCase.Sent sent = one.sent("none", Instant.now());
                    SECRETS.addAll(sent.correctSignatures());
                    RawClient.Response response = send(store.port(), sent.text());
                    expected.add(
                            response.header("x-amz-request-id") + " " + route.operation() + " " + response.status());
                }
            }
        }
        assertThat(take(expected.size()).stream().map(line -> fieldValues(line, "request operation status")))
                .hasSizeGreaterThan(300)
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void logsEveryDocumentedAdminPath() throws IOException {
        List<String> calls = Pattern.compile("`([A-Z]+) (/(?:admin|health|metrics)[^`]*)`")
                .matcher(Files.readString(Path.of("docs/reference.md")))
                .results()
                .map(call -> call.group(1) + " "
                        + call.group(2).replaceAll("\\{[^}]*}", "1").replaceAll("\\?.*", ""))
                .toList();
        List<String> expected = new ArrayList<>();
        for (String call : calls) {
            int status = send(store.admin().getPort(), RawClient.head(call, "Content-Length: 0"))
                    .status();
            expected.add("admin - " + call + " " + status);
        }
        assertThat(take(calls.size()).stream().map(line -> fieldValues(line, "api identity method path status")))
                .hasSizeGreaterThan(40)
                .containsExactlyInAnyOrderElementsOf(expected);

        admin.require("POST", "/admin/buckets/quota?bucket=photos&max-objects=1000", "");
        assertThat(fieldValues(line(), "api identity remote path query/bucket query/max-objects status"))
                .isEqualTo("admin operator 127.0.0.1 /admin/buckets/quota photos 1000 200");
    }

    @Test
    void namesTheUserOnlyIfTheSignatureIsValid() throws IOException {
        anna.get("/photos/a");
        assertLine("s3 GetObject user anna anna photos a 200 -");
        anna.get("/photos?acl");
        assertLine("s3 GetBucketAcl user anna anna photos - 403 AccessDenied");
        anna.withSecretKey("a-wrong-secret").get("/photos/a");
        assertLine("s3 GetObject - - anna photos a 403 SignatureDoesNotMatch");
        new StsClient(store.port(), anna.secretKey(), "swapped-with-the-access-key", "").get("/photos/a");
        assertLine("s3 GetObject - - - photos a 403 InvalidAccessKeyId");
        send(store.port(), RawClient.head("GET /photos/a"));
        assertLine("s3 GetObject anonymous - - photos a 403 AccessDenied");
    }

    @Test
    void logsSessionsWithoutTheirTokens() throws IOException {
        StsClient session = anna.assumeRole();
        SECRETS.addAll(List.of(
                session.secretKey(), session.token().substring(session.token().lastIndexOf('.') + 1)));
        assertThat(fieldValues(line(), "api operation identity user accessKey status issuedAccessKey"))
                .isEqualTo("sts AssumeRole user anna anna 200 " + session.accessKey());
        for (TokenPlace place : TokenPlace.values()) {
            place.send(session, "k");
            assertThat(fieldValues(line(), "user parentAccessKey accessKey key"))
                    .as("%s", place)
                    .isEqualTo("anna anna " + session.accessKey() + " k");
        }
        session.send(StsClient.post("/?Action=Other&WebIdentityToken=" + session.token(), ""), "");
        assertLine("sts Unknown - - - - - 400 InvalidAction");
        send(store.port(), RawClient.head("GET /photos/a%3FX-Amz-Security-Token=" + session.token()));
        assertThat(fieldValues(line(), "path")).isEqualTo("/photos/a%3FX-Amz-Security-Token=-");
    }

    @Test
    void logsVersionsCopiesAndDeletedKeys() throws Exception {
        SignedClient root = store.client();
        root.put("/versions", "");
        root.put("/versions?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        take(2);
        String version = root.put("/versions/a%0A%22b", "12345").header("x-amz-version-id");
        assertThat(fieldValues(line(), "key versionId bytesIn")).isEqualTo("a\n\"b " + version + " 5");
        root.put("/versions/copy", "", "x-amz-copy-source", "/photos/a");
        assertThat(fieldValues(line(), "operation copySource status")).isEqualTo("CopyObject /photos/a 200");

        String delete = "<Delete><Quiet>true</Quiet><Object><Key>copy</Key></Object>"
                + "<Object><Key>b</Key><VersionId>bad</VersionId></Object></Delete>";
        root.call("POST", "/versions?delete", delete, "content-md5", md5(delete));
        JsonNode line = line();
        assertThat(fieldValues(line, "objects/0/key objects/0/error objects/1/key objects/1/versionId objects/1/error"))
                .isEqualTo("copy - b bad InvalidArgument");
        assertThat(line.at("/objects/0/deleteMarkerVersionId").asText()).isNotEmpty();
    }

    @Test
    void logsStreamedAndEncryptedTransfers() throws Exception {
        String key = "an-sse-c-key-of-thirty-two-bytes";
        String encoded = Base64.getEncoder().encodeToString(SignedClient.bytes(key));
        SECRETS.add(encoded);
        String prefix = "x-amz-server-side-encryption-customer-";
        store.client()
                .put(
                        "/photos/secret",
                        "x",
                        prefix + "algorithm",
                        "AES256",
                        prefix + "key",
                        encoded,
                        prefix + "key-md5",
                        md5(key));
        assertThat(fieldValues(line(), "operation key")).isEqualTo("PutObject secret");

        // The test of all routes deletes this bucket.
        store.client().put("/object", "");
        take(1);
        store.client().put("/object/large", "x".repeat(2_000_000));
        assertLine("s3 PutObject root - root object large 200 -");
        store.client().get("/object/large");
        assertThat(fieldValues(line(), "operation bytesOut aborted")).isEqualTo("GetObject 2000000 -");
        store.client().call("HEAD", "/object/large", "");
        assertThat(fieldValues(line(), "operation bytesOut aborted")).isEqualTo("HeadObject 0 -");
    }

    @Test
    @Tag("full")
    void logsADownloadThatTheClientAbandons() throws IOException {
        store.client().put("/photos/large", "x".repeat(24_000_000));
        take(1);
        try (RawClient raw = new RawClient(store.port())) {
            WireRequest get = store.client().signed(SignedClient.request("GET", "/photos/large", 0), Payload.UNSIGNED);
            raw.send(SignedClient.text(get, "")).response(true);
            raw.reset();
        }
        assertThat(fieldValues(line(), "operation status aborted")).isEqualTo("GetObject 200 true");
    }

    @Test
    void logsWebsitesAndMinioCalls() throws IOException {
        send(store.port(), "GET /page?prefix=" + ADMIN_TOKEN + " HTTP/1.1\r\nHost: photos.web.example\r\n\r\n");
        assertThat(fieldValues(line(), "api identity bucket path")).isEqualTo("website anonymous photos /page");
        anna.s3("DELETE", "/minio/admin/v3/remove-user?accessKey=bob", "");
        assertThat(fieldValues(line(), "api user path query/accessKey status error"))
                .isEqualTo("minio-admin anna /minio/admin/v3/remove-user bob 403 AccessDenied");
        send(store.port(), RawClient.head("GET /minio/health/live"));
        assertThat(fieldValues(line(), "path status")).isEqualTo("/minio/health/live 200");
    }

    @Test
    void logsMalformedRequestsOnBothPorts() throws IOException {
        for (int port : List.of(store.port(), store.admin().getPort())) {
            for (String request : List.of(
                    "not http\r\n\r\n",
                    RawClient.head("BREW /photos/a"),
                    RawClient.head("PATCH /photos/a", "Content-Length: 0"),
                    RawClient.head("OPTIONS /photos/a"),
                    RawClient.head("GET /photos/%zz"),
                    RawClient.head("GET /photos/a?b=%"),
                    RawClient.head("GET /Bad_Bucket/a"),
                    RawClient.head("GET /photos?torrent"),
                    RawClient.head("GET /" + "a".repeat(9000)),
                    RawClient.head("GET /", "X-Large: " + "a".repeat(20_000)),
                    RawClient.head("GET http://name:" + ADMIN_TOKEN + "@x/photos/a"),
                    RawClient.head("PUT /photos/a"),
                    RawClient.head("PUT /photos/a", "Content-Length: 1", "Content-Length: 2"),
                    RawClient.head("PUT /photos/a", "Transfer-Encoding: gzip"))) {
                int status = send(port, request).status();
                assertThat(status).isGreaterThanOrEqualTo(400);
                assertThat(line().get("status").asInt()).as(request).isEqualTo(status);
            }
        }
    }

    @Test
    void logsUploadsThatBreakOff() throws IOException {
        try (RawClient raw = new RawClient(store.port())) {
            raw.send(RawClient.head("POST /?Action=AssumeRole", "Content-Length: 10") + "half")
                    .endOutput()
                    .rest();
        }
        assertThat(line().get("status").asInt()).isEqualTo(400);
        try (RawClient raw = new RawClient(store.port())) {
            raw.send(RawClient.head("POST /?Action=AssumeRole", "Transfer-Encoding: chunked") + "1\r\na\r\nzz\r\n")
                    .rest();
        }
        assertThat(line().get("status").asInt()).isEqualTo(400);
    }

    @Test
    void logsTheConsole() throws IOException {
        Browser browser = new Browser();
        Browser.Page page = browser.page(store.admin(), "root");
        page.get("/console/me");
        assertLine("console - - - - - - 401 -");
        page.login("root", "a-wrong-secret");
        assertLine("console Login - - root - - 401 -");
        page.login(SignedClient.SECRET_TEXT, "root");
        assertLine("console Login - - - - - 401 -");
        page.login("root", SignedClient.SECRET_TEXT);
        assertLine("console Login root - root - - 204 -");
        SECRETS.addAll(browser.cookies().values());
        page.get("/console/s3/photos/a");
        assertLine("console GetObject root - root photos a 200 -");
        page.get("/console/admin/status");
        assertLine("console - root - root - - 200 -");
        page.from("cross-site").get("/console/me");
        assertLine("console - - - - - - 403 -");

        page.get("/console/search?bucket=photos&contains=a");
        List<JsonNode> search = take(2);
        assertThat(fieldValues(search.get(0), "api operation identity parent"))
                .isEqualTo("internal ListObjectsV2 root " + fieldValues(search.get(1), "request"));
        page.send("DELETE", "/console/login", Map.of(), "");
        assertLine("console Logout root - root - - 204 -");
    }

    @Test
    void logsLifecycleDeletions() throws Exception {
        String rules = "<LifecycleConfiguration><Rule><ID>old</ID><Status>Enabled</Status><Filter/>"
                + "<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>";
        store.client().put("/expiring", "");
        store.client().put("/expiring/a", "text");
        store.client().put("/expiring?lifecycle", rules, "content-md5", md5(rules));
        assertThat(take(4).stream().map(line -> fieldValues(line, "api operation bucket key rule")))
                .contains("lifecycle ExpireObject expiring a old");
    }
}
