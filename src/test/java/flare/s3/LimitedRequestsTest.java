package flare.s3;

import static flare.s3.UsersPort.policy;
import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.Accounts;
import flare.auth.iam.Principal;
import flare.auth.iam.RootAccount;
import flare.auth.iam.UserAccounts;
import flare.auth.iam.UserService;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.SignedForms;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.Verifier;
import flare.metadata.InMemoryMetadata;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a limit applies to every kind of S3 request, both for a user's key and for a session of root. */
class LimitedRequestsTest {

    private static final String SECRET = "a secret for tests";
    private static final Document LIMIT = new Document(
            SignedClient.bytes(
                    policy(
                            "{'Effect': 'Allow', 'Action': ['s3:GetObject', 's3:PutObject', 's3:DeleteObject'], 'Resource': 'arn:aws:s3:::inside/in/*'}",
                            "{'Effect': 'Allow', 'Action': 's3:ListBucket', 'Resource': 'arn:aws:s3:::inside', 'Condition': {'StringLike': {'s3:prefix': 'in/*'}}}",
                            "{'Effect': 'Deny', 'Action': 's3:GetObject', 'Resource': '*', 'Condition': {'StringEquals': {'s3:ExistingObjectTag/secret': 'yes'}}}")));

    private static TestPort port;
    private static TestCaller root;

    @BeforeAll
    static void start() throws IOException {
        UserService users = new UserService(new InMemoryMetadata(), Duration.ofSeconds(5));
        CanonicalId id = new CanonicalId(UsersPort.id('a'));
        Optional<Instant> past = Optional.of(Instant.EPOCH);
        users.create(new UserProfile(id, new UserName("anna"), Optional.empty(), Optional.empty()), Optional.empty())
                .thenCompose(done -> users.policies()
                        .changeUser(id, Change.adding(List.of(new PolicyName("readwrite"))), Change.none()))
                .thenCompose(done -> users.putKey(
                        id,
                        new AccessCredentials("limited", SECRET),
                        new KeyOptions(Optional.empty(), Optional.empty(), Optional.of(LIMIT)),
                        KeyMode.ADD))
                .thenCompose(done -> users.putKey(
                        id,
                        new AccessCredentials("expired", SECRET),
                        new KeyOptions(Optional.empty(), past, Optional.empty()),
                        KeyMode.ADD))
                .toCompletableFuture()
                .join();
        Accounts stored =
                new UserAccounts(new RootAccount(SignedClient.KEY, SignedClient.SECRET), users, Clock.systemUTC());
        Accounts.Account session = new Accounts.Account(
                Principal.ROOT.asSession(Optional.of(LIMIT), Instant.MAX), SecretKey.of(SECRET), Optional.empty());
        Accounts accounts = key -> key.text().equals("root-session")
                ? CompletableFuture.completedFuture(Optional.of(session))
                : stored.find(key);
        Verifier verifier = new Verifier(new Verifier.Rules("s3", SignedClient.REGION, Duration.ofMinutes(15), true));
        port = new TestPort(EndpointAccess.signed(verifier, accounts, Clock.systemUTC()), "", users);
        root = new TestCaller(port, Optional.of(SignedClient.SIGNER));
        assertThat(root.status("PUT", "/inside", "")).isEqualTo(200);
        assertThat(root.status("PUT", "/outside", "", "x-amz-object-ownership", "ObjectWriter"))
                .isEqualTo(200);
        assertThat(root.status("PUT", "/inside?policy", policy("/inside", "Allow", "'*'", "s3:*", "")))
                .isEqualTo(204);
        assertThat(root.put("/inside/in/a")).isEqualTo(200);
        assertThat(root.put("/inside/in/tagged", "x-amz-tagging", "secret=yes")).isEqualTo(200);
        assertThat(root.put("/inside/out")).isEqualTo(200);
        assertThat(root.put("/outside/public", "x-amz-acl", "public-read")).isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        port.close();
    }

