package flare.s3;

import static flare.s3.UsersPort.assertError;
import static flare.s3.UsersPort.policy;
import static flare.s3.UsersPort.statement;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Clock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that use MinIO's extensions of the S3 API. */
class MinioRequestsTest {

    private static final String SNOWBALL = "x-amz-meta-snowball-auto-extract";
    private static final String WITH_METADATA = "?list-type=2&metadata=true";
    private static final String ADMIN_AGENT = "MinIO (linux; amd64) madmin-go/3.0.70 mc/RELEASE.2025-08-13T08-35-41Z";
    private static final String METADATA = "<X-Amz-Meta-Shot-By>anna</X-Amz-Meta-Shot-By>";
    private static final String TAGS = "<UserTags>kind=a+b</UserTags>";

    private static final UsersPort users = new UsersPort();

    @AfterAll
    static void close() {
        users.close();
    }

    @Test
    void rejectsTheAdminApiButServesABucketNamedMinio() throws IOException {
        RawClient.Response info = users.nobody.send("GET", "/minio/admin/v3/info?metrics=false", "");
        assertError(info, 501, "NotImplemented");
        assertThat(info.body()).contains("admin API is not available", "`flare status`");
        assertThat(users.root
                        .send("PUT", "/minio/admin/v3/add-user?accessKey=a", "x")
                        .body())
                .contains("`flare user`");
        assertThat(users.root.send("GET", "/minio/admin/v4/tier", "").body()).contains("`flare help`");

        assertThat(users.root.status("PUT", "/minio", "")).isEqualTo(200);
        assertThat(users.root.put("/minio/admin/v3/info")).isEqualTo(200);
        assertError(
                users.root.send("PUT", "/minio/admin/v3/info", "x", "user-agent", ADMIN_AGENT), 501, "NotImplemented");
        assertThat(users.root.send("GET", "/minio/admin/v3/info", "").body()).isEqualTo("body");
        assertThat(users.nobody.get("/minio/admin/v3/info")).isEqualTo(403);
    }

    @Test
    void rejectsAnArchiveThatShouldBeExtracted() throws IOException {
        String archive = users.bucketOf(users.root) + "/snowball.tar";
        RawClient.Response response = users.root.send("PUT", archive, "tar", SNOWBALL, "true");
        assertError(response, 501, "NotImplemented");
        assertThat(response.body()).contains("does not extract archives");
        assertThat(users.root.get(archive)).isEqualTo(404);
        assertThat(users.root.put(archive, SNOWBALL, "false")).isEqualTo(200);
    }

