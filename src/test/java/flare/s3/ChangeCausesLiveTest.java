package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import flare.sync.events.listen.FeedPage;
import flare.util.Hashes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each S3 operation reaches the change log with its kind and its cause. */
@Tag("slow")
class ChangeCausesLiveTest {
    private static final String TAGS = "<Tagging><TagSet><Tag><Key>a</Key><Value>1</Value></Tag></TagSet></Tagging>";
    private static final String RETENTION =
            "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>2999-01-01T00:00:00Z</RetainUntilDate></Retention>";

    private final List<String> expected = new ArrayList<>();

    @Test
    void recordsEveryOperationAlsoAfterARestart(@TempDir Path directory) throws Exception {
        try (LiveStore store = new LiveStore(directory)) {
            SignedClient client = store.client();
            ok(client.put(
                    "/logged",
                    "",
                    "x-amz-bucket-object-lock-enabled",
                    "true",
                    "x-amz-object-ownership",
                    "ObjectWriter"));
            ok(client.put(
                    "/logged?flare-feed",
                    "<ChangeFeedConfiguration><Retention>1h</Retention></ChangeFeedConfiguration>"));
            expect("put", client.put("/logged/a", "content"));
        }
        try (LiveStore store = new LiveStore(directory)) {
            SignedClient client = store.client();
            create(client);
            update(client);
            assertThat(client.put("/logged/a", "rejected", "if-none-match", "*").status())
                    .isEqualTo(412);
            String marker = expect("delete-marker-created", client.call("DELETE", "/logged/b", ""))
                    .header("x-amz-version-id");
            String delete = "<Delete><Object><Key>b</Key><VersionId>" + marker + "</VersionId></Object></Delete>";
            String md5 = Base64.getEncoder().encodeToString(Hashes.md5().digest(SignedClient.bytes(delete)));
            expect("delete", client.call("POST", "/logged?delete", delete, "content-md5", md5));

            FeedPage page = new ObjectMapper()
                    .readValue(ok(client.get("/logged?changes")).body(), FeedPage.class);
            assertThat(page.changes())
                    .map(change -> change.type() + " " + change.requestId())
                    .isEqualTo(expected);
            assertThat(page.changes()).allMatch(change -> "root".equals(change.user()));
        }
    }

    private void create(SignedClient client) throws IOException {
        expect("put", client.put("/logged/streamed", "x".repeat(2 << 20)));
        expect(
                "post",
                client.call(
                        "POST",
                        "/logged",
                        FormUploadTest.form(),
                        "content-type",
                        "multipart/form-data; boundary=edge"));
        expect("copy", client.put("/logged/b", "", "x-amz-copy-source", "logged/a"));
        expect(
                "copy",
                client.put(
                        "/logged/rewritten",
                        "",
                        "x-amz-copy-source",
                        "logged/a",
                        "x-amz-server-side-encryption",
                        "AES256"));
        String upload = "/logged/parts?uploadId="
                + ok(client.call("POST", "/logged/parts?uploads", ""))
                        .body()
                        .replaceAll("(?s).*<UploadId>|</UploadId>.*", "");
        String etag = ok(client.put(upload + "&partNumber=1", "part")).header("etag");
        expect(
                "complete-multipart-upload",
                client.call(
                        "POST",
                        upload,
                        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                                + "</ETag></Part></CompleteMultipartUpload>"));
    }

    private void update(SignedClient client) throws IOException {
        expect("put-tagging", client.put("/logged/a?tagging", TAGS));
        expect("delete-tagging", client.call("DELETE", "/logged/a?tagging", ""));
        expect("put-tagging", client.put("/logged/a?tagging", "<Tagging><TagSet/></Tagging>"));
        expect("put-acl", client.put("/logged/a?acl", "", "x-amz-acl", "private"));
        expect("put-retention", client.put("/logged/a?retention", RETENTION));
        expect("put-legal-hold", client.put("/logged/a?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>"));
    }

    private RawClient.Response expect(String type, RawClient.Response response) {
        expected.add(type + " " + response.header("x-amz-request-id"));
        return ok(response);
    }

    private static RawClient.Response ok(RawClient.Response response) {
        assertThat(response.status()).as(response.body()).isBetween(200, 204);
        return response;
    }
}
