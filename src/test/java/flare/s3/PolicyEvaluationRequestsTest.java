package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.SignedForms;
import flare.auth.sigv4.WireRequest;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ObjectKey;
import flare.object.ObjectService.VersionRef;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that policies are evaluated against a request's actual effect, regardless of how the request expresses it. */
class PolicyEvaluationRequestsTest {

    private static final String EVERYBODY = "'*'";
    private static final String TAGS = "<Tagging><TagSet><Tag><Key>%s</Key><Value>%s</Value></Tag></TagSet></Tagging>";

    private static final UsersPort users = new UsersPort();

    @AfterAll
    static void stop() {
        users.close();
    }

    private static String of(char user) {
        return "{'AWS': '" + UsersPort.id(user) + "'}";
    }

    private static String when(String condition) {
        return ", 'Condition': {" + condition + "}";
    }

    private static void put(String bucket, String policy) throws IOException {
        assertThat(users.root.status("PUT", bucket + "?policy", policy)).isEqualTo(204);
    }

    private static String allow(String bucket, char user, String action, String condition) {
        return UsersPort.statement(bucket, "Allow", of(user), action, condition.isEmpty() ? "" : when(condition));
    }

    private static void denied(RawClient.Response response) {
        UsersPort.assertError(response, 403, "AccessDenied");
    }

    @Test
    void copyWithTagsRequiresTaggingPermission() throws IOException {
        String from = users.bucketOf(users.bob);
        String to = users.bucketOf(users.alice);
        assertThat(users.bob.put(from + "/copy-tagged", "x-amz-tagging", "level=secret"))
                .isEqualTo(200);
        assertThat(users.bob.put(from + "/copy-plain")).isEqualTo(200);
        String[] source = {"x-amz-copy-source", from + "/copy-tagged"};
        put(to, UsersPort.policy(allow(to, 'b', "s3:PutObject", "")));
        denied(users.bob.send("PUT", to + "/copied", "", source));
        assertThat(users.bob.status("PUT", to + "/copied", "", "x-amz-copy-source", from + "/copy-plain"))
                .isEqualTo(200);
        assertThat(users.bob.status(
                        "PUT",
                        to + "/copied",
                        "",
                        "x-amz-copy-source",
                        source[1],
                        "x-amz-tagging-directive",
                        "REPLACE"))
                .isEqualTo(200);

        String write = allow(to, 'b', "s3:PutObject", "");
        String only = "'StringEquals': {'s3:RequestObjectTag/level': '%s'}";
        put(to, UsersPort.policy(write, allow(to, 'b', "s3:PutObjectTagging", only.formatted("public"))));
        denied(users.bob.send("PUT", to + "/copied", "", source));
        denied(users.bob.send(
                "PUT", to + "/copied", "", "x-amz-copy-source", source[1], "x-amz-tagging", "level=public"));
        put(to, UsersPort.policy(write, allow(to, 'b', "s3:PutObjectTagging", only.formatted("secret"))));
        assertThat(users.bob.status("PUT", to + "/copied", "", source)).isEqualTo(200);
    }

    @Test
    void creatingBucketWithTagsRequiresTaggingPermission() throws IOException {
        String policy =
                "{'Version': '2012-10-17', 'Statement': [{'Effect': 'Allow', 'Action': [%s], 'Resource': '*'}]}";
        String making = "'s3:CreateBucket'";
        TestCaller dave =
                users.user("dave", 'd', Optional.of(policy.formatted(making).replace('\'', '"')));
        TestCaller emma = users.user(
                "emma",
                'e',
                Optional.of(policy.formatted(making + ", 's3:PutBucketTagging'").replace('\'', '"')));
        String tags = "<CreateBucketConfiguration><Tags><Tag><Key>a</Key><Value>b</Value></Tag></Tags>"
                + "</CreateBucketConfiguration>";
        denied(dave.send("PUT", "/made-with-tags", tags));
        assertThat(dave.status("PUT", "/made-without-tags", "")).isEqualTo(200);
        assertThat(emma.status("PUT", "/made-with-tags", tags)).isEqualTo(200);
        assertThat(users.root.send("GET", "/made-with-tags?tagging", "").body()).contains("<Key>a</Key>");
    }

