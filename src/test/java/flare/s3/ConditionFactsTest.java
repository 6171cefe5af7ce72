package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.RootAccount;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.WireRequest;
import flare.config.MinioBehavior;
import flare.http.tls.TlsFiles;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.s3.authn.OpenAuthenticator;
import flare.s3.authn.OpenForms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Policy conditions see the parsed value that the operation uses, however the request spells or carries it. */
class ConditionFactsTest {

    private static final String MODE = "x-amz-object-lock-mode";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date";
    private static final String GRANT = "x-amz-grant-read";
    private static final String ALICE = UsersPort.id('a');
    private static final String BOB = UsersPort.id('b');

    private static final UsersPort users = new UsersPort();

    private String bucket = "";

    enum Carrier {
        HEADER,
        PRESIGNED_QUERY,
        FORM
    }

    @AfterAll
    static void stop() {
        users.close();
    }

    @BeforeEach
    void createBucket() throws IOException {
        bucket = users.bucketOf(users.alice, "x-amz-object-ownership", "ObjectWriter");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x-amz-object-lock-legal-hold | ON | on | OFF",
                "x-amz-object-lock-legal-hold | ON | ' On ' | off",
                "x-amz-object-lock-legal-hold | OFF | off | ON",
                "x-amz-object-lock-mode | COMPLIANCE | 'COMPLIANCE ' | GOVERNANCE",
                "x-amz-object-lock-retain-until-date | 2099-01-01T00:00:00Z | 2099-01-01T01:00:00.0004+01:00 | 2098-01-01T00:00:00Z",
                "x-amz-server-side-encryption | AES256 | ' AES256' | ''",
                "x-amz-acl | public-read | public-read | private",
                "x-amz-storage-class | STANDARD_IA | STANDARD_IA | STANDARD",
                "x-amz-website-redirect-location | /a | /a | /b"
            })
    void aDenyAppliesToEverySpellingInEveryCarrier(String name, String value, String spelling, String other)
            throws IOException {
        String key = "s3:" + name.replace("x-amz-object-lock", "object-lock");
        deny("s3:PutObject", "'StringEquals': {'" + key + "': '" + value + "'}");
        Map<String, String> fields = new HashMap<>(Map.of(MODE, "GOVERNANCE", UNTIL, "2098-01-01T00:00:00Z"));
        for (Carrier carrier : Carrier.values()) {
            fields.put(name, spelling);
            assertThat(write(users.alice, carrier, fields)).as(carrier.name()).isEqualTo(403);
            fields.put(name, other);
            assertThat(write(users.alice, carrier, fields)).as(carrier.name()).isIn(200, 204);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeniedGranteeIsFoundHoweverItIsQuotedOrListed(Carrier carrier) throws IOException {
        for (String inPolicy : List.of("id=" + BOB, "id=\\\"" + BOB + "\\\"")) {
            deny("s3:PutObject", "'StringEquals': {'s3:" + GRANT + "': '" + inPolicy + "'}");
            for (String spelling :
                    List.of("id=" + BOB, "id=\"" + BOB + "\"", "id = " + BOB, "id=" + ALICE + ", id=" + BOB)) {
                assertThat(write(users.alice, carrier, Map.of(GRANT, spelling)))
                        .as(spelling)
                        .isEqualTo(403);
            }
            assertThat(write(users.alice, carrier, Map.of(GRANT, "id=" + ALICE)))
                    .isIn(200, 204);
        }
    }

    @Test
    void anAllowedGranteeDoesNotAllowOthersInTheSameList() throws IOException {
        Map<String, String> both = Map.of(GRANT, "id=" + ALICE + ",id=" + BOB);
        Map<String, String> alice = Map.of(GRANT, "id=\"" + ALICE + "\"");
        for (String condition : List.of(
                "'StringEquals': {'s3:" + GRANT + "': 'id=" + ALICE + "'}",
                "'StringNotEquals': {'s3:" + GRANT + "': 'id=" + BOB + "'}")) {
            allowCarol("s3:PutObject*", condition);
            assertThat(write(users.carol, Carrier.HEADER, alice)).isEqualTo(200);
            assertThat(write(users.carol, Carrier.HEADER, both)).isEqualTo(403);
        }
        allowCarol("s3:PutObject*", "'StringEquals': {'s3:" + GRANT + "': 'id=" + BOB + ", id=" + ALICE + "'}");
        assertThat(write(users.carol, Carrier.HEADER, both)).isEqualTo(200);
    }

    @Test
    void theNullVersionIsDeniedUnderBothOfItsIds() throws IOException {
        String zeros = "0".repeat(16);
        assertThat(users.alice.put(bucket + "/null-version")).isEqualTo(200);
        deny("s3:*", "'StringEquals': {'s3:VersionId': 'null'}");

        assertThat(users.alice.get(bucket + "/null-version?versionId=" + zeros)).isEqualTo(403);
        assertThat(deleteObjects(users.alice, "<Key>null-version</Key><VersionId>" + zeros + "</VersionId>"))
                .contains("<Code>AccessDenied</Code>");
        assertThat(users.alice.get(bucket + "/null-version")).isEqualTo(200);
    }

    @Test
    void theEtagOfEachKeyInDeleteObjectsIsItsIfMatch() throws IOException {
        String etag = users.alice.send("PUT", bucket + "/conditional", "x").header("etag");
        assertThat(users.alice.put(bucket + "/unconditional")).isEqualTo(200);
        allowCarol("s3:DeleteObject", "'StringEquals': {'s3:if-match': '" + etag.replace("\"", "") + "'}");

        assertThat(deleteObjects(
                        users.carol, "<Key>conditional</Key><ETag>" + etag + "</ETag>", "<Key>unconditional</Key>"))
                .contains("<Deleted><Key>conditional</Key>", "<Key>unconditional</Key><Code>AccessDenied</Code>");
    }

    /** @param objects the content of each Object element */
    private String deleteObjects(TestCaller who, String... objects) throws IOException {
        String delete = "<Delete><Object>" + String.join("</Object><Object>", objects) + "</Object></Delete>";
        CRC32 crc = new CRC32();
        crc.update(SignedClient.bytes(delete));
        String checksum = Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
        return who.send("POST", bucket + "?delete", delete, "x-amz-checksum-crc32", checksum)
                .body();
    }

    @Test
    void leadingZerosDoNotChangeMaxKeys() throws IOException {
        deny("s3:ListBucket", "'StringEquals': {'s3:max-keys': ['10', '0']}");
        assertThat(users.alice.get(bucket + "?max-keys=010")).isEqualTo(403);
        assertThat(users.alice.get(bucket + "?max-keys=00")).isEqualTo(403);
        assertThat(users.alice.get(bucket + "?max-keys=100")).isEqualTo(200);
    }

    @Test
    void aHeaderThatTheOperationIgnoresSatisfiesNoCondition() throws IOException {
        String key = bucket + "/ignored";
        assertThat(users.alice.put(key)).isEqualTo(200);

        allowCarol("s3:PutObjectRetention", "'StringEquals': {'s3:object-lock-mode': 'GOVERNANCE'}");
        assertThat(users.carol.status("PUT", key + "?retention", "<Retention/>", MODE, "GOVERNANCE"))
                .isEqualTo(403);
        allowCarol("s3:PutObject", "'StringEquals': {'s3:x-amz-metadata-directive': 'COPY'}");
        assertThat(users.carol.put(key, "x-amz-metadata-directive", "COPY")).isEqualTo(403);
        allowCarol("s3:*", "'StringEquals': {'s3:x-amz-acl': 'private'}");
        assertThat(users.carol.status("DELETE", key, "", "x-amz-acl", "private"))
                .isEqualTo(403);
        assertThat(users.carol.status("PUT", key + "?acl", "", "x-amz-acl", "private"))
                .isEqualTo(200);
    }

    @Test
    void aPayloadHashCountsOnlyIfTheBodyIsVerifiedAgainstIt() throws IOException {
        String hash = Payload.of(SignedClient.bytes("x")).text();
        allowCarol("s3:PutObject", "'StringEquals': {'s3:x-amz-content-sha256': '" + hash + "'}");

        assertThat(write(users.carol, Carrier.HEADER, Map.of())).isEqualTo(200);
        assertThat(write(users.carol, Carrier.PRESIGNED_QUERY, Map.of("x-amz-content-sha256", hash)))
                .isEqualTo(403);
    }

    @ParameterizedTest
    @EnumSource
    void onlyAnAsteriskSatisfiesAWriteOncePolicy(Carrier carrier) throws IOException {
        allowCarol("s3:PutObject", "'Null': {'s3:if-none-match': 'false'}");
        users.root.send("DELETE", bucket + "/written", "");

        assertThat(write(users.carol, carrier, Map.of())).isEqualTo(403);
        assertThat(write(users.carol, carrier, Map.of("if-none-match", "\"other\"")))
                .isEqualTo(403);
        assertThat(write(users.carol, carrier, Map.of("if-none-match", "*"))).isIn(200, 204);
    }

    @Test
    void conditionsSeeTheCallersArn() throws IOException {
        String key = bucket + "/arn";
        assertThat(users.alice.put(key)).isEqualTo(200);
        putPolicy("Allow", "'*'", "s3:GetObject", "'ArnLike': {'aws:PrincipalArn': 'arn:aws:iam::*:user/c*'}");
        assertThat(List.of(users.carol.get(key), users.bob.get(key), users.nobody.get(key)))
                .containsExactly(200, 403, 403);

        String notAService = ", 'Bool': {'aws:PrincipalIsAWSService': false}";
        deny("s3:GetObject", "'ArnNotEquals': {'aws:PrincipalArn': 'arn:aws:iam:::user/alice'}" + notAService);
        assertThat(users.alice.get(key)).isEqualTo(200);
        deny("s3:GetObject", "'ArnNotEquals': {'aws:PrincipalArn': 'arn:aws:iam::1:role/alice'}" + notAService);
        assertThat(users.alice.get(key)).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.2, 403", "TLSv1.3, 200"})
    void conditionsSeeTheTlsVersion(String protocol, int status) throws Exception {
        String tls = "flare.http.tls { certificate = \"%s\", key = \"%s\" }"
                .formatted(TlsFiles.path("ec.crt"), TlsFiles.path("ec.key"));
        String policy = UsersPort.policy(
                UsersPort.statement("/object", "Allow", "'*'", "s3:ListBucket", ""),
                UsersPort.statement(
                        "/object",
                        "Deny",
                        "'*'",
                        "s3:*",
                        ", 'Condition': {'NumericLessThan': {'s3:TlsVersion': 1.3}}"));
        try (TestPort port = new TestPort(
                        new EndpointAccess(
                                new OpenAuthenticator(),
                                new OpenForms(Clock.systemUTC()),
                                Optional.of(new RootAccount(SignedClient.KEY, SignedClient.SECRET)),
                                MinioBehavior.NONE),
                        tls);
                SSLSocket socket = (SSLSocket) TlsFiles.trusting("ec.crt")
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), port.port())) {
            port.objects.buckets.setDocument(
                    new BucketId(1), DocumentKind.POLICY, Optional.of(SignedClient.bytes(policy)));
            socket.setSoTimeout(10_000);
            socket.setEnabledProtocols(new String[] {protocol});
            socket.getOutputStream().write(SignedClient.bytes("GET /object HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 " + status);
        }
    }

    @Test
    void theTagCountNeedsThePermissionToReadTags() throws IOException {
        String key = bucket + "/counted";
        String count = "x-amz-tagging-count";
        String tagged = "'StringEquals': {'s3:ExistingObjectTag/a': 'b'}";
        assertThat(users.alice.put(key, "x-amz-tagging", "a=b")).isEqualTo(200);
        for (String method : List.of("GET", "HEAD")) {
            allowCarol("s3:GetObject", tagged);
            RawClient.Response response = users.carol.send(method, key, "");
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.header(count)).isEmpty();
            allowCarol("s3:GetObject*", tagged);
            assertThat(users.carol.send(method, key, "").header(count)).isEqualTo("1");
        }
    }

    @Test
    void anErrorNamesThePolicyWhoseDenyApplies() throws IOException {
        deny("s3:PutObject", "'Null': {'s3:x-amz-server-side-encryption': 'true'}");
        assertThat(users.alice.send("PUT", bucket + "/k", "x").body())
                .contains(
                        "user alice is not authorized to perform s3:PutObject because of an explicit deny in the policy of bucket "
                                + bucket.substring(1));
        TestCaller dave = users.user(
                "dave", 'd', Optional.of(UsersPort.policy("{'Effect': 'Deny', 'Action': '*', 'Resource': '*'}")));
        assertThat(dave.send("GET", bucket, "").body()).contains("an explicit deny in one of the user");
        assertThat(users.nobody.send("GET", bucket, "").body())
                .contains("anonymous requests are not authorized to perform s3:ListBucket<");
    }

    private void deny(String action, String condition) throws IOException {
        putPolicy("Deny", "'*'", action, condition);
    }

    private void allowCarol(String action, String condition) throws IOException {
        putPolicy("Allow", "{'AWS': '" + UsersPort.id('c') + "'}", action, condition);
    }

    private void putPolicy(String effect, String principal, String action, String condition) throws IOException {
        String policy = UsersPort.policy(bucket, effect, principal, action, ", 'Condition': {" + condition + "}");
        assertThat(users.root.status("PUT", bucket + "?policy", policy)).isEqualTo(204);
    }

    /** Writes an object with these settings and returns the status. */
    private int write(TestCaller who, Carrier carrier, Map<String, String> settings) throws IOException {
        if (carrier == Carrier.FORM) {
            Map<String, String> fields = new HashMap<>(settings);
            fields.put("key", "written");
            return PolicyEvaluationRequestsTest.post(who, bucket, fields).status();
        }
        if (carrier == Carrier.HEADER) {
            WireRequest request = SignedClient.request("PUT", bucket + "/written", 1);
            for (Map.Entry<String, String> setting : settings.entrySet()) {
                request = SignedClient.with(request, setting.getKey(), setting.getValue());
            }
            return who.send(request, "x").status();
        }
        StringBuilder target = new StringBuilder(bucket + "/written?x-id=PutObject");
        settings.forEach((name, value) -> target.append('&')
                .append(name)
                .append('=')
                .append(URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20")));
        WireRequest presigned = who.signer()
                .orElseThrow()
                .presign(SignedClient.request("PUT", target.toString(), 1), Instant.now(), Duration.ofMinutes(5));
        return new TestCaller(users.port, Optional.empty()).send(presigned, "x").status();
    }
}
