package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.RootAccount;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.SignedForms;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.Verifier;
import flare.auth.sigv4.WireRequest;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests virtual-hosted-style requests, signed and unsigned, including invalid ones. */
class VirtualHostTest {

    private static final String REGION = "us-east-1";
    private static final AccessKeyId KEY = new AccessKeyId("root");
    private static final SecretKey SECRET = SecretKey.of("a secret of the root");
    private static final Signer SIGNER = new Signer(KEY, SECRET, REGION);
    private static final String DOMAINS = "flare.s3.domain = \"s3.example, inner.s3.example\"\n";

    private static TestPort open;
    private static TestPort signed;

    @BeforeAll
    static void start() throws IOException {
        open = new TestPort(EndpointAccess.open(Clock.systemUTC()), DOMAINS);
        signed = new TestPort(
                EndpointAccess.signed(
                        new Verifier(new Verifier.Rules("s3", REGION, Duration.ofMinutes(15), true)),
                        new RootAccount(KEY, SECRET),
                        Clock.systemUTC()),
                DOMAINS);
        assertThat(ask("PUT", "photos.s3.example", "/", "").status()).isEqualTo(200);
        assertThat(ask("PUT", "dotted.bucket.s3.example", "/", "").status()).isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        open.close();
        signed.close();
    }

    private static RawClient.Response ask(String method, String host, String target, String body) throws IOException {
        String length = method.equals("GET") ? "" : "Content-Length: " + body.length() + "\r\n";
        return open.send(method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\n" + length + "\r\n" + body);
    }

    private static void assertError(RawClient.Response response, int status, String code) {
        assertThat(response.body()).contains("<Code>" + code + "</Code>");
        assertThat(response.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "photos.s3.example, photos",
        "photos.s3.example:8000, photos",
        "PHOTOS.S3.Example, photos",
        "photos.s3.example., photos",
        "dotted.bucket.s3.example, dotted.bucket",
        "photos.inner.s3.example, photos",
    })
    void takesTheBucketFromTheHostAndTheKeyFromThePath(String host, String bucket) throws IOException {
        String key = "a//b/../c%2Fd+e%20f" + host.length();
        assertThat(ask("PUT", host, "/" + key, "hello").status()).isEqualTo(200);
        assertThat(ask("GET", host, "/" + key, "").body()).isEqualTo("hello");
        assertThat(ask("GET", "elsewhere", "/" + bucket + "/" + key, "").body()).isEqualTo("hello");
        assertThat(ask("GET", host, "/?list-type=2", "").body())
                .contains("<Name>" + bucket + "</Name>", "<Key>a//b/../c/d+e f" + host.length() + "</Key>");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"s3.example", "s3.example:8000", "photos-s3.internal", "s3-example", "127.0.0.1", "[::1]:80"})
    void usesPathStyleForOtherHosts(String host) throws IOException {
        assertThat(ask("PUT", host, "/object/styles/" + host.length(), "x").status())
                .isEqualTo(200);
        assertThat(ask("GET", host, "/", "").body()).contains("<ListAllMyBucketsResult");
    }

    @Test
    void keepsBucketNameThatStartsTheKey() throws IOException {
        assertThat(ask("PUT", "photos.s3.example", "/photos/object/k", "x").status())
                .isEqualTo(200);
        assertThat(ask("GET", "s3.example", "/photos/photos/object/k", "").body())
                .isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab.s3.example", "a_b.s3.example", ".s3.example", "-a-.s3.example", "10.0.0.1.s3.example"})
    void rejectsInvalidBucketNames(String host) throws IOException {
        RawClient.Response response = ask("GET", host, "/k", "");
        assertThat(response.status()).isEqualTo(400);
        // An invalid host is rejected before the bucket name is extracted.
        assertThat(response.body()).containsAnyOf("<Code>InvalidBucketName</Code>", "<Code>InvalidRequest</Code>");
        assertError(ask("GET", "ab.s3.example", "/k", ""), 400, "InvalidBucketName");
        assertError(ask("GET", "missing.s3.example", "/k", ""), 404, "NoSuchBucket");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /k HTTP/1.1\r\n\r\n",
                "GET /k HTTP/1.1\r\nHost: photos.s3.example\r\nHost: other.s3.example\r\n\r\n",
                "GET /k HTTP/1.1\r\nHost: photos.s3.example\r\nHost: photos.s3.example\r\n\r\n",
                "GET /k HTTP/1.1\r\nHost: photos.s3.example, other.s3.example\r\n\r\n",
                "GET http://other.s3.example/k HTTP/1.1\r\nHost: photos.s3.example\r\n\r\n",
            })
    void row47RejectsInvalidHosts(String request) throws IOException {
        assertError(open.send(request), 400, "InvalidRequest");
    }

