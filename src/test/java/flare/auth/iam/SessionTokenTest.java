package flare.auth.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import flare.auth.iam.Accounts.Account;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.metadata.InMemoryMetadata;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.testing.Seed;
import flare.testing.SetClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a session token cannot be changed, moved or forged (A4), and that it ends with its parent. */
class SessionTokenTest {

    private static final RootAccount ROOT = new RootAccount(new AccessKeyId("root"), SecretKey.of("the root secret"));
    private static final CanonicalId ANNA = new CanonicalId("a".repeat(CanonicalId.LENGTH));
    private static final AccessKeyId KEY = new AccessKeyId("anna-key");
    private static final AccessCredentials CREDENTIALS = new AccessCredentials(KEY.text(), "the secret of anna");
    private static final Document POLICY = policy("{\"Statement\":\n[]}");
    private static final SessionRequest REQUEST =
            new SessionRequest(Duration.ofHours(1), Optional.of("nightly"), Optional.of(POLICY));

    private final SetClock clock = new SetClock();

    private final UserService users = new UserService(new InMemoryMetadata(), Duration.ofSeconds(5));
    private final Accounts accounts = new UserAccounts(ROOT, users, clock);
    private final SessionIssuer issuer = new SessionIssuer(users, clock);
    private final SessionAccounts sessions = new SessionAccounts(users, clock);

    @BeforeEach
    void createUser() {
        UserProfile profile = new UserProfile(ANNA, new UserName("anna"), Optional.empty(), Optional.empty());
        await(users.create(profile, Optional.of(CREDENTIALS)));
    }

    @Test
    void anotherNodeDerivesTheSecretKeyAndTheLimitsFromTheToken() {
        for (TemporaryCredentials issued : everyKindOfSession()) {
            Account account = await(
                    new UserAccounts(ROOT, users, clock).findTemporary(issued.accessKey(), issued.sessionToken()));

            assertThat(account.secret().isSameAs(SecretKey.of(issued.secretKey())))
                    .isTrue();
            assertThat(account.principal().restrictions().sessionLimits()).contains(POLICY);
            assertThat(account.principal().mayManageKeys()).isFalse();
            assertThat(issued.toString()).doesNotContain(issued.secretKey(), issued.sessionToken());
            assertThat(await(accounts.find(issued.accessKey()))).isEmpty();
        }
    }

    @Test
    void aFirstSessionIsNotIssuedAfterAConcurrentRevocation() {
        var checked = await(users.find(ANNA)).orElseThrow();
        await(users.endSessions(ANNA));

        assertThatThrownBy(() -> await(issuer.issueForUser(checked, REQUEST))).hasMessageContaining("were ended");
    }

    @Test
    void tokenDoesNotRevealTheSecretKey() {
        TemporaryCredentials issued = issue(KEY, REQUEST);
        String secretInTokenAlphabet = issued.secretKey().replace('+', '-').replace('/', '_');

        assertThat(issued.sessionToken()).doesNotContain(secretInTokenAlphabet);
    }

    @Test
    void rejectsEveryChangedCharacterAndEveryTruncationEvenIfTheTokenIsCached() {
        for (TemporaryCredentials issued : everyKindOfSession()) {
            String token = issued.sessionToken();
            assertValid(issued);
            for (int i = 0; i < token.length(); i++) {
                for (char other : new char[] {(char) (token.charAt(i) + 1), (char) (token.charAt(i) ^ 0x20), '.'}) {
                    if (other != token.charAt(i)) {
                        String changed = token.substring(0, i) + other + token.substring(i + 1);
                        assertRejected(issued.accessKey(), changed, Fault.INVALID_TOKEN, "");
                    }
                }
                assertRejected(issued.accessKey(), token.substring(0, i), Fault.INVALID_TOKEN, "");
            }
            assertRejected(issued.accessKey(), token + "=", Fault.INVALID_TOKEN, "Wrong signature");
            assertValid(issued);
        }
    }

    @Test
    void rejectsTheTokenOfAnotherAccessKey() {
        String token = issue(KEY, REQUEST).sessionToken();

        for (AccessKeyId other : List.of(issue(KEY, REQUEST).accessKey(), KEY, ROOT.accessKey())) {
            assertRejected(other, token, Fault.INVALID_TOKEN, "another access key");
        }
    }

