package flare.s3;

import static flare.s3.UsersPort.assertError;
import static org.assertj.core.api.Assertions.assertThat;

import flare.http.HttpDate;
import flare.model.ChecksumAlgorithm;
import flare.object.RunningChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Encryption headers, checksums and lifecycle headers of multipart uploads and copies, against a whole server. */
class MultipartRequestsLiveTest {

    private static final String MODE = "x-amz-server-side-encryption";
    private static final String COPY_SOURCE = "x-amz-copy-source";
    private static final String CONTENT = "secret";
    private static final String[] SSE_S3 = {MODE, "AES256"};
    private static final String[] SSE_C = customerKey("x-amz-server-side-encryption-customer-");
    private static final String[] SOURCE_SSE_C = customerKey("x-amz-copy-source-server-side-encryption-customer-");
    private static final String[] SHA256 = {"x-amz-checksum-algorithm", "SHA256"};

    private static LiveStore store;
    private static SignedClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        store = new LiveStore(directory, "flare.http.trusted-proxies = [\"127.0.0.1\"]");
        client = store.client();
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    private static String[] customerKey(String prefix) {
        return new String[] {
            "x-forwarded-for",
            "192.0.2.7",
            "x-forwarded-proto",
            "https",
            prefix + "algorithm",
            "AES256",
            prefix + "key",
            "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
            prefix + "key-md5",
            "hRasmdxgYDKV3nvbahU1MA=="
        };
    }

    private static String[] and(String[] headers, String... more) {
        return Stream.concat(Stream.of(headers), Stream.of(more)).toArray(String[]::new);
    }

    private static RawClient.Response ok(RawClient.Response response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response;
    }

    private static String element(RawClient.Response response, String name) {
        assertThat(response.body()).contains("<" + name + ">");
        return response.body().replaceAll("(?s).*<" + name + ">(.*?)</" + name + ">.*", "$1");
    }