    @ParameterizedTest
    @CsvSource({"s3:PutBucketObjectLockConfiguration, 1", "s3:PutBucketVersioning, 2"})
    void creatingABucketWithObjectLockNeedsThePermissionsForLockAndVersioning(String denied, char id)
            throws IOException {
        TestCaller user = users.user(
                "creator-" + id,
                id,
                Optional.of(UsersPort.policy(
                        "{'Effect': 'Allow', 'Action': 's3:*', 'Resource': '*'}",
                        "{'Effect': 'Deny', 'Action': '" + denied + "', 'Resource': '*'}")));
        String header = "x-amz-bucket-object-lock-enabled";
        String bucket = "/locked-" + id;
        for (String enabled : List.of("true", "True")) {
            RawClient.Response response = user.send("PUT", bucket, "", header, enabled);
            denied(response);
            assertThat(response.body()).contains(denied);
        }
        denied(user.send("PUT", bucket + "?" + header + "=true%20", ""));
        assertThat(users.root.status("HEAD", bucket, "")).isEqualTo(404);
        assertThat(user.status("PUT", bucket, "", header, "false")).isEqualTo(200);
        assertThat(users.alice.status("PUT", bucket + "-allowed", "", header, "true"))
                .isEqualTo(200);
    }

    @Test
    void evaluatesTagsInBodyAndIgnoresHeaderTags() throws IOException {
        String bucket = users.bucketOf(users.alice);
        assertThat(users.alice.put(bucket + "/tag-document")).isEqualTo(200);
        put(
                bucket,
                UsersPort.policy(allow(
                        bucket,
                        'c',
                        "s3:PutObjectTagging",
                        "'StringEquals': {'s3:RequestObjectTag/level': 'public'}")));
        String target = bucket + "/tag-document?tagging";
        denied(users.carol.send("PUT", target, TAGS.formatted("a", "b"), "x-amz-tagging", "level=public"));
        assertThat(users.carol.status("PUT", target, TAGS.formatted("level", "public")))
                .isEqualTo(200);
    }

    @Test
    void evaluatesAllGrantHeaders() throws IOException {
        String bucket = users.bucketOf(users.alice, "x-amz-object-ownership", "ObjectWriter");
        String bob = "id=" + UsersPort.id('b');
        put(
                bucket,
                UsersPort.policy(UsersPort.statement(
                        bucket,
                        "Deny",
                        EVERYBODY,
                        "s3:PutObject",
                        when("'StringLike': {'s3:x-amz-grant-read': '*" + bob + "*'}"))));
        denied(users.alice.send("PUT", bucket + "/grants", "x", "x-amz-grant-read", bob));
        WireRequest twice = SignedClient.with(
                SignedClient.request("PUT", bucket + "/grants", 1), "x-amz-grant-read", "id=" + UsersPort.id('a'), bob);
        denied(users.alice.send(twice, "x"));
    }