    @Test
    void rejectsTokensSignedWithAnyOtherSecret() {
        TemporaryCredentials own = issue(KEY, REQUEST);
        for (TemporaryCredentials issued : everyKindOfSession()) {
            String claims = SessionClaims.signedPart(issued.sessionToken());
            for (String secret :
                    List.of("the cluster secret, which all nodes have", CREDENTIALS.secret(), own.secretKey())) {
                String forged = SessionKey.ofRoot(SecretKey.of(secret), 0).token(claims);
                assertRejected(issued.accessKey(), forged, Fault.INVALID_TOKEN, "Wrong signature");
            }
        }
    }

    @Test
    void rejectsClaimsThatExpandBeyondTheLimit() {
        String claims = new SessionClaims(
                        new SessionClaims.ParentKey(KEY),
                        KEY,
                        clock.instant(),
                        Optional.empty(),
                        List.of(),
                        List.of(policy("x".repeat(1 << 20))))
                .encode();

        assertRejected(KEY, claims + ".hmac", Fault.INVALID_TOKEN, "Malformed");
    }

    @Test
    void expiresAtItsExpirationTime() {
        TemporaryCredentials issued = issue(KEY, REQUEST);
        clock.move(Duration.ofHours(1).minusMillis(1));
        assertValid(issued);

        clock.move(Duration.ofMillis(1));

        assertRejected(issued.accessKey(), issued.sessionToken(), Fault.EXPIRED_TOKEN, "of session nightly");
    }

    @Test
    void endingSessionsRejectsCachedTokensAndAllowsNewOnes() {
        List<TemporaryCredentials> old = List.of(issue(KEY, REQUEST), issueForUser());
        old.forEach(this::assertValid);

        await(users.endSessions(ANNA));

        old.forEach(issued -> assertInvalid(issued, "sessions were ended"));
        everyKindOfSession().forEach(this::assertValid);
    }

    @Test
    void endsWithItsAccessKey() {
        TemporaryCredentials issued = issue(KEY, REQUEST);
        TemporaryCredentials withoutKey = issueForUser();
        assertValid(issued);

        await(users.enableKey(ANNA, KEY.text(), false));
        assertInvalid(issued, "anna-key is disabled");
        await(users.enableKey(ANNA, KEY.text(), true));
        assertInvalid(issued, "Wrong signature");
        assertValid(withoutKey);
        issued = issue(KEY, REQUEST);
        await(users.enableKey(ANNA, KEY.text(), true));
        await(users.declareKey(ANNA, CREDENTIALS));
        assertValid(issued);
        await(users.declareKey(ANNA, new AccessCredentials(KEY.text(), "a new secret key")));
        assertInvalid(issued, "Wrong signature");
        await(users.declareKey(ANNA, CREDENTIALS));
        assertInvalid(issued, "Wrong signature");
        await(users.removeKey(ANNA, KEY.text()));
        assertInvalid(issued, "was removed");
        assertValid(withoutKey);
    }

    @Test
    void endsWithItsUserAndIsNotRevivedByANewUserWithTheSameKeys() {
        List<TemporaryCredentials> old = List.of(issue(KEY, REQUEST), issueForUser());
        old.forEach(this::assertValid);

        await(users.enable(ANNA, false));
        old.forEach(issued -> assertInvalid(issued, "anna is disabled"));
        assertThat(catchThrowable(this::issueForUser)).hasMessageContaining("anna is disabled");
        await(users.remove(ANNA, Optional.empty()));
        old.forEach(issued -> assertInvalid(issued, "was removed"));
        createUser();
        old.forEach(issued -> assertInvalid(issued, "Wrong signature"));
        assertValid(issueForUser());
        old.forEach(issued -> assertInvalid(issued, "Wrong signature"));
    }

    @Test
    void chainedSessionEndsWithItsParent() {
        TemporaryCredentials ofKey = chain(chain(issue(KEY, REQUEST), "{}"), "[]");
        TemporaryCredentials ofUser = chain(issueForUser(), "{}");
        assertValid(ofKey);

        await(users.removeKey(ANNA, KEY.text()));
        assertInvalid(ofKey, "was removed");
        assertValid(ofUser);
        await(users.endSessions(ANNA));
        assertInvalid(ofUser, "sessions were ended");
    }

