package flare.s3;

import static flare.s3.SignedPort.assertError;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that error codes and the end markers of listings match S3's. */
class ErrorCodesTest {

    private static final String ELEVEN_TAGS = "a=&b=&c=&d=&e=&f=&g=&h=&i=&j=&k=";

    private static LiveStore store;
    private static SignedClient client;
    private static String upload;

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        store = new LiveStore(directory);
        client = store.client();
        client.put("/shop", "");
        assertThat(client.put("/shop/notes", "0123456789").status()).isEqualTo(200);
        upload = begun("/shop/clip");
        for (int part = 1; part <= 3; part++) {
            client.put("/shop/clip?partNumber=" + part + "&uploadId=" + upload, "abc");
        }
    }

    @AfterAll
    static void close() {
        store.close();
    }

    private static String begun(String target) throws IOException {
        return element(client.call("POST", target + "?uploads", ""), "UploadId");
    }

    private static String element(RawClient.Response response, String name) {
        Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(response.body());
        assertThat(found.find()).as("%s in %s", name, response.body()).isTrue();
        return found.group(1);
    }

    private static List<String> all(RawClient.Response response, String name) {
        List<String> values = new ArrayList<>();
        Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(response.body());
        while (found.find()) {
            values.add(found.group(1));
        }
        return values;
    }

    @ParameterizedTest
    @CsvSource({
        "x-amz-tagging, shelf=1&shelf=2, InvalidArgument",
        "x-amz-tagging, " + ELEVEN_TAGS + ", BadRequest",
        "x-amz-copy-source, shop/50%off.txt, InvalidArgument"
    })
    void rejectsPutWithErrorCodeOfInvalidHeader(String header, String value, String code) throws IOException {
        assertError(client.put("/shop/x", "", header, value), 400, code);
    }

    @ParameterizedTest
    @CsvSource({
        "bytes=0-100, InvalidArgument",
        "bytes=9-10, InvalidArgument",
        "bytes=10-10, InvalidRequest",
        "bytes=100-200, InvalidRequest"
    })
    void rejectsCopyRangeOutsideSource(String range, String code) throws IOException {
        assertError(
                client.put(
                        "/shop/clip?partNumber=9&uploadId=" + upload,
                        "",
                        "x-amz-copy-source",
                        "/shop/notes",
                        "x-amz-copy-source-range",
                        range),
                400,
                code);
    }

    @Test
    void rejectsRequestsWithoutRequiredArguments() throws IOException {
        assertError(client.get("/shop/notes?attributes"), 400, "InvalidRequest");
        client.put("/acls", "", "x-amz-object-ownership", "ObjectWriter");
        assertError(client.put("/acls?acl", ""), 400, "MissingSecurityHeader");
        for (String document : new String[] {"", "<CompleteMultipartUpload></CompleteMultipartUpload>"}) {
            assertError(client.call("POST", "/shop/clip?uploadId=" + upload, document), 400, "InvalidRequest");
        }
        assertError(client.get("/shop?uploads&key-marker=a&upload-id-marker=x"), 400, "InvalidArgument");
    }

    /** A client that checks only the status of DeleteObjects must see the error. */
    @Test
    void rejectsDeleteObjectsInMissingBucket() throws IOException {
        String document = "<Delete><Object><Key>a</Key></Object><Object><Key>b</Key></Object></Delete>";
        String md5 = Base64.getEncoder().encodeToString(md5(document));
        assertError(client.call("POST", "/none?delete", document, "content-md5", md5), 404, "NoSuchBucket");
        assertThat(client.call("POST", "/shop?delete", document, "content-md5", md5)
                        .status())
                .isEqualTo(200);
    }

    private static byte[] md5(String text) {
        try {
            return MessageDigest.getInstance("MD5").digest(SignedClient.bytes(text));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "multipart/form-data; boundary=\"\" | 400 | MalformedPOSTRequest",
                "multipart/form-data               | 400 | MalformedPOSTRequest",
                "multipart/form-data; boundary=a b | 400 | MalformedPOSTRequest",
                "text/plain                        | 412 | PreconditionFailed"
            })
    void rejectsMalformedForms(String type, int status, String code) throws IOException {
        assertError(client.call("POST", "/shop", "--a\r\n", "content-type", type), status, code);
    }

    @Test
    void doesNotImplementCompressedTransfer() throws IOException {
        try (RawClient raw = new RawClient(store.port())) {
            RawClient.Response response = raw.send(
                            RawClient.head("PUT /shop/x", "Transfer-Encoding: gzip, chunked") + "0\r\n\r\n")
                    .response();
            assertError(response, 501, "NotImplemented");
            assertThat(raw.closed()).isTrue();
        }
    }

    @Test
    void listPartsTerminatesForEveryPagingStyle() throws IOException {
        List<String> untilNotTruncated = new ArrayList<>();
        String marker = "0";
        for (boolean more = true; more; ) {
            RawClient.Response page =
                    client.get("/shop/clip?max-parts=2&uploadId=" + upload + "&part-number-marker=" + marker);
            untilNotTruncated.addAll(all(page, "PartNumber"));
            marker = element(page, "NextPartNumberMarker");
            more = element(page, "IsTruncated").equals("true");
        }
        assertThat(untilNotTruncated).containsExactly("1", "2", "3");
        assertThat(marker).isEqualTo("3");

        List<String> untilNoMarker = new ArrayList<>();
        marker = "0";
        do {
            RawClient.Response page =
                    client.get("/shop/clip?max-parts=2&uploadId=" + upload + "&part-number-marker=" + marker);
            untilNoMarker.addAll(all(page, "PartNumber"));
            marker = element(page, "NextPartNumberMarker");
        } while (!marker.equals("0"));
        assertThat(untilNoMarker).containsExactly("1", "2", "3");
    }

    /** Includes common prefixes, which have no upload id to continue from. */
    @Test
    void listUploadsTerminatesForEveryPagingStyle() throws IOException {
        client.put("/loops", "");
        for (String key : new String[] {"a", "a", "b/1", "b/2", "c", "d/1"}) {
            begun("/loops/" + key);
        }
        for (int size : new int[] {1, 2, 3, 1000}) {
            assertThat(uploads(size, true)).containsExactly("a", "a", "b/", "c", "d/");
            assertThat(uploads(size, false)).containsExactly("a", "a", "b/", "c", "d/");
        }
    }

    /** @param byFlag true to page while IsTruncated is set, false to page while there is a marker */
    private static List<String> uploads(int size, boolean byFlag) throws IOException {
        List<String> found = new ArrayList<>();
        String key = "";
        String id = "";
        while (true) {
            RawClient.Response page = client.get("/loops?uploads&delimiter=/&max-uploads=" + size + "&key-marker=" + key
                    + "&upload-id-marker=" + id);
            List<String> both = new ArrayList<>(all(page, "Key"));
            both.addAll(all(page, "Prefix").subList(1, all(page, "Prefix").size()));
            both.sort(null);
            found.addAll(both);
            key = element(page, "NextKeyMarker");
            id = element(page, "NextUploadIdMarker");
            if (byFlag ? element(page, "IsTruncated").equals("false") : key.isEmpty()) {
                return found;
            }
        }
    }

    @Test
    void objectAttributesReportLastPartMarker() throws IOException {
        String target = "/shop/one?uploadId=" + begun("/shop/one");
        String etag = client.put(target + "&partNumber=1", "abc").header("etag");
        client.call(
                "POST",
                target,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                        + "</ETag></Part></CompleteMultipartUpload>");
        String[] requested = {"x-amz-object-attributes", "ObjectParts"};
        assertThat(element(client.get("/shop/one?attributes", requested), "NextPartNumberMarker"))
                .isEqualTo("1");
    }

    @Test
    void rangeOfWholeObjectHasChecksum() throws IOException {
        client.put("/shop/sum", "abc", "x-amz-checksum-crc32", "NSRBwg==");
        RawClient.Response whole = client.get("/shop/sum", "range", "bytes=0-2", "x-amz-checksum-mode", "ENABLED");
        assertThat(whole.status()).isEqualTo(206);
        assertThat(whole.header("x-amz-checksum-crc32")).isEqualTo("NSRBwg==");
        assertThat(client.get("/shop/sum", "range", "bytes=0-1", "x-amz-checksum-mode", "ENABLED")
                        .headers())
                .doesNotContainKey("x-amz-checksum-crc32");
    }

    /** Clients read the object size from this header. */
    @Test
    void headReturnsContentLengthOfEmptyObject() throws IOException {
        client.put("/shop/empty", "");
        assertThat(client.call("HEAD", "/shop/empty", "").header("content-length"))
                .isEqualTo("0");
        assertThat(client.call("HEAD", "/shop/notes", "").header("content-length"))
                .isEqualTo("10");
    }
}
