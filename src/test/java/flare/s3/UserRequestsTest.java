package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.Accounts;
import flare.auth.iam.RootAccount;
import flare.auth.iam.UserAccounts;
import flare.auth.iam.UserService;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.Verifier;
import flare.auth.sigv4.WireRequest;
import flare.config.MinioBehavior;
import flare.metadata.InMemoryMetadata;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.s3.authn.SignatureAuthenticator;
import flare.s3.authn.SignedForms;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that signed requests of users are accepted or rejected according to the current state of their keys. */
class UserRequestsTest {

    private static final CanonicalId ANNA = new CanonicalId("a".repeat(64));
    private static final CanonicalId BOB = new CanonicalId("b".repeat(64));

    private static final InMemoryMetadata metadata = new InMemoryMetadata();
    private static final UserService users = new UserService(metadata, Duration.ofSeconds(5));
    private static final Verifier VERIFIER =
            new Verifier(new Verifier.Rules("s3", SignedClient.REGION, Duration.ofMinutes(15), true));
    private static final Accounts ACCOUNTS =
            new UserAccounts(new RootAccount(SignedClient.KEY, SignedClient.SECRET), users, Clock.systemUTC());

    /** Every authenticated user has all permissions here, so that only authentication is tested. */
    private static final TestPort port = new TestPort(
            new EndpointAccess(
                    new SignatureAuthenticator(VERIFIER, ACCOUNTS, Clock.systemUTC()),
                    new SignedForms(VERIFIER, ACCOUNTS, Clock.systemUTC()),
                    Optional.empty(),
                    MinioBehavior.NONE),
            "flare.s3.domain = store.example",
            users);

    @AfterAll
    static void stop() {
        port.close();
    }

    @BeforeEach
    void start() {
        metadata.setUnavailable(false);
        for (UserService.KeyHolder holder : users.findAccessKey("ANNA").toCompletableFuture().join().stream()
                .toList()) {
            await(users.remove(holder.user().id(), Optional.empty()));
        }
        await(users.create(profile(ANNA, "anna", Optional.of("Anna <the first>")), Optional.of(pair("ANNA"))));
    }

    private static UserProfile profile(CanonicalId id, String name, Optional<String> displayName) {
        return new UserProfile(id, new UserName(name), displayName, Optional.empty());
    }

    private static AccessCredentials pair(String accessKey) {
        return new AccessCredentials(accessKey, "a secret of " + accessKey);
    }

    private static void await(CompletionStage<Void> stage) {
        stage.toCompletableFuture().join();
    }

    private static RawClient.Response send(TestPort to, String accessKey, String secret, String method, String target)
            throws IOException {
        Signer signer = new Signer(new AccessKeyId(accessKey), SecretKey.of(secret), SignedClient.REGION);
        String body = method.equals("PUT") ? "bytes" : "";
        WireRequest request = SignedClient.request(method, target, target.lastIndexOf('/') > 0 ? body.length() : 0);
        WireRequest signed = signer.sign(request, Payload.UNSIGNED, Instant.now());
        return to.send(SignedClient.text(signed, target.lastIndexOf('/') > 0 ? body : ""));
    }

    private static RawClient.Response asAnna(String method, String target) throws IOException {
        return send(port, "ANNA", "a secret of ANNA", method, target);
    }

    private static RawClient.Response asRoot(String method, String target) throws IOException {
        return send(port, SignedClient.KEY.text(), SignedClient.SECRET_TEXT, method, target);
    }

