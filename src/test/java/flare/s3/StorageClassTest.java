package flare.s3;

import static flare.s3.SignedPort.assertError;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that storage classes and website redirects are stored and returned as sent, and not inherited by copies. */
class StorageClassTest {

    private static final String CLASS = "x-amz-storage-class";
    private static final String REDIRECT = "x-amz-website-redirect-location";

    private static LiveStore store;
    private static SignedClient client;

    @BeforeAll
    static void open(@TempDir Path directory) throws IOException {
        store = new LiveStore(directory.resolve("data"));
        client = store.client();
        done(client.put("/object/rare", "x", CLASS, "STANDARD_IA", REDIRECT, "/elsewhere", "x-amz-meta-a", "b"));
        done(client.put("/object/plain", "x", CLASS, "STANDARD"));
    }

    @AfterAll
    static void close() {
        store.close();
    }

    private static void done(RawClient.Response response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private static void assertHeaders(String target, String storageClass, String redirect) throws IOException {
        RawClient.Response head = client.call("HEAD", target, "");
        assertThat(head.header(CLASS)).isEqualTo(storageClass);
        assertThat(head.header(REDIRECT)).isEqualTo(redirect);
    }

    @Test
    void listingsAndAttributesReturnStorageClass() throws IOException {
        assertHeaders("/object/rare", "STANDARD_IA", "/elsewhere");
        assertHeaders("/object/plain", "", "");
        for (String listing : new String[] {"/object?list-type=2&prefix=", "/object?versions&prefix="}) {
            assertThat(client.get(listing + "rare").body()).contains("<StorageClass>STANDARD_IA</StorageClass>");
            assertThat(client.get(listing + "plain").body()).contains("<StorageClass>STANDARD</StorageClass>");
        }
        assertThat(client.get("/object/rare?attributes", "x-amz-object-attributes", "StorageClass")
                        .body())
                .contains("<StorageClass>STANDARD_IA</StorageClass>");
    }

    @Test
    void copiesUseOnlyValuesFromTheirOwnRequest() throws IOException {
        done(client.put("/object/copy", "", "x-amz-copy-source", "/object/rare"));
        assertHeaders("/object/copy", "", "");
        assertThat(client.call("HEAD", "/object/copy", "").header("x-amz-meta-a"))
                .isEqualTo("b");
        done(client.put("/object/copy", "", "x-amz-copy-source", "/object/copy", CLASS, "GLACIER_IR"));
        assertHeaders("/object/copy", "GLACIER_IR", "");
        String[] replaced = {
            "x-amz-copy-source", "/object/rare", "x-amz-metadata-directive", "REPLACE", REDIRECT, "https://example.com/"
        };
        done(client.put("/object/copy", "", replaced));
        assertHeaders("/object/copy", "", "https://example.com/");
    }

    @Test
    void multipartUploadsKeepTheirInitialStorageClass() throws IOException {
        RawClient.Response begun = client.call("POST", "/object/parts?uploads", "", CLASS, "ONEZONE_IA");
        Matcher id = Pattern.compile("<UploadId>(.*?)</UploadId>").matcher(begun.body());
        assertThat(id.find()).isTrue();
        String upload = "/object/parts?uploadId=" + id.group(1);
        String etag = client.put(upload + "&partNumber=1", "x").header("etag");
        assertThat(client.get(upload).body()).contains("<StorageClass>ONEZONE_IA</StorageClass>");
        assertThat(client.get("/object?uploads").body()).contains("<StorageClass>ONEZONE_IA</StorageClass>");
        done(client.call("POST", upload, """
                <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag></Part></CompleteMultipartUpload>
                """.formatted(etag)));
        assertHeaders("/object/parts", "ONEZONE_IA", "");
    }

    @Test
    void rejectsUnsupportedClassesAndInvalidRedirects() throws IOException {
        assertError(client.put("/object/odd", "x", CLASS, "GLACIER"), 400, "InvalidStorageClass");
        assertError(client.put("/object/odd", "x", CLASS, "standard"), 400, "InvalidStorageClass");
        assertError(client.put("/object/odd", "x", REDIRECT, "example.com"), 400, "InvalidRedirectLocation");
        assertError(client.get("/object/odd"), 404, "NoSuchKey");
    }
}
