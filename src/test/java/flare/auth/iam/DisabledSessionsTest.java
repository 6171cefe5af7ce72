package flare.auth.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.metadata.ClusterSettings;
import flare.metadata.InMemoryMetadata;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.telemetry.audit.AuditEntry;
import flare.testing.SetClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that enabling a user or key does not revive the sessions and console logins from before it was disabled. */
class DisabledSessionsTest {

    private static final RootAccount ROOT = new RootAccount(new AccessKeyId("root"), SecretKey.of("the root secret"));
    private static final CanonicalId ANNA = new CanonicalId("a".repeat(CanonicalId.LENGTH));
    private static final AccessKeyId KEY = new AccessKeyId("anna-key");
    private static final String SECRET = "the secret of anna";

    private final SetClock clock = new SetClock();

    @ParameterizedTest
    @CsvSource({"user, 12", "user, 13", "key, 12", "key, 13"})
    void sessionsAndLoginsStayEnded(String disabled, int level) {
        UserService users = new UserService(
                new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), clock::millis, level),
                Duration.ofSeconds(5));
        await(users.create(
                new UserProfile(ANNA, new UserName("anna"), Optional.empty(), Optional.empty()),
                Optional.of(new AccessCredentials(KEY.text(), SECRET))));
        Accounts accounts = new UserAccounts(ROOT, users, clock);
        Logins logins = new Logins(ROOT, users, clock);
        TemporaryCredentials session = await(new SessionIssuer(users, clock)
                .issue(
                        KEY,
                        await(accounts.find(KEY)).orElseThrow(),
                        new SessionRequest(Duration.ofHours(1), Optional.empty(), Optional.empty())));
        String login = logins.token(
                await(logins.logIn(KEY.text(), SECRET, AuditEntry.NONE)).orElseThrow());

        await(users.enable(ANNA, true));
        await(users.enableKey(ANNA, KEY.text(), true));
        assertThat(await(logins.verifyToken(login))).isPresent();

        for (boolean enabled : new boolean[] {false, true}) {
            await(disabled.equals("user") ? users.enable(ANNA, enabled) : users.enableKey(ANNA, KEY.text(), enabled));
        }

        assertThat(await(logins.verifyToken(login))).isEmpty();
        assertThatThrownBy(() -> await(accounts.findTemporary(session.accessKey(), session.sessionToken())))
                .hasMessageContaining("Wrong signature");
        assertThat(await(logins.logIn(KEY.text(), SECRET, AuditEntry.NONE))).isPresent();
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