    private static String sha256(byte[] bytes) throws NoSuchAlgorithmException {
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    /** Returns the request target of the new upload. */
    private static String create(String path, String... headers) throws IOException {
        return path + "?uploadId=" + element(ok(client.call("POST", path + "?uploads", "", headers)), "UploadId");
    }

    /** Uploads the only part and returns its ETag. */
    private static String putPart(String upload, String... headers) throws IOException {
        return ok(client.put(upload + "&partNumber=1", CONTENT, headers)).header("etag");
    }

    private static RawClient.Response complete(String upload, String etag, String... headers) throws IOException {
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";
        return client.call("POST", upload, parts, headers);
    }

    @Test
    void acceptsTheSseS3HeaderOnEveryRequestOfAnSseS3Upload() throws IOException {
        ok(client.put("/object/source", CONTENT));
        String upload = create("/object/sse-s3", SSE_S3);
        ok(client.put(upload + "&partNumber=2", "", and(SSE_S3, COPY_SOURCE, "/object/source")));
        String etag = putPart(upload, SSE_S3);

        assertThat(ok(complete(upload, etag, SSE_S3)).header(MODE)).isEqualTo("AES256");
        ok(complete(upload, etag, SSE_S3));
        assertThat(client.get("/object/sse-s3").body()).isEqualTo(CONTENT);
    }

    @Test
    void rejectsTheSseS3HeaderOnOtherUploads() throws IOException {
        ok(client.put("/object/source", CONTENT));
        for (String[] encryption : new String[][] {{}, SSE_C}) {
            String upload = create("/object/other", encryption);
            String etag = putPart(upload, encryption);
            String part = upload + "&partNumber=2";

            assertError(client.put(part, CONTENT, SSE_S3), 400, "InvalidArgument");
            assertError(client.put(part, "", and(SSE_S3, COPY_SOURCE, "/object/source")), 400, "InvalidArgument");
            assertError(complete(upload, etag, SSE_S3), 400, "InvalidArgument");
            assertThat(client.get("/object/other").status()).isEqualTo(404);
        }
    }

    @Test
    void namesBothKeysIfAPartNamesAnotherKmsKey() throws IOException {
        String keyId = MODE + "-aws-kms-key-id";
        String upload = create("/object/kms", MODE, "aws:kms");

        RawClient.Response part = client.put(upload + "&partNumber=1", CONTENT, MODE, "aws:kms", keyId, "two");

        assertError(part, 400, "InvalidArgument");
        assertThat(element(part, "Message")).contains(keyId + ": two", "uses the KMS key");
    }

    @Test
    void listsAControlCharacterInUploadsAndVersionsAsAReference() throws IOException {
        ok(client.put("/control", ""));
        for (String path : new String[] {"/control/a%0Bb", "/control/ab"}) {
            create(path);
            ok(client.put(path, CONTENT));
        }
        for (String query : new String[] {"uploads&max-uploads=1", "versions&max-keys=1"}) {
            assertThat(client.get("/control?" + query).body())
                    .contains("<Key>a&#xb;b</Key>", "<NextKeyMarker>a&#xb;b</NextKeyMarker>");
            assertThat(client.get("/control?" + query + "&key-marker=a%0Bb").body())
                    .contains("<Key>ab</Key>");
        }
    }

    @Test
    void acceptsTheBucketKeyHeaderWithSseS3() throws IOException {
        RawClient.Response put =
                client.put("/object/bucket-key", "x", and(SSE_S3, MODE + "-bucket-key-enabled", "true"));
        assertThat(ok(put).header(MODE)).isEqualTo("AES256");
    }

    @Test
    void copiesAnObjectOntoItselfToDropItsCustomerKey() throws IOException {
        ok(client.put("/object/own", CONTENT, SSE_C));
        ok(client.put("/object/own", "", and(SOURCE_SSE_C, COPY_SOURCE, "/object/own")));

        RawClient.Response copy = client.get("/object/own");
        assertThat(copy.body()).isEqualTo(CONTENT);
        assertThat(copy.header(MODE)).isEqualTo("AES256");
    }

    @Test
    void copiesAnObjectOntoItselfToApplyTheBucketsEncryption() throws IOException {
        ok(client.put("/later", ""));
        ok(client.put("/later/plain", CONTENT));
        assertError(client.put("/later/plain", "", COPY_SOURCE, "/later/plain"), 400, "InvalidRequest");
        ok(client.put("/later?encryption", """
                <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
                <SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>
                </ServerSideEncryptionConfiguration>"""));

        ok(client.put("/later/plain", "", COPY_SOURCE, "/later/plain"));
        assertThat(client.get("/later/plain").header(MODE)).isEqualTo("AES256");
    }

    @Test
    void returnsChecksumsOfAnSseCUploadOnlyWithItsKey() throws Exception {
        String upload = create("/object/hidden", and(SSE_C, SHA256));
        String etag = putPart(upload, SSE_C);

        assertThat(ok(client.get(upload)).body()).contains("<Size>6</Size>").doesNotContain("<ChecksumSHA256>");
        assertThat(element(client.get(upload, SSE_C), "ChecksumSHA256")).isEqualTo(sha256(SignedClient.bytes(CONTENT)));

        ok(complete(upload, etag, SSE_C));
        assertError(complete(upload, etag), 400, "InvalidRequest");
        assertThat(ok(complete(upload, etag, SSE_C)).body()).contains("<ChecksumSHA256>");
    }

    @Test
    void listsNoMetadataOfAnSseCObject() throws IOException {
        ok(client.put("/object/private", CONTENT, and(SSE_C, "x-amz-meta-owner", "anna")));
        assertThat(client.get("/object?list-type=2&metadata=true&prefix=private")
                        .body())
                .contains("<Key>private</Key>")
                .doesNotContain("anna");
    }

    @Test
    void namesTheHeaderThatAProxyDidNotSend() throws IOException {
        String algorithm = MODE + "-customer-algorithm";
        assertThat(client.put("/object/k", "x", algorithm, "AES256", "x-forwarded-proto", "https")
                        .body())
                .contains("over HTTPS only", "no X-Forwarded-For");
        assertThat(client.put("/object/k", "x", algorithm, "AES256", "x-forwarded-for", "192.0.2.7")
                        .body())
                .contains("over HTTPS only", "no X-Forwarded-Proto");
    }

    private static String[] checksum(ChecksumAlgorithm algorithm, String content) {
        RunningChecksum running = RunningChecksum.of(algorithm);
        running.update(ByteBuffer.wrap(SignedClient.bytes(content)));
        return new String[] {
            "x-amz-checksum-" + algorithm.name().toLowerCase(Locale.ROOT),
            Base64.getEncoder().encodeToString(running.finish())
        };
    }

    @ParameterizedTest
    @EnumSource(names = {"CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256"})
    void verifiesTheChecksumOfAnUploadWithoutAnAlgorithm(ChecksumAlgorithm algorithm) throws IOException {
        String path = "/object/late-" + algorithm;
        String upload = create(path, SSE_C);
        String etag = putPart(upload, SSE_C);

        assertError(complete(upload, etag, and(SSE_C, checksum(algorithm, "other"))), 400, "BadDigest");
        assertError(complete(upload, etag, checksum(algorithm, CONTENT)), 400, "InvalidRequest");
        assertThat(client.get(path).status()).isEqualTo(404);
        ok(complete(upload, etag, and(SSE_C, checksum(algorithm, CONTENT))));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256"})
    void rejectsANewerChecksumThatTheUploadDidNotAnnounce(ChecksumAlgorithm algorithm) throws IOException {
        String upload = create("/object/unannounced");

        assertError(complete(upload, putPart(upload), checksum(algorithm, CONTENT)), 400, "InvalidRequest");
    }

    @Test
    void rejectsPartChecksumsThatItWouldNotVerify() throws Exception {
        String upload = create("/object/extra", SHA256);
        String part = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + putPart(upload)
                + "</ETag><ChecksumSHA256>" + sha256(SignedClient.bytes(CONTENT))
                + "</ChecksumSHA256>%s</Part></CompleteMultipartUpload>";

        for (String name : new String[] {"ChecksumSHA512", "ChecksumBLAKE3"}) {
            String extra = "<" + name + ">AAAA</" + name + ">";
            assertError(client.call("POST", upload, part.formatted(extra)), 400, "InvalidRequest");
        }
        ok(client.call("POST", upload, part.formatted("<Size>6</Size><ChecksumSHA512/>")));
    }

    @Test
    void omitsThePartCountFromTheChecksumInObjectAttributes() throws Exception {
        String upload = create("/object/composite", SHA256);
        String composite = sha256(Base64.getDecoder().decode(sha256(SignedClient.bytes(CONTENT))));
        assertThat(element(complete(upload, putPart(upload)), "ChecksumSHA256")).isEqualTo(composite + "-1");

        RawClient.Response attributes =
                client.get("/object/composite?attributes", "x-amz-object-attributes", "Checksum");
        assertThat(element(attributes, "ChecksumSHA256")).isEqualTo(composite);
        assertThat(element(attributes, "ChecksumType")).isEqualTo("COMPOSITE");
    }

    @Test
    void computesAFullObjectChecksumForACopyThatNamesTheSourcesAlgorithm() throws Exception {
        String upload = create("/object/parts", SHA256);
        ok(complete(upload, putPart(upload)));

        RawClient.Response copy = client.put("/object/whole", "", and(SHA256, COPY_SOURCE, "/object/parts"));
        assertThat(element(copy, "ChecksumSHA256")).isEqualTo(sha256(SignedClient.bytes(CONTENT)));
        assertThat(element(copy, "ChecksumType")).isEqualTo("FULL_OBJECT");
    }

    @Test
    void reportsWhenALifecycleRuleAbortsAnUpload() throws IOException {
        ok(client.put("/rules", ""));
        ok(client.put("/rules?lifecycle", """
                <LifecycleConfiguration><Rule><ID>old uploads</ID><Status>Enabled</Status><Filter><Prefix>tmp/</Prefix></Filter>
                <AbortIncompleteMultipartUpload><DaysAfterInitiation>2</DaysAfterInitiation></AbortIncompleteMultipartUpload>
                </Rule></LifecycleConfiguration>"""));

        RawClient.Response created = ok(client.call("POST", "/rules/tmp/a?uploads", ""));
        RawClient.Response parts = ok(client.get("/rules/tmp/a?uploadId=" + element(created, "UploadId")));
        Instant initiated = Instant.parse(element(client.get("/rules?uploads"), "Initiated"));
        String midnight = HttpDate.format(initiated.truncatedTo(ChronoUnit.DAYS).plus(3, ChronoUnit.DAYS));
        for (RawClient.Response response : new RawClient.Response[] {created, parts}) {
            assertThat(response.header("x-amz-abort-date")).isEqualTo(midnight);
            assertThat(response.header("x-amz-abort-rule-id")).isEqualTo("old uploads");
        }
        assertThat(ok(client.call("POST", "/rules/kept?uploads", "")).header("x-amz-abort-date"))
                .isEmpty();
    }
}