    @Test
    void acceptsAbsoluteFormTarget() throws IOException {
        ask("PUT", "photos.s3.example", "/absolute", "x");
        assertThat(ask("GET", "photos.s3.example", "http://photos.s3.example/absolute", "")
                        .body())
                .isEqualTo("x");
        assertThat(ask("GET", "s3.example", "http://s3.example/photos/absolute", "")
                        .body())
                .isEqualTo("x");
    }

    @Test
    void logsTheHostWithTheTarget() throws IOException {
        ask("GET", "photos.s3.example:81", "/logged?versionId=null", "");
        ask("GET", "s3.example", "/photos/logged", "");
        assertThat(open.finished)
                .extracting(request -> request.target())
                .contains("http://photos.s3.example:81/logged?versionId=null", "/photos/logged");
    }

    @Test
    void formResponseUsesClientsAddressingStyle() throws IOException {
        String form = FormUploadTest.form("key", "posted here", "success_action_status", "201");
        String fields = "Content-Type: " + FormUploadTest.FORM_TYPE + "\r\nContent-Length: " + form.length();
        RawClient.Response hosted =
                open.send("POST / HTTP/1.1\r\nHost: photos.s3.example:81\r\n" + fields + "\r\n\r\n" + form);
        assertThat(hosted.header("location")).isEqualTo("http://photos.s3.example:81/posted%20here");
        assertThat(hosted.body()).contains("<Location>http://photos.s3.example:81/posted%20here</Location>");
        RawClient.Response path =
                open.send("POST /photos HTTP/1.1\r\nHost: s3.example\r\n" + fields + "\r\n\r\n" + form);
        assertThat(path.header("location")).isEqualTo("http://s3.example/photos/posted%20here");
        assertThat(ask("GET", "photos.s3.example", "/posted%20here", "").status())
                .isEqualTo(200);
    }

    private static WireRequest request(String method, String host, String target, int length) {
        Map<String, List<String>> headers = new TreeMap<>(Map.of("host", List.of(host)));
        if (!method.equals("GET")) {
            headers.put("content-length", List.of(Integer.toString(length)));
        }
        return new WireRequest(method, target, "", headers);
    }

    private static RawClient.Response send(WireRequest request, String body) throws IOException {
        return send(request, request.rawPath(), body);
    }

    private static RawClient.Response send(WireRequest request, String path, String body) throws IOException {
        StringBuilder text = new StringBuilder(request.method() + " " + path);
        text.append(request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery())
                .append(" HTTP/1.1\r\n");
        request.headers()
                .forEach((name, values) ->
                        text.append(name).append(": ").append(values.get(0)).append("\r\n"));
        return signed.send(text.append("\r\n").append(body).toString());
    }

