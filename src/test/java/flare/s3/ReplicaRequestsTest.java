package flare.s3;

import static flare.s3.UsersPort.assertError;
import static flare.s3.UsersPort.policy;
import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.model.replica.ReplicaHeader;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests replica writes against a real server, including the permissions of invariant RP2. */
@Tag("slow")
class ReplicaRequestsTest {

    private static final String HEADER = ReplicaHeader.NAME;
    private static final String STATUS = "x-amz-replication-status";
    private static final String ID = "9b2d6f0e-5c1a-4e7b-8d3f-0a1b2c3d4e5f";
    private static final String REPLICA = "provenance=imported&time=1500000000123&id=" + ID;
    private static final String MARK = "<Import><Source>http://old.example.com:9000/a&amp;b</Source></Import>";
    private static final String LOCK = "&mode=COMPLIANCE&until=32472144000000&hold=ON";
    private static final String ALL = "{'Effect': 'Allow', 'Action': '%s', 'Resource': '*'}";

    private static LiveStore store;
    private static SignedClient root;

    @BeforeAll
    static void start(@TempDir Path directory) {
        store = new LiveStore(directory);
        root = store.client();
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    @Test
    void clientsSeeTheIdTimeEtagAndHeadersOfTheSource() throws IOException {
        String key = importing("/plain") + "/key";
        String header = REPLICA + "&etag=source-3&h.content-type=text%2Fplain&h.x-amz-meta-name=Jos%C3%A9" + LOCK;
        RawClient.Response put = root.put(
                key,
                "x".repeat(10_000),
                HEADER,
                header,
                "x-amz-tagging",
                "a=1",
                "x-amz-server-side-encryption",
                "AES256");
        assertThat(put.header("x-amz-version-id")).isEqualTo(ID);
        assertThat(root.put(key, "newer").status()).isEqualTo(200);
        assertError(root.put(key, "y".repeat(10_000), HEADER, header), 409, "ReplicaExists");
        assertError(root.put(key, "other", HEADER, REPLICA), 409, "ReplicaConflict");

        RawClient.Response read = root.get(key + "?versionId=" + ID, "if-match", "\"source-3\"");
        assertThat(read.body()).isEqualTo("x".repeat(10_000));
        assertThat(read.headers())
                .containsEntry("last-modified", "Fri, 14 Jul 2017 02:40:00 GMT")
                .containsEntry("content-type", "text/plain")
                .containsEntry("x-amz-meta-name", "=?UTF-8?Q?Jos=C3=A9?=")
                .containsEntry("x-amz-object-lock-retain-until-date", "2999-01-01T00:00:00Z");
        assertThat(root.get("/plain?versions").body())
                .contains("<LastModified>2017-07-14T02:40:00.123Z<")
                .doesNotContain("Provenance");
        RawClient.Response listing = root.get("/plain?versions&metadata=true");
        assertThat(listing.header("x-flare-replica")).isEqualTo("1");
        assertThat(listing.body())
                .containsOnlyOnce("<Provenance>imported</Provenance><Order>1500000000123</Order>")
                .contains(
                        "<UserTags>a=1</UserTags>",
                        "<X-Amz-Object-Lock-Mode>COMPLIANCE<",
                        "<X-Amz-Object-Lock-Legal-Hold>ON<",
                        "<X-Amz-Server-Side-Encryption>AES256<");

        assertThat(root.put("/plain/copy", "", "x-amz-copy-source", key + "?versionId=" + ID)
                        .status())
                .isEqualTo(200);
        assertThat(root.get("/plain?versions&metadata=true&prefix=copy").body())
                .contains("<Key>copy</Key>")
                .doesNotContain("Provenance", "2017-");
    }

    @Test
    void completesAMultipartReplicaOnceAndAcceptsARetry() throws IOException {
        String key = importing("/parts") + "/key";
        String header = REPLICA + "&etag=source-1&h.content-language=de&mode=GOVERNANCE&until=1000";
        String upload = key + "?uploadId="
                + root.call("POST", key + "?uploads", "", HEADER, header)
                        .body()
                        .replaceAll("(?s).*<UploadId>(.*)</UploadId>.*", "$1");
        assertError(root.put(upload + "&partNumber=1", "part", HEADER, header), 501, "NotImplemented");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + root.put(upload + "&partNumber=1", "part").header("etag")
                + "</ETag></Part></CompleteMultipartUpload>";
        for (int attempt = 0; attempt < 2; attempt++) {
            RawClient.Response completed = root.call("POST", upload, parts, HEADER, header);
            assertThat(completed.body()).contains("source-1");
            assertThat(completed.header("x-amz-version-id")).isEqualTo(ID);
        }
        assertThat(root.get(key).headers())
                .containsEntry("etag", "\"source-1\"")
                .containsEntry("content-language", "de")
                .containsEntry("x-amz-object-lock-mode", "GOVERNANCE");
    }

    @Test
    void addsAMarkerAndAmendsAndRemovesImportedVersions() throws IOException {
        String key = importing("/changes") + "/key";
        String marker = "provenance=imported&time=1500000000124&id=the-id-of-a-marker";
        assertThat(root.put(key, "data", HEADER, REPLICA).status()).isEqualTo(200);
        assertThat(root.call("DELETE", key, "", HEADER, marker).headers())
                .containsEntry("x-amz-delete-marker", "true")
                .containsEntry("x-amz-version-id", "the-id-of-a-marker");
        assertError(root.get(key), 404, "NoSuchKey");
        assertError(root.call("DELETE", key + "?versionId=" + ID, "", HEADER, marker), 400, "InvalidArgument");
        assertThat(root.call("DELETE", key + "?versionId=the-id-of-a-marker", "", HEADER, marker)
                        .status())
                .isEqualTo(204);

        String amend = key + "?flare-replica&versionId=" + ID;
        String governed = REPLICA + "&mode=GOVERNANCE&until=32472144000000";
        assertError(root.put(amend, ""), 400, "InvalidRequest");
        assertThat(root.put(amend, "", HEADER, governed, "x-amz-tagging", "b=2").header("x-amz-object-lock-mode"))
                .isEqualTo("GOVERNANCE");
        assertThat(root.get(key + "?tagging").body()).contains("<Key>b</Key>");
        assertError(
                root.call(
                        "DELETE",
                        key + "?versionId=" + ID,
                        "",
                        HEADER,
                        REPLICA,
                        "x-amz-bypass-governance-retention",
                        "true"),
                403,
                "AccessDenied");
        assertThat(root.get(key).body()).isEqualTo("data");
    }

    @Test
    void acceptsReplicasOnlyWhileTheBucketHasTheMark() throws IOException {
        importing("/marked");
        assertThat(root.get("/marked?flare-import").body()).contains("9000/a&amp;b</Source>");
        assertError(root.put("/marked?flare-import", "<Import><Source/></Import>"), 400, "MalformedXML");
        assertThat(root.call("DELETE", "/marked?flare-import", "").status()).isEqualTo(204);
        assertError(root.get("/marked?flare-import"), 404, "NoSuchConfiguration");
        assertError(root.put("/marked/key", "data", HEADER, REPLICA), 409, "InvalidBucketState");
    }

    @Test
    void rejectsHeadersThatWouldBeIgnoredOrWouldBypassTheirChecks() throws IOException {
        String key = importing("/headers") + "/key";
        for (String carried : List.of("h.x-amz-acl=public-read", "h.x-amz-storage-class=X", "h.expires=a%0D%0Ab:c")) {
            assertError(root.put(key, "data", HEADER, REPLICA + "&" + carried), 400, "InvalidArgument");
        }
        assertError(
                root.put(key, "data", HEADER, REPLICA, "x-amz-object-lock-legal-hold", "ON"), 400, "InvalidRequest");
        assertError(root.call("DELETE", key, "", HEADER, REPLICA, "if-match", "*"), 400, "InvalidRequest");
        assertError(root.put(key, "", HEADER, REPLICA, "x-amz-copy-source", key), 501, "NotImplemented");
        String form = "--b\r\nContent-Disposition: form-data; name=\"" + HEADER + "\"\r\n\r\n" + REPLICA
                + "\r\n--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"key\"\r\n\r\ndata\r\n--b--\r\n";
        assertError(
                root.call("POST", "/headers", form, "content-type", "multipart/form-data; boundary=b"),
                501,
                "NotImplemented");
        assertThat(root.get("/headers?versions").body()).doesNotContain("<Key>");
    }

    @Test
    void onlyAPolicyThatNamesTheActionAllowsReplicaWrites() throws Exception {
        String key = importing("/guarded") + "/key";
        assertThat(root.put("/guarded?policy", policy("/guarded", "Allow", "'*'", "*", ""))
                        .status())
                .isEqualTo(204);
        assertError(
                root.put("/guarded?policy", policy("/guarded", "Allow", "'*'", "flare:Replicate", "")),
                400,
                "MalformedPolicy");
        Signer everything = user("everything", policy(ALL.formatted("*"), ALL.formatted("s3:*")));
        Signer elsewhere = user(
                "elsewhere",
                policy("{'Effect': 'Allow', 'Action': 'flare:Replicate', 'Resource': 'arn:aws:s3:::other'}"));
        for (Signer user : List.of(everything, elsewhere)) {
            for (String request : List.of(
                    "PUT " + key,
                    "DELETE " + key,
                    "DELETE " + key + "?versionId=" + ID,
                    "POST " + key + "?uploads",
                    "POST " + key + "?uploadId=0000000000000001",
                    "PUT " + key + "?flare-replica&versionId=" + ID)) {
                assertDenied(send(user, request, HEADER, REPLICA), "flare:Replicate");
                assertDenied(send(user, request, HEADER, REPLICA.replace("imported", "replicated")), "flare:Replicate");
            }
            for (String method : List.of("GET", "PUT", "DELETE")) {
                assertDenied(send(user, method + " /guarded?flare-import"), "flare:Replicate");
            }
            RawClient.Response listing = send(user, "GET /guarded?versions&metadata=true");
            assertThat(listing.status()).isEqualTo(200);
            assertThat(listing.headers()).doesNotContainKeys("x-flare-replica", "x-flare-bucket-id");
        }
        assertDenied(root.send(SignedClient.request("PUT", key, 0, HEADER, REPLICA), ""), "flare:Replicate");
        WireRequest signedWithout = root.signed(SignedClient.request("PUT", key, 0), Payload.of(new byte[0]));
        assertDenied(root.send(SignedClient.with(signedWithout, HEADER, REPLICA), ""), "not signed");
        assertThat(root.get("/guarded?versions").body()).doesNotContain("<Key>");
    }

    @Test
    void replicaWritesAlsoNeedTheOrdinaryPermissions() throws Exception {
        String key = importing("/allowed") + "/key";
        Signer importer = user(
                "importer",
                policy(
                        "{'Effect': 'Allow', 'Action': 'flare:Replicate', 'Resource': 'arn:aws:s3:::allowed'}",
                        ALL.formatted("s3:PutObject"),
                        ALL.formatted("s3:ListBucketVersions")));
        assertDenied(send(importer, "PUT " + key, HEADER, REPLICA + LOCK), "s3:PutObjectRetention");
        assertDenied(send(importer, "PUT " + key, HEADER, REPLICA + "&hold=ON"), "s3:PutObjectLegalHold");
        assertDenied(send(importer, "PUT " + key, HEADER, REPLICA.replace(ID, "null")), "s3:DeleteObjectVersion");
        assertDenied(
                send(importer, "POST " + key + "?uploads", HEADER, REPLICA.replace(ID, "null")),
                "s3:DeleteObjectVersion");
        String replicatedNull = REPLICA.replace(ID, "null").replace("imported", "replicated");
        assertThat(send(importer, "PUT " + key + "-null", HEADER, replicatedNull)
                        .status())
                .isEqualTo(200);
        String release = REPLICA.replace("imported", "replicated") + "&hold=OFF&hold-time=1";
        assertDenied(send(importer, "PUT " + key, HEADER, release), "s3:PutObjectLegalHold");
        assertDenied(send(importer, "DELETE " + key, HEADER, REPLICA), "s3:DeleteObject");
        assertThat(send(importer, "PUT " + key, HEADER, REPLICA).status()).isEqualTo(200);
        assertDenied(send(importer, "DELETE " + key + "?versionId=" + ID, HEADER, REPLICA), "s3:DeleteObjectVersion");
        assertDenied(
                send(importer, "PUT " + key + "?flare-replica&versionId=" + ID, HEADER, REPLICA),
                "s3:PutObjectVersionTagging");
        assertThat(send(importer, "GET /allowed?versions&metadata=true").body()).contains("<Provenance>");
    }

    /** Invariant EV5 for replication. The target is this server, with credentials that it rejects. */
    @Test
    void replicationRulesCanNameOnlyAPairOfBucketsThatATargetAllows() throws Exception {
        admin("/admin/targets/west", """
                {"kind": "flare", "pairs": ["source:copy", "private:backup"],
                 "options": {"url": "http://127.0.0.1:%d", "access-key": "unknown", "secret-key": "not-a-secret"}}""".formatted(store.port()));
        root.put("/source", "");
        String allowed = rules("arn:aws:iam::000000000000:role/west", "arn:aws:s3:::copy");
        assertError(root.put("/source?replication", allowed), 400, "InvalidRequest");
        root.put("/source?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        String url = "http://127.0.0.1:" + store.port();
        for (String forbidden : List.of(
                rules("west", "arn:aws:s3:::backup"),
                rules("", "arn:minio:replication::west:backup"),
                rules("arn:minio:replication::west:copy", "arn:aws:s3:::backup"),
                rules("east", "arn:aws:s3:::copy"),
                rules("west", "arn:aws:s3:::copy/../backup"),
                rules(url + "/west", "arn:aws:s3:::copy"),
                rules("west", url + "/copy"),
                rules("", "arn:minio:replication::" + url + ":copy"),
                rules("west", "arn:aws:s3:::backup").replace("Enabled", "Disabled"))) {
            assertError(root.put("/source?replication", forbidden), 400, "InvalidArgument");
        }
        assertError(root.get("/source?replication"), 404, "ReplicationConfigurationNotFoundError");
        assertDenied(
                send(user("writer", policy(ALL.formatted("s3:PutObject"))), "PUT /source?replication"),
                "s3:PutReplicationConfiguration");

        assertThat(root.put("/source?replication", allowed).status()).isEqualTo(200);
        assertThat(root.get("/source?replication").body()).isEqualTo(allowed);
        root.put("/source/key", "local");
        root.put("/source/key", "late", HEADER, REPLICA.replace("imported", "replicated"));
        assertThat(root.get("/source/key").body()).isEqualTo("local");
        assertThat(root.get("/source/key").header(STATUS)).isEqualTo("PENDING");
        assertThat(root.call("DELETE", "/source?replication", "").status()).isEqualTo(204);
        assertThat(root.get("/source/key").headers()).doesNotContainKey(STATUS);
        assertThat(root.get("/source/key?versionId=" + ID).header(STATUS)).isEqualTo("REPLICA");
    }

    private static String rules(String role, String bucket) {
        return "<ReplicationConfiguration><Role>" + role
                + "</Role><Rule><Status>Enabled</Status><Filter/><Destination><Bucket>" + bucket
                + "</Bucket></Destination></Rule></ReplicationConfiguration>";
    }

    private static String importing(String bucket) throws IOException {
        assertThat(root.put(bucket, "", "x-amz-bucket-object-lock-enabled", "true")
                        .status())
                .isEqualTo(200);
        assertThat(root.put(bucket + "?flare-import", MARK).status()).isEqualTo(200);
        return bucket;
    }

    private static Signer user(String name, String policy) throws Exception {
        String secret = "a-secret-of-" + name;
        admin("/admin/users/" + name, "{\"accessKey\": \"%s\", \"secretKey\": \"%s\"}".formatted(name, secret));
        admin("/admin/users/" + name + "/policies/given", policy);
        return new Signer(new AccessKeyId(name), SecretKey.of(secret), SignedClient.REGION);
    }

    private static void admin(String path, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(store.admin().resolve(path))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static RawClient.Response send(Signer user, String methodAndTarget, String... headers) throws IOException {
        int space = methodAndTarget.indexOf(' ');
        WireRequest request = SignedClient.request(
                methodAndTarget.substring(0, space), methodAndTarget.substring(space + 1), 0, headers);
        return root.send(user.sign(request, Payload.of(new byte[0]), Instant.now()), "");
    }

    private static void assertDenied(RawClient.Response response, String reason) {
        assertError(response, 403, "AccessDenied");
        assertThat(response.body()).contains(reason);
    }
}
