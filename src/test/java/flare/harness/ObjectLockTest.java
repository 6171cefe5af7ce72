package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end tests of object lock against the real store. The expected responses were recorded from AWS S3. */
@Tag("slow")
class ObjectLockTest {

    private final String later = in(2);
    private final String latest = in(3);

    private final HttpClient client = HttpClient.newHttpClient();
    private Flare flare;
    private String url;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        flare = Flare.start(Settings.load("""
                flare.data-dir = "%s", flare.http.port = 0, flare.admin.port = 0, flare.raft.port = 0, flare.data.port = 0
                """.formatted(directory)));
        url = flare.objects().toString().replaceAll("/$", "");
        assertThat(send("PUT", "/kept", "", "x-amz-bucket-object-lock-enabled", "true")
                        .statusCode())
                .isEqualTo(200);
    }

    @AfterEach
    void stop() {
        flare.close();
    }

    @Test
    void complianceModeCannotBeBypassed() throws Exception {
        String version = version(send(
                "PUT",
                "/kept/k",
                "bytes",
                "x-amz-object-lock-mode",
                "COMPLIANCE",
                "x-amz-object-lock-retain-until-date",
                later));
        String path = "/kept/k?versionId=" + version;
        refused(send("DELETE", path, "", "x-amz-bypass-governance-retention", "true"), 403, "AccessDenied");
        refused(send("PUT", path + "&retention", "<Retention/>"), 403, "AccessDenied");
        assertThat(send("PUT", path + "&retention", retention("COMPLIANCE", latest))
                        .statusCode())
                .isEqualTo(200);
        assertThat(send("GET", path + "&retention", "").body())
                .contains("<Mode>COMPLIANCE</Mode>", "<RetainUntilDate>" + latest.replace("Z", ""));
        assertThat(send("HEAD", path, "").headers().firstValue("x-amz-object-lock-mode"))
                .hasValue("COMPLIANCE");

        String marker = version(send("DELETE", "/kept/k", ""));
        assertThat(send("GET", path, "").body()).isEqualTo("bytes");
        String both = "<Delete><Object><Key>k</Key><VersionId>" + version + "</VersionId></Object>"
                + "<Object><Key>k</Key><VersionId>" + marker + "</VersionId></Object></Delete>";
        assertThat(send("POST", "/kept?delete", both, "content-md5", md5(both)).body())
                .contains("<Code>AccessDenied</Code>", "<DeleteMarkerVersionId>" + marker);
        refused(send("DELETE", "/kept", ""), 409, "BucketNotEmpty");
    }

    @Test
    void governanceModeRequiresExplicitBypass() throws Exception {
        String version = version(send("PUT", "/kept/k", "bytes"));
        String path = "/kept/k?versionId=" + version;
        refused(send("GET", path + "&retention", ""), 404, "NoSuchObjectLockConfiguration");
        assertThat(send("PUT", path + "&retention", retention("GOVERNANCE", latest))
                        .statusCode())
                .isEqualTo(200);
        refused(send("DELETE", path, ""), 403, "AccessDenied");
        refused(send("PUT", path + "&retention", retention("GOVERNANCE", later)), 403, "AccessDenied");
        assertThat(send("DELETE", path, "", "x-amz-bypass-governance-retention", "true")
                        .statusCode())
                .isEqualTo(204);
    }

    @Test
    void setsAndClearsLegalHold() throws Exception {
        String version = version(send("PUT", "/kept/k", "bytes", "x-amz-object-lock-legal-hold", "ON"));
        String path = "/kept/k?versionId=" + version;
        assertThat(send("GET", path + "&legal-hold", "").body()).contains("<Status>ON</Status>");
        refused(send("DELETE", path, "", "x-amz-bypass-governance-retention", "true"), 403, "AccessDenied");
        String off = "<LegalHold><Status>OFF</Status></LegalHold>";
        assertThat(send("PUT", path + "&legal-hold", off).statusCode()).isEqualTo(200);
        assertThat(send("GET", path + "&legal-hold", "").body()).contains("<Status>OFF</Status>");
        assertThat(send("DELETE", path, "").statusCode()).isEqualTo(204);
    }

    @Test
    void defaultRetentionAppliesToCopiesAndMultipartUploads() throws Exception {
        String lock = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
                + "<Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
        assertThat(send("PUT", "/kept?object-lock", lock).statusCode()).isEqualTo(200);
        assertThat(send("GET", "/kept?object-lock", "").body())
                .contains("<ObjectLockEnabled>Enabled</ObjectLockEnabled>", "<Days>1</Days>");
        send("PUT", "/object/plain", "bytes");
        send("PUT", "/kept/copy", "", "x-amz-copy-source", "/object/plain");
        String started = send("POST", "/kept/parts?uploads", "").body();
        String id = started.replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
        String etag = send("PUT", "/kept/parts?partNumber=1&uploadId=" + id, "bytes")
                .headers()
                .firstValue("etag")
                .orElseThrow();
        send(
                "POST",
                "/kept/parts?uploadId=" + id,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag.replace("\"", "&quot;")
                        + "</ETag></Part></CompleteMultipartUpload>");
        for (String key : new String[] {"copy", "parts"}) {
            HttpResponse<String> head = send("HEAD", "/kept/" + key, "");
            assertThat(head.headers().firstValue("x-amz-object-lock-mode")).hasValue("GOVERNANCE");
            refused(send("DELETE", "/kept/" + key + "?versionId=" + version(head), ""), 403, "AccessDenied");
        }
    }

    @Test
    void rejectsInvalidRequestsLikeS3() throws Exception {
        refused(send("GET", "/object?object-lock", ""), 404, "ObjectLockConfigurationNotFoundError");
        String enabled = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>%s"
                + "</ObjectLockConfiguration>";
        refused(send("PUT", "/object?object-lock", enabled.formatted("")), 409, "InvalidBucketState");
        HttpResponse<String> suspended = send(
                "PUT",
                "/kept?versioning",
                "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>");
        refused(suspended, 409, "InvalidBucketState");
        assertThat(suspended.body())
                .as("Terraform's AWS provider matches this message when it destroys a bucket")
                .contains(
                        "An Object Lock configuration is present on this bucket, so the versioning state cannot be changed");
        String rule = "<Rule><DefaultRetention><Mode>%s</Mode>%s</DefaultRetention></Rule>";
        for (String wrong : new String[] {
            rule.formatted("COMPLIANT", "<Days>1</Days>"),
            rule.formatted("GOVERNANCE", "<Days>1</Days><Years>1</Years>"),
            rule.formatted("GOVERNANCE", "")
        }) {
            refused(send("PUT", "/kept?object-lock", enabled.formatted(wrong)), 400, "MalformedXML");
        }
        refused(
                send("PUT", "/kept?object-lock", enabled.formatted(rule.formatted("GOVERNANCE", "<Days>0</Days>"))),
                400,
                "InvalidArgument");
        send("PUT", "/object/k", "bytes");
        refused(send("GET", "/object/k?retention", ""), 400, "InvalidRequest");
        refused(send("PUT", "/object/k", "b", "x-amz-object-lock-legal-hold", "ON"), 400, "InvalidRequest");
        refused(send("PUT", "/kept/k", "b", "x-amz-object-lock-mode", "GOVERNANCE"), 400, "InvalidArgument");
        refused(
                send(
                        "PUT",
                        "/kept/k",
                        "b",
                        "x-amz-object-lock-mode",
                        "GOVERNANCE",
                        "x-amz-object-lock-retain-until-date",
                        "2020-01-01T00:00:00Z"),
                400,
                "InvalidArgument");
    }

    private static String in(int days) {
        return Instant.now()
                .plus(days, ChronoUnit.DAYS)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static String retention(String mode, String until) {
        return "<Retention><Mode>" + mode + "</Mode><RetainUntilDate>" + until + "</RetainUntilDate></Retention>";
    }

    private static void refused(HttpResponse<String> response, int status, String code) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains("<Code>" + code + "</Code>");
    }

    private static String md5(String text) throws NoSuchAlgorithmException {
        byte[] digest = MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder().encodeToString(digest);
    }

    private static String version(HttpResponse<String> response) {
        return response.headers().firstValue("x-amz-version-id").orElseThrow();
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