    private static RawClient.Response sign(String method, String host, String target, String body) throws IOException {
        Payload payload = Payload.of(body.getBytes(StandardCharsets.UTF_8));
        return send(SIGNER.sign(request(method, host, target, body.length()), payload, Instant.now()), body);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "a//b", "a/../b", "a%2Fb", "p+q", "s%20p", "st*r", "q%27q", "%C3%BC"})
    void acceptsSignedRequestWithAnyKey(String key) throws IOException {
        assertThat(sign("PUT", "my.Bucket.s3.example:8000", "/", "").status()).isIn(200, 409);
        assertThat(sign("PUT", "my.Bucket.s3.example:8000", "/" + key, "of " + key)
                        .status())
                .isEqualTo(200);
        assertThat(sign("GET", "my.Bucket.s3.example:8000", "/" + key, "").body())
                .isEqualTo("of " + key);
        assertThat(sign("GET", "127.0.0.1:8000", "/my.bucket/" + key, "").body())
                .isEqualTo("of " + key);
    }

    @Test
    void rejectsSignatureSentToAnotherBucketsHost() throws IOException {
        sign("PUT", "mine.s3.example", "/", "");
        sign("PUT", "theirs.s3.example", "/", "");
        sign("PUT", "theirs.s3.example", "/k", "secret");
        WireRequest mine =
                SIGNER.presign(request("GET", "mine.s3.example", "/k", 0), Instant.now(), Duration.ofHours(1));
        assertThat(send(mine, "").status()).isEqualTo(200);
        WireRequest theirs =
                new WireRequest("GET", mine.rawPath(), mine.rawQuery(), Map.of("host", List.of("theirs.s3.example")));
        assertError(send(theirs, ""), 403, "SignatureDoesNotMatch");
        // A path-style signature is not valid for the same object in virtual-hosted style, or vice versa.
        WireRequest path =
                SIGNER.presign(request("GET", "s3.example", "/theirs/k", 0), Instant.now(), Duration.ofHours(1));
        assertThat(send(path, "").body()).isEqualTo("secret");
        assertError(
                send(new WireRequest("GET", "/k", path.rawQuery(), Map.of("host", List.of("theirs.s3.example"))), ""),
                403,
                "SignatureDoesNotMatch");
    }

    @Test
    void version2UrlWorksInBothStylesOnlyForItsBucket() throws Exception {
        sign("PUT", "inbox.s3.example", "/", "");
        sign("PUT", "payroll.s3.example", "/", "");
        sign("PUT", "inbox.s3.example", "/a.txt", "shared");
        sign("PUT", "payroll.s3.example", "/inbox/a.txt", "secret");
        String query = version2("/inbox/a.txt");
        assertThat(get("s3.example", "/inbox/a.txt", query).body()).isEqualTo("shared");
        assertThat(get("Inbox.s3.example:8000", "/a.txt", query).body()).isEqualTo("shared");
        assertError(get("payroll.s3.example", "/inbox/a.txt", query), 403, "SignatureDoesNotMatch");
        assertError(get("payroll.s3.example", "/a.txt", query), 403, "SignatureDoesNotMatch");
    }

    private static RawClient.Response get(String host, String path, String query) throws IOException {
        return send(new WireRequest("GET", path, query, Map.of("host", List.of(host))), "");
    }

    private static String version2(String resource) throws GeneralSecurityException {
        String expires = "9999999999";
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec("a secret of the root".getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        byte[] signature = mac.doFinal(("GET\n\n\n" + expires + "\n" + resource).getBytes(StandardCharsets.UTF_8));
        return "AWSAccessKeyId=" + KEY + "&Expires=" + expires + "&Signature="
                + URLEncoder.encode(Base64.getEncoder().encodeToString(signature), StandardCharsets.UTF_8);
    }

    @Test
    void acceptsPresignedUrls() throws IOException {
        sign("PUT", "shared.s3.example", "/", "");
        WireRequest put = SIGNER.presign(
                new WireRequest("PUT", "/up%20load", "", Map.of("host", List.of("shared.s3.example:8000"))),
                Instant.now(),
                Duration.ofMinutes(5));
        Map<String, List<String>> sent = new TreeMap<>(put.headers());
        sent.put("content-length", List.of("5"));
        assertThat(send(new WireRequest("PUT", put.rawPath(), put.rawQuery(), sent), "hello")
                        .status())
                .isEqualTo(200);
        WireRequest get = SIGNER.presign(
                request("GET", "shared.s3.example:8000", "/up%20load", 0), Instant.now(), Duration.ofMinutes(5));
        assertThat(send(get, "").body()).isEqualTo("hello");
    }

    @Test
    void acceptsFormsWhosePolicyNamesTheHostsBucket() throws IOException {
        sign("PUT", "forms.s3.example", "/", "");
        sign("PUT", "others.s3.example", "/", "");
        assertThat(form("forms.s3.example", "/").status()).isEqualTo(204);
        assertThat(form("s3.example", "/forms").status()).isEqualTo(204);
        assertError(form("others.s3.example", "/"), 403, "AccessDenied");
    }

    private static RawClient.Response form(String host, String target) throws IOException {
        Instant now = Instant.now();
        String credential = "root/" + now.toString().substring(0, 10).replace("-", "") + "/us-east-1/s3/aws4_request";
        String policy = """
                {"expiration": "%s", "conditions": [{"bucket": "forms"}, {"key": "k"},
                 {"x-amz-algorithm": "AWS4-HMAC-SHA256"}, {"x-amz-credential": "%s"},
                 ["starts-with", "$x-amz-date", ""]]}
                """.formatted(now.plusSeconds(60), credential);
        Map<String, String> fields = new TreeMap<>(SignedForms.fields(
                SIGNER, Base64.getEncoder().encodeToString(policy.getBytes(StandardCharsets.UTF_8)), now));
        fields.put("key", "k");
        String body = FormUploadTest.form(fields.entrySet().stream()
                .flatMap(field -> List.of(field.getKey(), field.getValue()).stream())
                .toArray(String[]::new));
        return signed.send("POST " + target + " HTTP/1.1\r\nHost: " + host + "\r\nContent-Type: "
                + FormUploadTest.FORM_TYPE + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    }

    @ParameterizedTest
    @CsvSource({
        "docs-at-host.localhost:8000, ''",
        "docs-at-host.localhost:8000, bytes of the object",
        "docs-at-host.store.internal, ''",
        "docs.at.host.localhost, ''"
    })
    void misroutedUploadDoesNotCreateBucket(String host, String body) throws IOException {
        ask("PUT", "localhost", "/docs-at-host", "");
        ask("PUT", "localhost", "/docs.at.host", "");
        RawClient.Response response = ask("PUT", host, "/report.txt", body);
        assertError(response, 400, "InvalidRequest");
        assertThat(response.body()).contains("path-style", "flare.s3.domain", host);
        assertThat(ask("HEAD", "localhost", "/report.txt", "").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app.localhost:8000", "app.store.internal", "APP.flare.internal.", "app.v2.localhost"})
    void misroutedRequestDoesNotReachAnotherBucket(String host) throws IOException {
        ask("PUT", "localhost", "/app", "");
        ask("PUT", "localhost", "/backups", "");
        ask("PUT", "localhost", "/backups/db.sql", "original");
        for (String method : List.of("PUT", "GET", "DELETE")) {
            RawClient.Response response = ask(method, host, "/backups/db.sql", method.equals("PUT") ? "wrong" : "");
            assertError(response, 400, "InvalidRequest");
            assertThat(response.body()).contains("bucket app", "path-style", "flare.s3.domain");
        }
        assertError(ask("PUT", host, "/object/db.sql", "wrong"), 400, "InvalidRequest");
        assertError(ask("GET", host, "/", ""), 400, "InvalidRequest");
        assertThat(ask("GET", "localhost", "/backups/db.sql", "").body()).isEqualTo("original");
    }

    @ParameterizedTest
    @CsvSource({
        "minio, minio:9000",
        "127.0.0, 127.0.0.1",
        "public, public.internal:8000",
        "loki, loki.logging.svc.cluster.internal"
    })
    void acceptsOwnNameThatStartsLikeABucket(String bucket, String host) throws IOException {
        try (TestPort port = new TestPort(
                EndpointAccess.open(Clock.systemUTC()), "flare.http.public-url = \"http://public.internal\"")) {
            assertThat(port.send("PUT", "/" + bucket, "").statusCode()).isEqualTo(200);
            assertThat(port.send("GET /object HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void creatingABucketDoesNotDisableAnEndpoint() throws IOException {
        assertThat(ask("PUT", "files.internal", "/object/before", "x").status()).isEqualTo(200);
        assertThat(ask("PUT", "localhost", "/files", "").status()).isEqualTo(200);
        assertThat(ask("GET", "files.internal", "/object/before", "").body()).isEqualTo("x");

        assertThat(ask("PUT", "media.internal", "/media", "").status()).isEqualTo(200);
        assertThat(ask("GET", "media.internal", "/object/before", "").body()).isEqualTo("x");
    }

    @Test
    void attemptsOfAVirtualHostClientDoNotMakeItsHostAnEndpoint() throws IOException {
        ask("GET", "late.localhost", "/", "");
        ask("PUT", "late.localhost", "/missing/key", "x");
        ask("PUT", "localhost", "/late", "");
        assertError(ask("PUT", "late.localhost", "/object/key", "x"), 400, "InvalidRequest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/site/", "/site"})
    void aFolderWithItsBucketsNameDoesNotMakeAVirtualHostAnEndpoint(String folder) throws IOException {
        ask("PUT", "localhost", "/site", "");
        ask("PUT", "site.localhost", folder, "");
        assertError(ask("PUT", "site.localhost", "/object/key", "x"), 400, "InvalidRequest");
    }

    @Test
    void rejectsAHostBelowAnEndpointEvenIfItsBucketIsMissingOrStartsTheKey() throws IOException {
        ask("PUT", "localhost", "/own", "");
        assertThat(ask("PUT", "used.internal:81", "/object/kept", "original").status())
                .isEqualTo(200);

        assertError(ask("PUT", "absent.used.internal:81", "/object/kept", "wrong"), 400, "InvalidRequest");
        assertError(ask("PUT", "ab.sent.used.internal:81", "/object/kept", "wrong"), 400, "InvalidRequest");
        assertError(ask("PUT", "own.used.internal:81", "/own/key", "wrong"), 400, "InvalidRequest");

        // The virtual hosts of an endpoint have its port. Another port may belong to a proxy.
        assertThat(ask("GET", "proxy.used.internal", "/object/kept", "").body()).isEqualTo("original");
    }

    @Test
    void anEndpointSurvivesTheUseOfItsParentDomain() throws IOException {
        assertThat(ask("PUT", "first.parent.internal", "/object/k", "x").status())
                .isEqualTo(200);
        assertThat(ask("GET", "parent.internal", "/object/k", "").status()).isEqualTo(200);
        assertThat(ask("GET", "first.parent.internal", "/object/k", "").status())
                .isEqualTo(200);
    }

    @Test
    void anAnonymousRequestCannotDisableTheSubdomainsOfItsHost() throws IOException {
        sign("PUT", "localhost", "/visited", "");
        sign("PUT", "localhost", "/visited/k", "x");
        String policy = """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
                 "Action": "s3:GetObject", "Resource": "arn:aws:s3:::visited/*"}]}""";
        WireRequest put = new WireRequest(
                "PUT",
                "/visited",
                "policy",
                request("PUT", "localhost", "/", policy.length()).headers());
        send(SIGNER.sign(put, Payload.of(policy.getBytes(StandardCharsets.UTF_8)), Instant.now()), policy);

        assertThat(get("company.internal", "/visited/k", "").body()).isEqualTo("x");
        assertThat(sign("GET", "store.company.internal", "/visited/k", "").body())
                .isEqualTo("x");

        sign("GET", "company.internal", "/visited/k", "");
        assertError(sign("GET", "absent.company.internal", "/visited/k", ""), 400, "InvalidRequest");
    }

    /** Such a host never becomes an endpoint, because it could also be the bucket's virtual host. */
    @Test
    void doesNotCheckEveryRequestToAHostThatStartsWithItsBucket() throws IOException {
        ask("PUT", "localhost", "/assets", "");
        int before = open.objects.buckets.endpointReads.get();
        int requests = 20;

        for (int i = 0; i < requests; i++) {
            assertThat(ask("PUT", "assets.shop.internal", "/assets/k", "x").status())
                    .isEqualTo(200);
        }

        assertThat(open.objects.buckets.endpointReads.get() - before).isLessThan(requests);
        assertError(ask("PUT", "assets.shop.internal", "/object/k", "wrong"), 400, "InvalidRequest");
    }

    /** A name that looks like a Kubernetes service is treated like the machine's name in another domain. */
    @Test
    void rejectsAProbableNameOfTheServerOnlyAsAnExistingBucketAtAnEndpoint() throws IOException {
        ask("PUT", "used.svc.internal", "/object/k", "x");
        ask("PUT", "other.svc.internal", "/object/k", "x");
        assertThat(ask("GET", "node.used.svc.internal", "/object/k", "").body()).isEqualTo("x");

        ask("PUT", "localhost", "/node", "");

        assertError(ask("PUT", "node.other.svc.internal", "/object/k", "wrong"), 400, "InvalidRequest");
        for (String host : List.of("node.used.svc.internal", "node.unused.svc.internal")) {
            assertThat(ask("GET", host, "/object/k", "").body()).isEqualTo("x");
        }
    }

    @Test
    void rejectsObjectOperationWithoutKey() throws IOException {
        assertError(ask("PUT", "unknown.localhost:8000", "/report.txt?x-id=PutObject", "x"), 400, "InvalidRequest");
        assertError(ask("GET", "unknown.localhost:8000", "/object?x-id=GetObject", ""), 400, "InvalidRequest");
        assertThat(ask("GET", "unknown.localhost:8000", "/object?x-id=ListObjects", "")
                        .status())
                .isEqualTo(200);
    }

    /** The server's host name may start with the name of a bucket. */
    @Test
    void createsBucketAtBucketLikeHostIfRequestIsUnambiguous() throws IOException {
        assertThat(ask("PUT", "storage.internal", "/storage", "").status()).isEqualTo(200);
        assertThat(ask("PUT", "storage.internal", "/storage/key", "x").status()).isEqualTo(200);
        String configuration = "<CreateBucketConfiguration><LocationConstraint>us-east-1</LocationConstraint>"
                + "</CreateBucketConfiguration>";
        assertThat(ask("PUT", "storage.internal", "/made-by-document", configuration)
                        .status())
                .isEqualTo(200);
        assertError(
                ask("PUT", "storage.internal", "/elsewhere", configuration.replace("us-east-1", "eu-west-1")),
                400,
                "InvalidLocationConstraint");
        ask("PUT", "localhost", "/inner", "");
        assertThat(ask("PUT", "inner.s3.example", "/made-at-domain", "").status())
                .as("a domain is no bucket")
                .isEqualTo(200);
    }
}