    @Test
    void chainedSessionDoesNotEscapeARevocationDuringItsRequest() {
        TemporaryCredentials parent = issueForUser();
        Account authenticated = await(accounts.findTemporary(parent.accessKey(), parent.sessionToken()));
        await(users.endSessions(ANNA));

        assertInvalid(await(issuer.issue(parent.accessKey(), authenticated, REQUEST)), "sessions were ended");
    }

    @Test
    void limitsThePoliciesOfAChain() {
        TemporaryCredentials fourth = chain(chain(chain(issueForUser(), "2"), "3"), "4");

        assertValid(chain(fourth, "4"));
        assertThatThrownBy(() -> chain(fourth, "5")).hasMessageContaining("5 policies");
        assertThatThrownBy(() -> chain(issueForUser(), "x".repeat(SessionRequest.MAX_POLICY_BYTES)))
                .hasMessageContaining("4096 bytes");
    }

    @Test
    void rootsSessionsEndWithRootsSecretKey() {
        TemporaryCredentials issued = issue(ROOT.accessKey(), REQUEST);
        Accounts restarted =
                new UserAccounts(new RootAccount(ROOT.accessKey(), SecretKey.of("a new secret")), users, clock);

        assertThat(catchThrowable(() -> await(restarted.findTemporary(issued.accessKey(), issued.sessionToken()))))
                .hasMessageContaining("Wrong signature");
    }

    @Test
    void acceptsTheLargestTokensAndLimitsTheCacheInBytes() {
        StringBuilder incompressible = new StringBuilder();
        new Random(Seed.VALUE).ints(SessionRequest.MAX_POLICY_BYTES, ' ', '~').forEach(incompressible::appendCodePoint);
        SessionRequest largest = new SessionRequest(
                Duration.ofHours(1), Optional.of("n".repeat(64)), Optional.of(policy(incompressible.toString())));
        AccessKeyId longest = new AccessKeyId("k".repeat(AccessKeyId.MAX_LENGTH));
        await(users.addKey(ANNA, new AccessCredentials(longest.text(), "another secret")));
        long limit = SessionAccounts.MAX_CACHED_BYTES / (2 * SessionRequest.MAX_POLICY_BYTES);

        for (int i = 0; i <= limit; i++) {
            assertValid(issue(longest, largest));
            assertThat((long) sessions.cachedTokens()).isBetween(1L, limit);
        }
    }

    private List<TemporaryCredentials> everyKindOfSession() {
        return List.of(
                issue(ROOT.accessKey(), REQUEST), issue(KEY, REQUEST), issueForUser(), chain(issueForUser(), "{}"));
    }

    private TemporaryCredentials chain(TemporaryCredentials parent, String json) {
        Account account = await(accounts.findTemporary(parent.accessKey(), parent.sessionToken()));
        return await(issuer.issue(
                parent.accessKey(),
                account,
                new SessionRequest(Duration.ofHours(12), Optional.empty(), Optional.of(policy(json)))));
    }

    private TemporaryCredentials issue(AccessKeyId key, SessionRequest request) {
        return await(issuer.issue(key, await(accounts.find(key)).orElseThrow(), request));
    }

    private TemporaryCredentials issueForUser() {
        return await(issuer.issueForUser(await(users.find(ANNA)).orElseThrow(), REQUEST));
    }

    private void assertValid(TemporaryCredentials issued) {
        Account account = await(sessions.find(issued.accessKey(), issued.sessionToken(), accounts));
        assertThat(account.requireEnabled().restrictions().expires()).contains(issued.expiration());
    }

    private void assertInvalid(TemporaryCredentials issued, String reason) {
        assertRejected(issued.accessKey(), issued.sessionToken(), Fault.INVALID_TOKEN, reason);
    }

    private void assertRejected(AccessKeyId accessKey, String token, Fault fault, String reason) {
        Throwable failure = catchThrowable(() -> await(sessions.find(accessKey, token, accounts)));
        assertThat(failure).as("failure for %s", token).isNotNull();
        assertThat(FlareException.unwrap(failure)).isInstanceOfSatisfying(FlareException.class, error -> {
            assertThat(error.fault()).isEqualTo(fault);
            assertThat(error).hasMessageContaining(reason).hasNoCause();
        });
    }

    private static Document policy(String json) {
        return new Document(json.getBytes(StandardCharsets.UTF_8));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