    @ParameterizedTest
    @CsvSource({
        "GET, s3:GetObject, ''",
        "GET, s3:GetObject, ?partNumber=1",
        "HEAD, s3:GetObject, ''",
        "HEAD, s3:GetObject, ?partNumber=1",
        "GET, s3:GetObject*, ?attributes",
        "GET, s3:GetObjectTagging, ?tagging",
        "GET, s3:GetObjectAcl, ?acl",
        "PUT, s3:GetObject, ''"
    })
    void evaluatesTheVersionThatIsRead(String method, String action, String query) throws IOException {
        String bucket = users.bucketOf(users.alice);
        String to = users.bucketOf(users.bob);
        String key = bucket + "/replaced";
        put(bucket, UsersPort.policy(allow(bucket, 'b', action, "'StringEquals': {'s3:ExistingObjectTag/a': 'b'}")));
        boolean copies = method.equals("PUT");
        String target = (copies ? to + "/copy" : key) + query;
        String[] headers = copies
                ? new String[] {"x-amz-copy-source", key}
                : query.equals("?attributes") ? new String[] {"x-amz-object-attributes", "ETag"} : new String[0];
        assertThat(users.alice.put(key, "x-amz-tagging", "a=b")).isEqualTo(200);
        if (!copies) {
            assertThat(users.bob.status(method, target, "", headers)).isIn(200, 206);
        }

        VersionRef next = new VersionRef(
                BucketRef.named(new BucketName(bucket.substring(1))), ObjectKey.of("replaced"), Optional.empty());
        users.port.objects.afterLook.set(() -> users.port.objects.setTags(next, Map.of()));
        assertThat(users.bob.status(method, target, "", headers)).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"?attributes, ''", "?attributes&versionId=null, Version"})
    void objectAttributesRequireReadPermission(String query, String ofVersion) throws IOException {
        String bucket = users.bucketOf(users.alice);
        assertThat(users.alice.put(bucket + "/attributes")).isEqualTo(200);
        String read = allow(bucket, 'b', "s3:GetObject" + ofVersion, "");
        String describe = allow(bucket, 'b', "s3:GetObject" + ofVersion + "Attributes", "");
        String[] requested = {"x-amz-object-attributes", "ETag"};
        for (String one : List.of(read, describe)) {
            put(bucket, UsersPort.policy(one));
            denied(users.bob.send("GET", bucket + "/attributes" + query, "", requested));
        }
        put(bucket, UsersPort.policy(read, describe));
        assertThat(users.bob.status("GET", bucket + "/attributes" + query, "", requested))
                .isEqualTo(200);
    }

    @Test
    void evaluatesTheVersionOfCopySource() throws IOException {
        String from = users.bucketOf(users.alice);
        String to = users.bucketOf(users.bob);
        assertThat(users.alice.put(from + "/copy-version")).isEqualTo(200);
        String read = allow(from, 'b', "s3:GetObject*", "");
        put(
                from,
                UsersPort.policy(
                        read,
                        UsersPort.statement(
                                from,
                                "Deny",
                                EVERYBODY,
                                "s3:GetObjectVersion",
                                when("'StringEquals': {'s3:VersionId': 'null'}"))));
        denied(users.bob.send("GET", from + "/copy-version?versionId=null", ""));
        denied(users.bob.send(
                "PUT", to + "/copied-version", "", "x-amz-copy-source", from + "/copy-version?versionId=null"));
        assertThat(users.bob.status("PUT", to + "/copied-version", "", "x-amz-copy-source", from + "/copy-version"))
                .isEqualTo(200);
    }

    @Test
    void copyConditionKeysApplyOnlyToCopies() throws IOException {
        String bucket = users.bucketOf(users.alice);
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'c', "s3:PutObject", "'StringLike': {'s3:x-amz-copy-source': 'trusted/*'}")));
        Map<String, String> fields = new TreeMap<>(Map.of("key", "lie", "x-amz-copy-source", "trusted/a"));
        denied(post(users.carol, bucket, fields));
    }

    @Test
    void rootsBucketsHaveAnAccount() throws IOException {
        String bucket = users.bucketOf(users.root);
        String root = users.port.settings.s3().rootId();
        assertThat(users.root.put(bucket + "/of-root")).isEqualTo(200);
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'c', "s3:GetObject", "'StringEquals': {'s3:ResourceAccount': '" + root + "'}")));
        assertThat(users.carol.get(bucket + "/of-root")).isEqualTo(200);
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'c', "s3:GetObject", ""),
                        UsersPort.statement(
                                bucket,
                                "Deny",
                                EVERYBODY,
                                "s3:GetObject",
                                when("'StringEquals': {'aws:ResourceAccount': '" + root + "'}"))));
        denied(users.carol.send("GET", bucket + "/of-root", ""));
    }

    @Test
    void evaluatesOversizedPageSizesOfAnyLength() throws IOException {
        String bucket = users.bucketOf(users.alice);
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'c', "s3:ListBucket", ""),
                        UsersPort.statement(
                                bucket,
                                "Deny",
                                EVERYBODY,
                                "s3:ListBucket",
                                when("'NumericGreaterThan': {'s3:max-keys': 10}"))));
        assertThat(users.carol.get(bucket + "?max-keys=10")).isEqualTo(200);
        for (String many : List.of("11", "1" + "0".repeat(18), "0".repeat(30) + "11", "9".repeat(500))) {
            denied(users.carol.send("GET", bucket + "?max-keys=" + many, ""));
        }
    }

    @Test
    void treatsEmptyValuesAsAbsent() throws IOException {
        String bucket = users.bucketOf(users.alice);
        for (String parameter : List.of("max-keys", "delimiter")) {
            String absent = when("'Null': {'s3:" + parameter + "': true}");
            put(
                    bucket,
                    UsersPort.policy(
                            allow(bucket, 'c', "s3:ListBucket", ""),
                            UsersPort.statement(bucket, "Deny", EVERYBODY, "s3:ListBucket", absent)));
            assertThat(users.carol.get(bucket + "?" + parameter + "=1")).isEqualTo(200);
            denied(users.carol.send("GET", bucket, ""));
            denied(users.carol.send("GET", bucket + "?" + parameter + "=", ""));
        }
    }

    /** Posts a form, which is signed in its fields unless the caller is anonymous. */
    static RawClient.Response post(TestCaller who, String bucket, Map<String, String> fields, String... headers)
            throws IOException {
        Map<String, String> all = new TreeMap<>(fields);
        Instant now = Instant.now();
        who.signer()
                .ifPresent(signer -> all.putAll(SignedForms.fields(
                        signer,
                        Base64.getEncoder().encodeToString(SignedClient.bytes(formPolicy(now, bucket, fields))),
                        now)));
        StringBuilder body = new StringBuilder();
        all.forEach((name, value) -> body.append("--edge\r\nContent-Disposition: form-data; name=\"")
                .append(name)
                .append("\"\r\n\r\n")
                .append(value)
                .append("\r\n"));
        body.append("--edge\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\nx\r\n--edge--\r\n");
        WireRequest request = SignedClient.with(
                SignedClient.request("POST", bucket, body.length(), headers),
                "content-type",
                "multipart/form-data; boundary=edge");
        return new TestCaller(who.port(), Optional.empty()).send(request, body.toString());
    }

    private static String formPolicy(Instant now, String bucket, Map<String, String> fields) {
        StringBuilder conditions = new StringBuilder("{\"bucket\": \"" + bucket.substring(1)
                + "\"}, [\"starts-with\", \"$x-amz-algorithm\", \"\"], "
                + "[\"starts-with\", \"$x-amz-credential\", \"\"], [\"starts-with\", \"$x-amz-date\", \"\"]");
        fields.keySet()
                .forEach(name -> conditions
                        .append(", [\"starts-with\", \"$")
                        .append(name)
                        .append("\", \"\"]"));
        return "{\"expiration\": \"" + now.plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.MILLIS)
                + "\", \"conditions\": [" + conditions + "]}";
    }

    @Test
    void evaluatesTheTagsThatFormStores() throws IOException {
        String bucket = users.bucketOf(users.alice);
        String write = allow(bucket, 'c', "s3:PutObject", "");
        put(
                bucket,
                UsersPort.policy(
                        write,
                        allow(
                                bucket,
                                'c',
                                "s3:PutObjectTagging",
                                "'StringEquals': {'s3:RequestObjectTag/level': 'public'}")));
        String secret = TAGS.formatted("level", "secret");
        denied(post(users.carol, bucket, Map.of("key", "form-tags", "tagging", secret)));
        UsersPort.assertError(
                post(
                        users.carol,
                        bucket,
                        Map.of("key", "form-tags", "tagging", secret, "x-amz-tagging", "level=public")),
                400,
                "InvalidArgument");
        UsersPort.assertError(
                post(users.carol, bucket, Map.of("key", "form-tags", "x-amz-tagging", "level=public")),
                400,
                "InvalidArgument");
        denied(post(
                users.carol, bucket, Map.of("key", "form-tags", "tagging", secret), "x-amz-tagging", "level=public"));
        assertThat(post(users.carol, bucket, Map.of("key", "form-tags", "tagging", TAGS.formatted("level", "public")))
                        .status())
                .isEqualTo(204);
    }

    @Test
    void evaluatesSignatureVersionOfForm() throws IOException {
        String bucket = users.bucketOf(users.alice);
        String deny = UsersPort.statement(
                bucket, "Deny", EVERYBODY, "s3:PutObject", when("'StringEquals': {'s3:authType': 'POST'}"));
        put(bucket, UsersPort.policy(deny));
        denied(post(users.alice, bucket, Map.of("key", "form-signed")));
        assertThat(users.alice.put(bucket + "/form-signed")).isEqualTo(200);
        put(
                bucket,
                UsersPort.policy(allow(
                        bucket,
                        'c',
                        "s3:PutObject",
                        "'StringEquals': {'s3:signatureversion': 'AWS4-HMAC-SHA256', 's3:authType': 'POST'}")));
        assertThat(post(users.carol, bucket, Map.of("key", "form-signed")).status())
                .isEqualTo(204);
        denied(users.carol.send("PUT", bucket + "/form-signed", "x"));
    }

    @Test
    void evaluatesOriginalHeadersOfForm() throws IOException {
        String bucket = users.bucketOf(users.alice);
        put(
                bucket,
                UsersPort.policy(UsersPort.statement(
                        bucket,
                        "Allow",
                        EVERYBODY,
                        "s3:PutObject",
                        when("'StringLike': {'aws:Referer': 'https://ours/*'}"))));
        Map<String, String> key = Map.of("key", "form-head");
        denied(post(users.nobody, bucket, Map.of("key", "form-head", "referer", "https://ours/page")));
        assertThat(post(users.nobody, bucket, key, "referer", "https://ours/page")
                        .status())
                .isEqualTo(204);
        denied(post(users.nobody, bucket, key, "referer", "https://theirs/page"));
        denied(post(
                users.nobody,
                bucket,
                key,
                "referer",
                "https://ours/page",
                "x-amz-expected-bucket-owner",
                UsersPort.id('b')));
        UsersPort.assertError(
                post(users.nobody, bucket, Map.of("key", "form-head", "acl", "private", "x-amz-acl", "public-read")),
                400,
                "InvalidArgument");
    }

    @Test
    void bypassingGovernanceRequiresHeaderAndPermission() throws IOException {
        String bucket = users.bucketOf(users.alice);
        String[] asking = {"x-amz-bypass-governance-retention", "true"};
        put(bucket, UsersPort.policy(allow(bucket, 'b', "s3:DeleteObjectVersion", "")));
        users.bob.send("DELETE", bucket + "/k?versionId=null", "", asking);
        assertThat(users.port.objects.bypassed).isFalse();
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'b', "s3:DeleteObjectVersion", ""),
                        allow(bucket, 'b', "s3:BypassGovernanceRetention", "")));
        users.bob.send("DELETE", bucket + "/k?versionId=null", "");
        assertThat(users.port.objects.bypassed).isFalse();
        users.bob.send("DELETE", bucket + "/k?versionId=null", "", asking);
        assertThat(users.port.objects.bypassed).isTrue();
    }

    @Test
    void lockingObjectRequiresPermission() throws IOException {
        String bucket = users.bucketOf(users.alice);
        String[] locked = {
            "x-amz-object-lock-mode", "GOVERNANCE", "x-amz-object-lock-retain-until-date", "2040-01-01T00:00:00Z"
        };
        put(bucket, UsersPort.policy(allow(bucket, 'b', "s3:PutObject", "")));
        denied(users.bob.send("PUT", bucket + "/k", "", locked));
        denied(users.bob.send("PUT", bucket + "/k", "", "x-amz-object-lock-legal-hold", "ON"));
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'b', "s3:PutObject", ""), allow(bucket, 'b', "s3:PutObjectRetention", "")));
        assertThat(users.bob.status("PUT", bucket + "/k", "", locked)).isEqualTo(200);
        denied(users.bob.send("PUT", bucket + "/k", "", "x-amz-object-lock-legal-hold", "ON"));
    }

    /** A date 30 days from now counts as 30 remaining days, even though the request takes some time. */
    @Test
    void evaluatesLockInRequestBody() throws IOException {
        String bucket = users.bucketOf(users.alice);
        String key = bucket + "/kept";
        assertThat(users.alice.put(key)).isEqualTo(200);
        String month = "'NumericLessThanEquals': {'s3:object-lock-remaining-retention-days': '30'}";
        put(
                bucket,
                UsersPort.policy(
                        allow(bucket, 'b', "s3:PutObjectRetention", month),
                        allow(
                                bucket,
                                'b',
                                "s3:PutObjectLegalHold",
                                "'StringEquals': {'s3:object-lock-legal-hold': 'ON'}")));
        String retention = "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>%s</RetainUntilDate></Retention>";
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        String allowed = retention.formatted(now.plus(Duration.ofDays(30)));
        assertThat(users.bob.status("PUT", key + "?retention", allowed)).isNotEqualTo(403);
        denied(users.bob.send("PUT", key + "?retention", retention.formatted(now.plus(Duration.ofDays(32)))));
        String hold = "<LegalHold><Status>%s</Status></LegalHold>";
        assertThat(users.bob.status("PUT", key + "?legal-hold", hold.formatted("ON")))
                .isNotEqualTo(403);
        denied(users.bob.send("PUT", key + "?legal-hold", hold.formatted("OFF")));
    }
}
