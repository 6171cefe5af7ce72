package flare.s3;

import static flare.s3.SignedClient.request;
import static flare.s3.SignedClient.with;
import static flare.s3.SignedClient.without;
import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.Payload;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the additional elements of error documents, and the headers that every response has. */
class ErrorDocumentsTest {

    private static final Pattern ELEMENT = Pattern.compile("<([A-Za-z0-9-]+)>([^<]*)</");
    private static final String MD5_OF_ABC = "kAFQmDzST7DWlj99KOF/cg==";
    private static final String MD5_OF_NOTHING = "1B2M2Y8AsgTpgAmY7PhCfg==";

    private static LiveStore store;
    private static SignedClient client;
    private static String upload;

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        store = new LiveStore(directory);
        client = store.client();
        assertThat(client.put("/shop", "").status()).isEqualTo(200);
        assertThat(client.put("/shop/notes", "0123456789").status()).isEqualTo(200);
        upload = elements(client.call("POST", "/shop/clip?uploads", "")).getOrDefault("UploadId", "");
        assertThat(client.put("/shop/clip?partNumber=1&uploadId=" + upload, "abc")
                        .status())
                .isEqualTo(200);
        assertThat(client.put("/shop/clip?partNumber=2&uploadId=" + upload, "abc")
                        .status())
                .isEqualTo(200);
    }

    @AfterAll
    static void close() {
        store.close();
    }

    private static Map<String, String> elements(RawClient.Response response) {
        Map<String, String> elements = new LinkedHashMap<>();
        Matcher found = ELEMENT.matcher(response.body());
        while (found.find()) {
            elements.put(found.group(1), text(found.group(2)));
        }
        return elements;
    }

    private static String text(String xml) {
        return xml.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&");
    }

    /** @param named the expected elements as {@code name=value}, separated by ", " */
    private static void assertDetails(RawClient.Response response, int status, String code, String named) {
        Map<String, String> elements = elements(response);
        assertThat(elements).containsEntry("Code", code);
        assertThat(response.status()).isEqualTo(status);
        for (String pair : named.split(", ", -1)) {
            int equals = pair.indexOf('=');
            assertThat(elements).containsEntry(pair.substring(0, equals), pair.substring(equals + 1));
        }
        assertThat(elements)
                .containsEntry("RequestId", response.header("x-amz-request-id"))
                .containsEntry("HostId", response.header("x-amz-id-2"));
    }

    @Test
    void everyResponseHasHostId() throws IOException {
        String host = client.get("/shop/notes").header("x-amz-id-2");
        assertThat(host).isNotBlank().isEqualTo(client.get("/shop/none").header("x-amz-id-2"));
        try (RawClient raw = new RawClient(store.port())) {
            RawClient.Response unparsed =
                    raw.send("GET / HTTP/9.9\r\nHost: x\r\n\r\n").response();
            assertThat(elements(unparsed)).containsEntry("HostId", host);
            assertThat(unparsed.header("x-amz-id-2")).isEqualTo(host);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET    | /none                          | 404 | NoSuchBucket         | BucketName=none, Message=The specified bucket does not exist",
                "GET    | /none/key                      | 404 | NoSuchBucket         | BucketName=none",
                "GET    | /shop?policy                   | 404 | NoSuchBucketPolicy   | BucketName=shop",
                "DELETE | /shop                          | 409 | BucketNotEmpty       | BucketName=shop",
                "GET    | /NO                            | 400 | InvalidBucketName    | BucketName=NO",
                "GET    | /shop/a%20%3Cb%3E              | 404 | NoSuchKey            | Key=a <b>",
                "GET    | /shop/a%01b                    | 404 | NoSuchKey            | Key=a\u00ef\u00bf\u00bdb",
                "GET    | /shop/notes?versionId=00000000000000ff | 404 | NoSuchVersion | Key=notes, VersionId=00000000000000ff",
                "GET    | /shop/notes?versionId=nonsense | 400 | InvalidArgument      | ArgumentName=versionId, ArgumentValue=nonsense",
                "GET    | /shop/clip?uploadId=00000000000000ff | 404 | NoSuchUpload   | UploadId=00000000000000ff",
                "GET    | /shop?max-keys=some            | 400 | InvalidArgument      | ArgumentName=max-keys, ArgumentValue=some",
                "GET    | /shop/notes?partNumber=7       | 416 | InvalidPartNumber    | PartNumberRequested=7, ActualPartCount=1",
                "PATCH  | /                              | 405 | MethodNotAllowed     | Method=PATCH, ResourceType=SERVICE",
                "PATCH  | /shop                          | 405 | MethodNotAllowed     | Method=PATCH, ResourceType=BUCKET",
                "PATCH  | /shop/notes                    | 405 | MethodNotAllowed     | Method=PATCH, ResourceType=OBJECT"
            })
    void namesTheOffendingResourceOrArgument(String method, String target, int status, String code, String named)
            throws IOException {
        assertDetails(client.call(method, target, ""), status, code, named);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET | if-match                 | other          | 412 | PreconditionFailed | Condition=If-Match",
                "GET | if-unmodified-since      | Fri, 01 Jan 1999 00:00:00 GMT | 412 | PreconditionFailed | Condition=If-Unmodified-Since",
                "GET | range                    | bytes=90-99    | 416 | InvalidRange       | RangeRequested=bytes=90-99, ActualObjectSize=10",
                "PUT | if-none-match            | *              | 412 | PreconditionFailed | Condition=If-None-Match",
                "PUT | if-match                 | other          | 412 | PreconditionFailed | Condition=If-Match",
                "PUT | content-md5              | nonsense       | 400 | InvalidDigest      | Content-MD5=nonsense",
                "PUT | content-md5              | " + MD5_OF_NOTHING + " | 400 | BadDigest | ExpectedDigest="
                        + MD5_OF_NOTHING + ", CalculatedDigest=" + MD5_OF_ABC,
                "PUT | x-amz-write-offset-bytes | 5              | 501 | NotImplemented     | Header=x-amz-write-offset-bytes",
                "PUT | x-amz-copy-source        | /shop/missing  | 404 | NoSuchKey          | Key=missing",
                "PUT | x-amz-copy-source        | /gone/missing  | 404 | NoSuchBucket       | BucketName=gone"
            })
    void namesTheHeader(String method, String header, String value, int status, String code, String named)
            throws IOException {
        assertDetails(
                client.call(method, "/shop/notes", method.equals("PUT") ? "abc" : "", header, value),
                status,
                code,
                named);
    }

    @Test
    void explainsWhyHeaderIsNotImplemented() throws IOException {
        Map<String, String> elements = elements(client.put("/shop/x", "abc", "x-amz-website-redirect-location", "/y"));
        assertThat(elements.get("additionalMessage")).isEqualTo(elements.get("Message"));
    }

    @Test
    void namesFailedCopySourceCondition() throws IOException {
        assertDetails(
                client.put("/shop/x", "", "x-amz-copy-source", "/shop/notes", "x-amz-copy-source-if-match", "other"),
                412,
                "PreconditionFailed",
                "Condition=x-amz-copy-source-If-Match");
    }

    @Test
    void namesInvalidPart() throws IOException {
        String etag = "900150983cd24fb0d6963f7d28e17f72";
        String target = "/shop/clip?uploadId=" + upload;
        assertDetails(
                client.call("POST", target, complete(etag, 1, 2)),
                400,
                "EntityTooSmall",
                "ProposedSize=3, MinSizeAllowed=5242880, PartNumber=1, ETag=" + etag);
        assertDetails(
                client.call("POST", target, complete(etag, 1, 7)),
                400,
                "InvalidPart",
                "UploadId=" + upload + ", PartNumber=7, ETag=" + etag);
    }

    private static String complete(String etag, int... parts) {
        StringBuilder document = new StringBuilder("<CompleteMultipartUpload>");
        for (int part : parts) {
            document.append("<Part><PartNumber>" + part + "</PartNumber><ETag>" + etag + "</ETag></Part>");
        }
        return document + "</CompleteMultipartUpload>";
    }

    @Test
    void namesTheTag() throws IOException {
        String long129 = "k".repeat(129);
        assertDetails(
                client.put("/shop/x", "abc", "x-amz-tagging", long129 + "=v"),
                400,
                "InvalidTag",
                "TagKey=" + long129 + ", TagValue=v");
    }

    /** The canonical request and the string to sign show a client what changed after it signed. */
    @Test
    void signatureMismatchIncludesStringToSign() throws IOException {
        WireRequest signed = client.signed(
                request("GET", "/shop/notes?x=a%20b", 0, "accept-encoding", "identity"), Payload.UNSIGNED);
        WireRequest proxied = with(with(signed, "host", "127.0.0.1"), "accept-encoding", "gzip");
        RawClient.Response response = client.send(proxied, "");
        Map<String, String> elements = elements(response);

        assertDetails(response, 403, "SignatureDoesNotMatch", "AWSAccessKeyId=root");
        assertThat(elements.get("CanonicalRequest"))
                .startsWith("GET\n/shop/notes\nx=a%20b\naccept-encoding:gzip\nhost:127.0.0.1\n")
                .endsWith("\nUNSIGNED-PAYLOAD");
        assertThat(elements.get("StringToSign"))
                .startsWith("AWS4-HMAC-SHA256\n")
                .contains("/us-east-1/s3/aws4_request\n");
        assertThat(SignedClient.authorization(signed)).endsWith("Signature=" + elements.get("SignatureProvided"));
        for (String text : new String[] {"StringToSign", "CanonicalRequest"}) {
            byte[] bytes = HexFormat.ofDelimiter(" ").parseHex(elements.get(text + "Bytes"));
            assertThat(new String(bytes, StandardCharsets.UTF_8)).isEqualTo(elements.get(text));
        }
        assertThat(elements.get("Message")).contains("'127.0.0.1'", "(accept-encoding, host, ", "root");
    }

    @Test
    void revealsNeitherSecretNorCorrectSignature() throws IOException {
        WireRequest right = client.signed(request("GET", "/shop/notes", 0), Payload.UNSIGNED);
        String authorization = SignedClient.authorization(right);
        String signature = authorization.substring(authorization.indexOf("Signature=") + "Signature=".length());
        String forged = "0".repeat(signature.length());
        RawClient.Response response =
                client.send(with(right, "authorization", authorization.replace(signature, forged)), "");
        assertThat(response.status()).isEqualTo(403);
        assertThat(response.body()).contains(forged).doesNotContain(signature, SignedClient.SECRET_TEXT);
    }

    /** Simulates a proxy that removes Accept-Encoding. */
    @Test
    void reportsSignedHeaderThatIsMissing() throws IOException {
        WireRequest signed =
                client.signed(request("GET", "/shop/notes", 0, "accept-encoding", "identity"), Payload.UNSIGNED);
        Map<String, String> elements = elements(client.send(without(signed, "accept-encoding"), ""));
        assertThat(elements).containsEntry("Code", "SignatureDoesNotMatch");
        assertThat(elements.get("Message")).contains("accept-encoding", "The client must send it");
        assertThat(elements.get("CanonicalRequest")).contains("\naccept-encoding:\n");
    }

    @Test
    void namesHeadersThatAreNotSigned() throws IOException {
        WireRequest signed = client.signed(request("GET", "/shop/notes", 0), Payload.UNSIGNED);
        WireRequest more = with(with(signed, "x-amz-meta-b", "1"), "x-amz-acl", "private");
        assertThat(elements(client.send(more, "")))
                .containsEntry("Code", "AccessDenied")
                .containsEntry("HeadersNotSigned", "x-amz-acl, x-amz-meta-b");
    }

    @Test
    void reportsWhenUrlExpired() throws IOException {
        Instant signedAt = Instant.now().minusSeconds(100).truncatedTo(java.time.temporal.ChronoUnit.SECONDS);
        Signer signer = new Signer(SignedClient.KEY, SignedClient.SECRET, SignedClient.REGION);
        WireRequest url = signer.presign(request("GET", "/shop/notes", 0), signedAt, Duration.ofSeconds(60));
        RawClient.Response response = client.send(url, "");
        assertDetails(response, 403, "AccessDenied", "X-Amz-Expires=60, Expires=" + signedAt.plusSeconds(60));
        assertThat(Instant.parse(elements(response).get("ServerTime"))).isAfter(signedAt.plusSeconds(60));
    }

    /** A HEAD response has no body, so boto3 uses this header to retry with the correct region. */
    @Test
    void everyBucketOrObjectResponseHasRegionHeader() throws IOException {
        Signer elsewhere = new Signer(SignedClient.KEY, SignedClient.SECRET, "eu-west-1");
        for (String method : new String[] {"HEAD", "GET"}) {
            for (String target : new String[] {"/shop", "/shop/notes", "/shop/none", "/none"}) {
                WireRequest plain = request(method, target, 0);
                for (WireRequest sent : new WireRequest[] {
                    plain,
                    elsewhere.sign(plain, Payload.UNSIGNED, Instant.now()),
                    client.signed(plain, Payload.UNSIGNED)
                }) {
                    assertThat(client.send(sent, "").header("x-amz-bucket-region"))
                            .as("%s %s", method, target)
                            .isEqualTo("us-east-1");
                }
            }
        }
        assertThat(client.get("/").headers()).doesNotContainKey("x-amz-bucket-region");
        assertThat(elements(
                        client.send(elsewhere.sign(request("GET", "/shop", 0), Payload.UNSIGNED, Instant.now()), "")))
                .containsEntry("Region", "us-east-1");
    }

    @Test
    void namesTheResourceOfABucket() throws IOException {
        RawClient.Response head = client.call("HEAD", "/shop", "");
        assertThat(head.header("x-amz-bucket-arn")).isEqualTo("arn:aws:s3:::shop");
        assertThat(head.header("x-amz-access-point-alias")).isEqualTo("false");
        assertThat(client.put("/shop", "").header("x-amz-bucket-arn")).isEqualTo("arn:aws:s3:::shop");
        for (String parameter : new String[] {"max-buckets=20", "prefix=s", "bucket-region=us-east-1"}) {
            assertThat(elements(client.get("/?" + parameter)))
                    .containsEntry("BucketRegion", "us-east-1")
                    .containsEntry("BucketArn", "arn:aws:s3:::shop");
        }
        assertThat(client.get("/").body()).contains("<Name>shop</Name>").doesNotContain("BucketRegion");
    }

    @Test
    void reportsAllowedMethods() throws IOException {
        assertThat(client.call("PATCH", "/", "").header("allow")).isEqualTo("GET");
        assertThat(client.call("PATCH", "/shop", "").header("allow"))
                .isEqualTo("DELETE, GET, HEAD, OPTIONS, POST, PUT");
    }
}