    @Test
    void storesAnArchiveIfTheOperatorIgnoresTheHeader() throws IOException {
        try (TestPort port =
                new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.s3.ignored-headers = [" + SNOWBALL + "]")) {
            assertThat(port.send("PUT", "/object/a.tar", "tar", SNOWBALL, "true")
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE, /dir/, x-minio-force-delete, true",
        "DELETE, /dir/a, x-minio-force-delete, 1",
        "DELETE, /dir/a, x-minio-source-deletemarker, true",
        "PUT, /dir/a, x-minio-source-mtime, 2020-01-02T03:04:05Z",
        "PUT, /dir/a, x-minio-source-etag, e",
        "PUT, /dir/a, x-minio-source-replication-check, true",
        "PUT, /dir/a, x-minio-meta-color, red",
        "PUT, /dir/a, x-minio-made-up, 1",
        "GET, ?list-type=2&prefix=a.zip%2F, x-minio-extract, true",
        "GET, /a.zip/inner, x-minio-extract, true"
    })
    void rejectsHeadersThatWouldChangeTheResult(String method, String target, String header, String value)
            throws IOException {
        String bucket = users.bucketOf(users.root);
        users.root.put(bucket + "/dir/a");

        RawClient.Response response = users.root.send(method, bucket + target, "", header, value);

        assertError(response, 501, "NotImplemented");
        assertThat(response.body()).contains(header);
        assertThat(users.root.send("GET", bucket + "/dir/a", "").body()).isEqualTo("body");
    }

    @Test
    void rejectsAFormThatShouldCreateSeveralObjects() throws IOException {
        String bucket = users.bucketOf(users.root);
        String form = FormUploadTest.form("key", "one", "x-minio-fanout-list", "{}");

        assertError(
                users.root.send("POST", bucket, form, "content-type", FormUploadTest.FORM_TYPE), 501, "NotImplemented");
    }

    @Test
    void acceptsHeadersThatChangeNothing() throws IOException {
        String bucket = users.bucketOf(users.root, "x-minio-force-create", "true");
        String archive = bucket + "/a.zip";

        assertThat(users.root.put(archive, "x-minio-extract", "true")).isEqualTo(200);
        assertThat(users.root.status("GET", archive, "", "x-minio-extract", "true"))
                .isEqualTo(200);
        assertThat(users.root.status("DELETE", archive, "", "x-minio-force-delete", "false"))
                .isEqualTo(204);
        assertThat(users.root.status("DELETE", bucket, "", "x-minio-force-delete", "true"))
                .isEqualTo(204);
    }

    @Test
    void ignoresAHeaderThatTheOperatorLists() throws IOException {
        String header = "x-minio-source-mtime";
        try (TestPort port =
                new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.s3.ignored-headers = " + header)) {
            assertThat(port.send("PUT", "/object/a", "x", header, "2020-01-02T03:04:05Z")
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    private static String bucketWithObject() throws IOException {
        String bucket = users.bucketOf(users.alice);
        assertThat(users.alice.put(
                        bucket + "/photo",
                        "x-amz-meta-shot-by",
                        "anna",
                        "x-amz-meta-no!xml",
                        "x",
                        "x-amz-tagging",
                        "kind=a%20b"))
                .isEqualTo(200);
        return bucket;
    }

    @Test
    void listsMetadataAndTagsOnRequest() throws IOException {
        String bucket = bucketWithObject();
        assertThat(users.alice.send("GET", bucket + WITH_METADATA, "").body())
                .contains(METADATA, TAGS)
                .doesNotContainIgnoringCase("no!xml");
        assertThat(users.alice.send("GET", bucket + "?list-type=2", "").body())
                .contains("<Key>photo</Key>")
                .doesNotContain("UserMetadata", "UserTags");
    }

    @Test
    void listsOnlyTheMetadataAndTagsThatTheCallerMayRead() throws IOException {
        assertThat(listWith("s3:PutObject", "")).doesNotContain("UserMetadata", "UserTags");
        assertThat(listWith("s3:GetObject", "")).contains(METADATA).doesNotContain("UserTags");
        assertThat(listWith("s3:GetObjectTagging", "")).contains(TAGS).doesNotContain("UserMetadata");
    }

    @Test
    void evaluatesConditionsAsForARequestForTheObject() throws IOException {
        String condition = ", 'Condition': {'StringEquals': {'%s': '%s'}}";
        assertThat(listWith("s3:GetObject", condition.formatted("s3:ExistingObjectTag/kind", "a b")))
                .contains(METADATA);
        assertThat(listWith("s3:GetObject", condition.formatted("s3:ExistingObjectTag/kind", "other")))
                .doesNotContain("UserMetadata");
        assertThat(listWith("s3:*", condition.formatted("s3:prefix", "p"))).doesNotContain("UserMetadata", "UserTags");
    }

    /** Returns the listing for a user who may list the bucket and perform one more action. */
    private static String listWith(String action, String condition) throws IOException {
        String bucket = bucketWithObject();
        String carol = "{'CanonicalUser': '" + UsersPort.id('c') + "'}";
        String policy = policy(
                statement(bucket, "Allow", carol, "s3:ListBucket", ""),
                statement(bucket, "Allow", carol, action, condition));
        assertThat(users.alice.status("PUT", bucket + "?policy", policy)).isEqualTo(204);
        String listing = users.carol
                .send("GET", bucket + WITH_METADATA + "&prefix=p", "")
                .body();
        assertThat(listing).contains("<Key>photo</Key>");
        return listing;
    }
}