    private static TestCaller caller(String accessKey) {
        return new TestCaller(
                port, Optional.of(new Signer(new AccessKeyId(accessKey), SecretKey.of(SECRET), SignedClient.REGION)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "root-session"})
    void limitsReadsDespiteBucketPoliciesAndAcls(String accessKey) throws IOException {
        TestCaller caller = caller(accessKey);

        assertThat(caller.get("/inside/in/a")).isEqualTo(200);
        assertThat(caller.get("/inside/in/missing")).isEqualTo(404);
        assertThat(caller.get("/inside/in/tagged")).isEqualTo(403);
        assertThat(caller.get("/inside/missing")).isEqualTo(403);
        assertThat(caller.get("/outside/public")).isEqualTo(403);
        assertThat(caller.send("GET", "/inside/out", "").body())
                .containsPattern("s3:GetObject because the (limit of the access key|session policy) does not allow it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "root-session"})
    void limitsListingsAndBucketOperations(String accessKey) throws IOException {
        TestCaller caller = caller(accessKey);

        assertThat(caller.get("/inside?prefix=in%2F")).isEqualTo(200);
        assertThat(caller.get("/inside")).isEqualTo(403);
        assertThat(caller.send("GET", "/", "").body()).contains("<Name>inside<").doesNotContain("outside");
        assertThat(caller.status("PUT", "/created", "")).isEqualTo(403);
        assertThat(caller.status("DELETE", "/inside?policy", "")).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "root-session"})
    void limitsWritesAndBothSidesOfACopy(String accessKey) throws IOException {
        TestCaller caller = caller(accessKey);

        assertThat(caller.put("/inside/in/new")).isEqualTo(200);
        assertThat(caller.put("/inside/new")).isEqualTo(403);
        assertThat(caller.put("/inside/in/new", "x-amz-acl", "public-read")).isEqualTo(403);
        assertThat(caller.put("/inside/in/new", "x-amz-tagging", "a=b")).isEqualTo(403);
        assertThat(caller.status("PUT", "/inside/in/copy", "", "x-amz-copy-source", "/inside/in/a"))
                .isEqualTo(200);
        assertThat(caller.status("PUT", "/inside/in/copy", "", "x-amz-copy-source", "/inside/out"))
                .isEqualTo(403);
        assertThat(caller.status("PUT", "/inside/copy", "", "x-amz-copy-source", "/inside/in/a"))
                .isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "root-session"})
    void limitsEachKeyOfABatchDelete(String accessKey) throws IOException, NoSuchAlgorithmException {
        String body = "<Delete><Object><Key>in/gone</Key></Object><Object><Key>out</Key></Object></Delete>";
        String md5 = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(SignedClient.bytes(body)));

        assertThat(caller(accessKey)
                        .send("POST", "/inside?delete", body, "content-md5", md5)
                        .body())
                .contains("<Deleted><Key>in/gone</Key>", "<Error><Key>out</Key>", "AccessDenied");
        assertThat(root.get("/inside/out")).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "root-session"})
    void limitsForms(String accessKey) throws IOException {
        assertThat(postForm(accessKey, "in/form").status()).isEqualTo(204);
        assertThat(postForm(accessKey, "form").body()).contains("AccessDenied", "does not allow it");
    }

    @Test
    void rejectsAnExpiredKey() throws IOException {
        assertThat(caller("expired").send("GET", "/inside/in/a", "").body())
                .contains("InvalidAccessKeyId", "expired at 1970-01-01T00:00:00Z");
        assertThat(postForm("expired", "in/form").body()).contains("InvalidAccessKeyId");
    }

    private static RawClient.Response postForm(String accessKey, String key) throws IOException {
        String policy = """
                {"expiration": "2999-01-01T00:00:00Z", "conditions": [{"bucket": "inside"}, ["starts-with", "$key", ""],
                 ["starts-with", "$x-amz-algorithm", ""], ["starts-with", "$x-amz-credential", ""],
                 ["starts-with", "$x-amz-date", ""]]}""";
        List<String> fields = new ArrayList<>(List.of("key", key));
        SignedForms.fields(
                        caller(accessKey).signer().orElseThrow(),
                        Base64.getEncoder().encodeToString(SignedClient.bytes(policy)),
                        Instant.now())
                .forEach((name, value) -> fields.addAll(List.of(name, value)));
        return new TestCaller(port, Optional.empty())
                .send(
                        "POST",
                        "/inside",
                        FormUploadTest.form(fields.toArray(String[]::new)),
                        "content-type",
                        "multipart/form-data; boundary=edge");
    }
}