    private static void assertError(RawClient.Response response, int status, String code, String message) {
        assertThat(response.body()).contains("<Code>" + code + "</Code>").contains(message);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).doesNotContain("a secret of");
    }

    @Test
    void servesUserAndAssignsObjectsToBucketOwner() throws IOException {
        assertThat(asAnna("PUT", "/object/annas").status()).isEqualTo(200);
        assertThat(asAnna("GET", "/object/annas").body()).isEqualTo("bytes");
        String owner = "<ID>" + port.settings.s3().rootId() + "</ID><DisplayName>root</DisplayName>";
        assertThat(asRoot("GET", "/object?list-type=2&fetch-owner=true&prefix=annas")
                        .body())
                .contains(owner);
        assertThat(asRoot("GET", "/object?prefix=annas").body()).contains(owner);
        assertThat(asRoot("PUT", "/object/roots").status()).isEqualTo(200);
        assertThat(asAnna("GET", "/object?prefix=roots").body())
                .contains("<ID>" + port.settings.s3().rootId() + "</ID><DisplayName>root</DisplayName>");
    }

    @Test
    void listBucketsNamesTheCallerAsOwner() throws IOException {
        assertThat(asAnna("PUT", "/annas-bucket").status()).isEqualTo(200);
        assertThat(asAnna("GET", "/").body()).contains("<Name>annas-bucket</Name>", "<ID>" + ANNA + "</ID>");
        assertThat(asRoot("GET", "/").body())
                .contains("<Name>annas-bucket</Name>", "<Name>object</Name>")
                .contains("<ID>" + port.settings.s3().rootId() + "</ID>");
    }

    @Test
    void aRemovedKeyIsUnknownAtOnce() throws IOException {
        await(users.addKey(ANNA, pair("A2")));
        assertThat(send(port, "A2", "a secret of A2", "GET", "/").status()).isEqualTo(200);
        await(users.removeKey(ANNA, "A2"));
        assertError(send(port, "A2", "a secret of A2", "GET", "/"), 403, "InvalidAccessKeyId", "A2");
        assertThat(asAnna("GET", "/").status()).isEqualTo(200);
        await(users.remove(ANNA, Optional.empty()));
        assertError(asAnna("GET", "/"), 403, "InvalidAccessKeyId", "ANNA");
    }

    @Test
    void reassignedKeyBelongsToNewUser() throws IOException {
        await(users.create(profile(BOB, "bob", Optional.empty()), Optional.of(pair("SHARED"))));
        assertThat(send(port, "SHARED", "a secret of SHARED", "GET", "/").body())
                .contains(BOB.value());
        await(users.removeKey(BOB, "SHARED"));
        await(users.addKey(ANNA, new AccessCredentials("SHARED", "a secret of its own")));
        assertError(send(port, "SHARED", "a secret of SHARED", "GET", "/"), 403, "SignatureDoesNotMatch", "SHARED");
        assertThat(send(port, "SHARED", "a secret of its own", "GET", "/").body())
                .contains(ANNA.value());
        await(users.remove(BOB, Optional.empty()));
    }

    @Test
    void rejectsDisabledKeysAndUsersDespiteCorrectSecret() throws IOException {
        await(users.enableKey(ANNA, "ANNA", false));
        assertError(asAnna("GET", "/"), 403, "InvalidAccessKeyId", "Access key ANNA is disabled");
        assertError(send(port, "ANNA", "another secret", "GET", "/"), 403, "SignatureDoesNotMatch", "ANNA");
        await(users.enableKey(ANNA, "ANNA", true));
        await(users.enable(ANNA, false));
        assertError(asAnna("GET", "/"), 403, "InvalidAccessKeyId", "User anna is disabled");
        await(users.enable(ANNA, true));
        assertThat(asAnna("GET", "/").status()).isEqualTo(200);
    }

    @Test
    void rejectsUnknownKeysAndWrongSecrets() throws IOException {
        assertError(send(port, "NOBODY", "a secret of ANNA", "GET", "/"), 403, "InvalidAccessKeyId", "NOBODY");
        assertError(send(port, "ANNA", "another secret", "GET", "/"), 403, "SignatureDoesNotMatch", "ANNA");
    }

    /** I11: a key that may have been removed is not accepted. Root's credentials come from the settings. */
    @Test
    void withoutALeaderUsersWaitAndRootDoesNot() throws IOException {
        metadata.setUnavailable(true);
        assertError(asAnna("GET", "/"), 503, "ServiceUnavailable", "cannot reach its data or metadata");
        assertThat(asRoot("GET", "/").status()).isEqualTo(200);
    }

    @Test
    void doesNotRequestBodyBeforeAuthentication() throws IOException {
        Signer signer = new Signer(new AccessKeyId("NOBODY"), SecretKey.of("a secret"), SignedClient.REGION);
        WireRequest request = SignedClient.request("PUT", "/object/k", 5, "expect", "100-continue");
        String head = SignedClient.text(signer.sign(request, Payload.UNSIGNED, Instant.now()), "");
        try (RawClient raw = port.connect()) {
            assertThat(raw.send(head).response(false).status()).isEqualTo(403);
        }
    }

    @Test
    void aUserWithoutAPolicyMayDoNothing() throws IOException {
        try (TestPort strict = new TestPort(EndpointAccess.signed(VERIFIER, ACCOUNTS, Clock.systemUTC()), "", users)) {
            for (String[] line : new String[][] {
                {"GET", "/"},
                {"PUT", "/mine"},
                {"PUT", "/object/k"},
                {"GET", "/object/k"},
                {"DELETE", "/object/k"},
                {"GET", "/object?list-type=2"},
                {"GET", "/object?uploads"}
            }) {
                assertError(send(strict, "ANNA", "a secret of ANNA", line[0], line[1]), 403, "AccessDenied", "");
            }
            assertThat(strict.objects.keys()).isEmpty();
        }
    }
}
