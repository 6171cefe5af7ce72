package flare.s3;

import static flare.s3.StsClient.allow;
import static flare.s3.StsClient.element;
import static flare.s3.UsersPort.assertError;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import flare.auth.policy.BuiltinPolicy;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.WireRequest;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.telemetry.FinishedRequest;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the STS calls, and that none of them returns credentials with more permissions or a longer life (A3). */
class StsRequestsTest {

    private static final UsersPort server = new UsersPort();
    private static final StsClient root = StsClient.root(server.port.port());
    private static final StsClient alice = new StsClient(server.port.port(), "alice", "a-secret-of-alice", "");

    @BeforeAll
    static void createObjects() throws IOException {
        assertThat(server.alice.status("PUT", "/photos", "")).isEqualTo(200);
        assertThat(server.bob.status("PUT", "/private", "")).isEqualTo(200);
        server.alice.put("/photos/public/a");
        server.alice.put("/photos/secret/a");
        server.bob.put("/private/a");
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @Test
    void assumeRoleReturnsCredentialsForOneHour() throws IOException {
        RawClient.Response response = alice.call(
                "AssumeRole",
                "RoleArn",
                "arn:aws:iam::123456789012:role/alice",
                "RoleSessionName",
                "nightly",
                "ExternalId",
                "x",
                "Tags.member.1.Key",
                "team",
                "Tags.member.1.Value",
                "red",
                "TransitiveTagKeys",
                "",
                "PolicyArns",
                "");

        assertThat(response.body())
                .contains("<AssumeRoleResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><AssumeRoleResult>");
        assertThat(element(response, "Arn")).isEqualTo("arn:aws:sts::000000000000:assumed-role/alice/nightly");
        assertThat(element(response, "RequestId")).isEqualTo(response.header("x-amzn-requestid"));
        assertThat(response.header("cache-control")).isEqualTo("no-store");
        assertExpiresIn(response, Duration.ofHours(1));
        assertThat(alice.sessionOf(response).get("/photos/secret/a").status()).isEqualTo(200);
        assertError(alice.sessionOf(response).get("/private/a"), 403, "AccessDenied");
        assertThat(server.port.finished).extracting(FinishedRequest::operation).contains("AssumeRole");
    }

    @Test
    void roleRestrictsTheSessionToWhatItsUserMayDo() throws IOException {
        server.user("reader", '1', Optional.of(BuiltinPolicy.READONLY.json()));
        for (StsClient caller : new StsClient[] {alice, root}) {
            StsClient session = caller.assumeRole("RoleArn", role("reader"));
            StsClient narrowed = session.assumeRole("Policy", allow("s3:*", "photos/public/*"));

            assertThat(session.get("/photos/secret/a").status()).isEqualTo(200);
            assertThat(session.s3("DELETE", "/photos/secret/a", "").body())
                    .contains("AccessDenied", "the role reader does not allow it");
            assertError(session.s3("PUT", "/by-reader", ""), 403, "AccessDenied");
            assertThat(narrowed.get("/photos/public/a").status()).isEqualTo(200);
            assertError(narrowed.get("/photos/secret/a"), 403, "AccessDenied");
            assertError(narrowed.s3("DELETE", "/photos/public/a", ""), 403, "AccessDenied");
        }
        assertError(alice.assumeRole("RoleArn", role("reader")).get("/private/a"), 403, "AccessDenied");
    }

    @Test
    void roleIsEvaluatedAsItsOwnUser() throws IOException {
        String shared = server.bucketOf(server.root);
        server.root.put(shared + "/a");
        String policy = UsersPort.policy(shared, "Allow", "{'AWS': 'arn:aws:iam:::user/carol'}", "s3:GetObject", "");
        assertThat(server.root.status("PUT", shared + "?policy", policy)).isIn(200, 204);
        StsClient asBob = root.assumeRole("RoleArn", role("bob"));
        StsClient asCarol = root.assumeRole("RoleArn", role("carol"));

        assertThat(asBob.get("/private/a").status()).isEqualTo(200);
        assertError(asBob.get("/photos/public/a"), 403, "AccessDenied");
        assertThat(asBob.get("/").body()).contains("private").doesNotContain("photos");
        assertThat(asCarol.get(shared + "/a").status()).isEqualTo(200);
        assertError(asCarol.assumeRole("RoleArn", role("bob")).get("/private/a"), 403, "AccessDenied");
    }

    @Test
    void sessionEndsWithItsRole() throws IOException {
        CanonicalId id = new CanonicalId(UsersPort.id('2'));
        server.user("temp", '2', Optional.of(BuiltinPolicy.READONLY.json()));
        StsClient session = root.assumeRole("RoleArn", role("temp"));

        server.port.users.enable(id, false).toCompletableFuture().join();
        assertError(session.get("/photos/public/a"), 400, "InvalidToken");
        assertError(root.call("AssumeRole", "RoleArn", role("temp")), 403, "AccessDenied");

        server.port.users.remove(id, Optional.empty()).toCompletableFuture().join();
        server.user("temp", '3', Optional.of(BuiltinPolicy.READWRITE.json()));
        assertError(session.get("/photos/public/a"), 400, "InvalidToken");
    }

    @ParameterizedTest
    @ValueSource(strings = {"arn:aws:iam::000000000000:role/raeder", "arn:xxx:xxx:xxx:xxxx"})
    void unknownRoleNeedsASessionPolicyOrMiniosBehavior(String arn) throws IOException {
        assertThat(root.call("AssumeRole", "RoleArn", arn).body()).contains("AccessDenied", "GetSessionToken");

        StsClient session = root.assumeRole("RoleArn", arn, "Policy", allow("s3:GetObject", "photos/*"));
        assertThat(session.get("/photos/public/a").status()).isEqualTo(200);
        try (UsersPort minio = new UsersPort("flare.s3.minio-compatible = true")) {
            StsClient unrestricted = StsClient.root(minio.port.port()).assumeRole("RoleArn", arn);
            assertThat(unrestricted.get("/").status()).isEqualTo(200);
        }
    }

    private static String role(String name) {
        return "arn:aws:iam::000000000000:role/" + name;
    }

    @Test
    void getSessionTokenReturnsCredentialsForTheRequestedTime() throws IOException {
        RawClient.Response response = alice.call("GetSessionToken", "DurationSeconds", "43200");

        assertExpiresIn(response, Duration.ofHours(12));
        assertThat(alice.sessionOf(response).get("/photos/secret/a").status()).isEqualTo(200);
    }

    @Test
    void getCallerIdentityNamesTheUserOfAKeyAndOfASession() throws IOException {
        for (StsClient client : new StsClient[] {alice, alice.assumeRole("Policy", allow("s3:GetObject", "x/*"))}) {
            RawClient.Response response = client.call("GetCallerIdentity");

            assertThat(element(response, "Arn")).isEqualTo("arn:aws:iam::000000000000:user/alice");
            assertThat(element(response, "UserId")).isEqualTo(UsersPort.id('a'));
            assertThat(element(response, "Account")).isEqualTo("000000000000");
        }
        assertThat(element(root.call("GetCallerIdentity"), "Arn")).isEqualTo("arn:aws:iam::000000000000:root");
    }

    /** The MinIO SDK for Java signs with an empty region, and sends the parameters in the query. */
    @ParameterizedTest
    @CsvSource({"POST, ''", "POST, eu-west-1", "GET, aws-global"})
    void acceptsAnyRegionAndParametersInTheQuery(String method, String region) throws IOException {
        WireRequest request = SignedClient.request(method, "/?Action=AssumeRole&DurationSeconds=900", 0);

        assertExpiresIn(alice.send(alice.sign(request, "", region, "sts"), ""), Duration.ofMinutes(15));
    }

    @Test
    void sessionPolicyOnlyReducesPermissions() throws IOException {
        for (StsClient parent : new StsClient[] {alice, root}) {
            StsClient session = parent.assumeRole("Policy", allow("s3:GetObject", "photos/public/*"));

            assertThat(session.get("/photos/public/a").status()).isEqualTo(200);
            assertError(session.get("/photos/secret/a"), 403, "AccessDenied");
            assertError(session.s3("PUT", "/photos/public/b", "x"), 403, "AccessDenied");
            assertError(session.s3("PUT", "/new-bucket", ""), 403, "AccessDenied");
        }
        assertError(alice.assumeRole("Policy", allow("*", "*")).get("/private/a"), 403, "AccessDenied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"AssumeRole", "GetSessionToken"})
    void sessionKeepsTheLimitAndExpiryOfItsKey(String action) throws IOException {
        Instant expires = Instant.now().plusSeconds(600).truncatedTo(ChronoUnit.SECONDS);
        Document limit = new Document(SignedClient.bytes(allow("s3:GetObject", "photos/public/*")));
        server.port
                .users
                .putKey(
                        new CanonicalId(UsersPort.id('a')),
                        new AccessCredentials(action, "a-limited-secret"),
                        new KeyOptions(Optional.empty(), Optional.of(expires), Optional.of(limit)),
                        KeyMode.ADD)
                .toCompletableFuture()
                .join();
        StsClient limited = new StsClient(server.port.port(), action, "a-limited-secret", "");

        RawClient.Response response =
                action.equals("AssumeRole") ? limited.call(action, "Policy", allow("*", "*")) : limited.call(action);

        assertThat(Instant.parse(element(response, "Expiration"))).isEqualTo(expires);
        assertThat(limited.sessionOf(response).get("/photos/public/a").status()).isEqualTo(200);
        assertError(limited.sessionOf(response).get("/photos/secret/a"), 403, "AccessDenied");
        assertError(limited.sessionOf(response).assumeRole().get("/photos/secret/a"), 403, "AccessDenied");
    }

    @Test
    void chainedSessionNeitherExceedsNorOutlivesItsParent() throws IOException {
        for (StsClient owner : new StsClient[] {alice, root}) {
            RawClient.Response first =
                    owner.call("AssumeRole", "DurationSeconds", "900", "Policy", allow("s3:*", "photos/public/*"));
            StsClient parent = owner.sessionOf(first);
            RawClient.Response second = parent.call("AssumeRole", "Policy", allow("s3:GetObject", "*"));
            StsClient child = parent.sessionOf(second);

            assertThat(element(second, "Expiration")).isEqualTo(element(first, "Expiration"));
            for (StsClient session : new StsClient[] {child, child.assumeRole()}) {
                assertThat(session.get("/photos/public/a").status()).isEqualTo(200);
                assertError(session.get("/photos/secret/a"), 403, "AccessDenied");
                assertError(session.s3("PUT", "/photos/public/b", "x"), 403, "AccessDenied");
            }
            assertStsError(parent.call("GetSessionToken"), 403, "AccessDenied");
        }
    }

    @Test
    void shortensADurationThatIsTooLong() throws IOException {
        assertExpiresIn(alice.call("AssumeRole", "DurationSeconds", "86400"), Duration.ofHours(12));
    }

    @Test
    void getSessionTokenDefaultsTo12HoursExceptForRoot() throws IOException {
        assertExpiresIn(alice.call("GetSessionToken"), Duration.ofHours(12));
        assertExpiresIn(root.call("GetSessionToken"), Duration.ofHours(1));
    }

    @ParameterizedTest
    @CsvSource({
        "AssumeRole, DurationSeconds, 899, ValidationError, from 900 to 43200",
        "GetSessionToken, DurationSeconds, 1h, ValidationError, whole number",
        "AssumeRole, DurationSeconds, 99999999999999999999, ValidationError, whole number",
        "AssumeRole, RoleSessionName, a b, ValidationError, RoleSessionName",
        "AssumeRole, PolicyArns.member.1.arn, arn:aws:iam::aws:policy/x, ValidationError, PolicyArns is not supported",
        "AssumeRole, policy, {}, ValidationError, It accepts DurationSeconds",
        "AssumeRole, Policy, ' ', ValidationError, Policy is empty",
        "AssumeRole, Policy, '{\"Statement\": [],}', MalformedPolicyDocument, trailing commas",
        "AssumeRole, Action, GetSessionToken, ValidationError, two different values",
        "GetSessionToken, Policy, {}, ValidationError, does not support",
        "GetSessionToken, TokenCode, 123456, ValidationError, does not support",
        "CreateUser, UserName, x, InvalidAction, flare user",
        "'', UserName, x, MissingAction, AssumeRole"
    })
    void rejectsInvalidParameters(String action, String name, String value, String code, String advice)
            throws IOException {
        RawClient.Response response = alice.call(action, name, value);

        assertStsError(response, 400, code);
        assertThat(response.body()).contains(advice);
    }

    @Test
    void limitsThePolicyTo2048CharactersWithoutWhiteSpace() throws IOException {
        String template = "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:GetObject\",\"Resource\":"
                + "[\"arn:aws:s3:::photos/public/*\",\"arn:aws:s3:::b/%s\",\"arn:aws:s3:::b/%s\"]}}";
        String first = "ü ".repeat(480);
        String padding = "x".repeat(2048 - template.formatted(first, "").length());
        String largest = template.formatted(first, padding);

        StsClient session = alice.assumeRole("Policy", "\uFEFF" + largest.replace(",", ",\r\n\t  "));

        assertThat(session.get("/photos/public/a").status()).isEqualTo(200);
        assertThat(session.getPresigned("/photos/public/a").status()).isEqualTo(200);
        assertStsError(
                alice.call("AssumeRole", "Policy", template.formatted(first, padding + "x")),
                400,
                "PackedPolicyTooLarge");
    }

    @Test
    void keepsSpacesInThePolicysStrings() throws IOException {
        server.alice.put("/photos/my%20album/a");
        String policy = "{\"Statement\": {\"Effect\": \"Allow\", \"Action\": \"s3:GetObject\", \"Resource\":"
                + " [\"arn:aws:s3:::photos/\\\"\", \"arn:aws:s3:::photos/\\\\\", \"arn:aws:s3:::photos/my album/*\"]}}";

        assertThat(alice.assumeRole("Policy", policy)
                        .get("/photos/my%20album/a")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void rejectsBodyLargerThan64KiB() throws IOException {
        assertStsError(alice.call("AssumeRole", "ExternalId", "x".repeat(64 * 1024)), 400, "ValidationError");
    }

    @Test
    void rejectsRequestsWithoutValidCredentials() throws IOException {
        String body = StsClient.form("AssumeRole");
        assertStsError(alice.send(StsClient.post("/", body), body), 403, "MissingAuthenticationToken");
        assertStsError(alice.withSecretKey("another-secret").call("AssumeRole"), 403, "SignatureDoesNotMatch");
        assertStsError(alice.withToken("foreign").call("GetCallerIdentity"), 403, "InvalidClientTokenId");
        assertStsError(alice.assumeRole().withToken("").call("GetCallerIdentity"), 403, "InvalidClientTokenId");

        server.user("dora", 'd', Optional.empty());
        server.port
                .users
                .enable(new CanonicalId(UsersPort.id('d')), false)
                .toCompletableFuture()
                .join();
        StsClient dora = new StsClient(server.port.port(), "dora", "a-secret-of-dora", "");
        assertStsError(dora.call("AssumeRole"), 403, "InvalidClientTokenId");
    }

    @Test
    void signatureCoversTheBodyRegardlessOfThePayloadHeader() throws IOException {
        String body = StsClient.form("AssumeRole", "DurationSeconds", "1000");
        WireRequest request = SignedClient.with(StsClient.post("/", body), "x-amz-content-sha256", "UNSIGNED-PAYLOAD");
        WireRequest signed = alice.sign(request, body, SignedClient.REGION, "sts");

        assertThat(alice.send(signed, body).status()).isEqualTo(200);
        assertStsError(alice.send(signed, body.replace("1000", "9000")), 403, "SignatureDoesNotMatch");
    }

    @Test
    void signaturesForStsAndS3AreNotInterchangeable() throws IOException {
        String body = StsClient.form("AssumeRole");
        WireRequest forS3 = alice.sign(StsClient.post("/", body), body, SignedClient.REGION, "s3");
        assertStsError(alice.send(forS3, body), 400, "IncompleteSignature");

        String emptyHash = Payload.of(new byte[0]).text();
        WireRequest get = SignedClient.request("GET", "/photos/public/a", 0, "x-amz-content-sha256", emptyHash);
        assertThat(alice.send(alice.sign(get, "", SignedClient.REGION, "s3"), "")
                        .status())
                .isEqualTo(200);
        assertError(
                alice.send(alice.sign(get, "", SignedClient.REGION, "sts"), ""), 400, "AuthorizationHeaderMalformed");
        assertError(alice.send(alice.sign(get, "", "", "s3"), ""), 400, "AuthorizationHeaderMalformed");
    }

    @Test
    void serverWithoutCredentialsIssuesAndAcceptsSessions() throws IOException {
        try (TestPort open = new TestPort(EndpointAccess.open(Clock.systemUTC()), "flare.s3.domain = store.example")) {
            StsClient session = new StsClient(open.port(), "any", "any-secret", "").assumeRole();

            assertThat(session.s3("PUT", "/object/a", "text").status()).isEqualTo(200);
            assertThat(session.getPresigned("/object/a").body()).isEqualTo("text");
            assertThat(session.getPresignedVersion2("/object/a").body()).isEqualTo("text");
            assertThat(session.postForm("object", "b", 4).status()).isEqualTo(204);
            assertError(session.at(server.port.port()).get("/photos/public/a"), 400, "InvalidToken");
        }
    }

    private static void assertExpiresIn(RawClient.Response response, Duration duration) {
        assertThat(Instant.parse(element(response, "Expiration")))
                .isCloseTo(Instant.now().plus(duration), within(1, ChronoUnit.MINUTES));
    }

    private static void assertStsError(RawClient.Response response, int status, String code) {
        assertError(response, status, code);
        assertThat(response.body()).contains("<ErrorResponse xmlns=", "<Error><Type>Sender</Type>");
    }
}
