package flare.auth.iam;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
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
import org.junit.jupiter.api.Test;

class LoginsTest {

    private static final String SECRET = "the root secret";

    private final SetClock clock = new SetClock();
    private final InMemoryMetadata metadata = new InMemoryMetadata();
    private final UserService service = new UserService(metadata, Duration.ofSeconds(5));
    private final Logins logins = new Logins(root(SECRET), service::findPrincipal, service.rootSessions(), clock);

    private static Accounts root(String secret) {
        return new RootAccount(new AccessKeyId("root@example.com"), SecretKey.of(secret));
    }

    private Login begun() {
        return logins.logIn("root@example.com", SECRET, AuditEntry.NONE)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private static Optional<Login> read(Logins by, String token) {
        return by.verifyToken(token).toCompletableFuture().join();
    }

    @Test
    void rootsLoginStaysEndedIfItsOldSecretKeyReturns() {
        await(service.rootSessions().record(SecretKey.of(SECRET)));
        String old = logins.token(begun());
        await(new UserService(metadata, Duration.ofSeconds(5)).rootSessions().record(SecretKey.of("another secret")));
        UserService restarted = new UserService(metadata, Duration.ofSeconds(5));
        Logins again = new Logins(root(SECRET), restarted::findPrincipal, restarted.rootSessions(), clock);

        assertThat(read(again, old)).isEmpty();
        String early = again.token(
                await(again.logIn("root@example.com", SECRET, AuditEntry.NONE)).orElseThrow());
        await(restarted.rootSessions().record(SecretKey.of(SECRET)));
        assertThat(read(again, old)).isEmpty();
        assertThat(read(again, early)).isPresent();
    }

    @Test
    void acceptsTokenOnEveryNode() {
        String token = logins.token(begun());

        Logins otherNode = new Logins(root(SECRET), service::findPrincipal, service.rootSessions(), clock);

        assertThat(read(otherNode, token).orElseThrow().id()).isEqualTo("root@example.com");
        assertThat(token).doesNotContain(SECRET, "root@example.com");
    }

    @Test
    void invalidatesLoginsWhenSecretChanges() {
        String token = logins.token(begun());

        assertThat(read(
                        new Logins(root("another secret"), service::findPrincipal, service.rootSessions(), clock),
                        token))
                .isEmpty();
    }

    @Test
    void expiresIdleLoginAfterAnHour() {
        String token = logins.token(begun());

        clock.set(SetClock.START.plus(Logins.IDLE_TIMEOUT).minusSeconds(1));
        assertThat(read(logins, token)).isPresent();
        clock.set(SetClock.START.plus(Logins.IDLE_TIMEOUT));
        assertThat(read(logins, token)).isEmpty();
    }

    @Test
    void renewsActiveLoginUpToMaxLifetime() {
        Login login = begun();
        assertThat(logins.renew(login)).isEmpty();
        Duration used = Duration.ZERO;
        while (used.compareTo(Logins.MAX_LIFETIME) < 0) {
            assertThat(read(logins, logins.token(login))).as("after %s", used).isPresent();
            login = logins.renew(login).orElse(login);
            used = used.plusMinutes(30);
            clock.set(SetClock.START.plus(used));
        }
        assertThat(read(logins, logins.token(login))).isEmpty();
    }

    @Test
    void rejectsModifiedToken() {
        String token = logins.token(begun());
        String[] parts = token.split("\\.", -1);
        String later =
                String.join(".", parts[0], parts[1], parts[2], Long.toString(Long.parseLong(parts[3]) + 1), parts[4]);

        assertThat(read(logins, later)).isEmpty();
        assertThat(read(logins, token.substring(1))).isEmpty();
        assertThat(read(logins, token + "x")).isEmpty();
        assertThat(read(logins, "")).isEmpty();
        assertThat(read(logins, "v1.AA.1.99999999999." + "A".repeat(43))).isEmpty();
    }

    @Test
    void requiresCorrectAccessKeyAndSecretKey() {
        assertThat(logins.logIn("root@example.com", "the root secre", AuditEntry.NONE)
                        .toCompletableFuture()
                        .join())
                .isEmpty();
        assertThat(logins.logIn("root", SECRET, AuditEntry.NONE)
                        .toCompletableFuture()
                        .join())
                .isEmpty();
        assertThat(logins.logIn("", "", AuditEntry.NONE).toCompletableFuture().join())
                .isEmpty();
    }

    @Test
    void loginStaysEndedIfItsUserOrKeyIsAddedAgain() {
        UserService users = new UserService(new InMemoryMetadata(), Duration.ofSeconds(5));
        Logins ofUsers = new Logins(new RootAccount(new AccessKeyId("root"), SecretKey.of(SECRET)), users, clock);
        UserProfile anna = new UserProfile(
                new CanonicalId("a".repeat(CanonicalId.LENGTH)),
                new UserName("anna"),
                Optional.empty(),
                Optional.empty());
        AccessCredentials key = new AccessCredentials("ANNA", SECRET);
        await(users.create(anna, Optional.of(key)));
        String first = ofUsers.token(
                await(ofUsers.logIn("ANNA", SECRET, AuditEntry.NONE)).orElseThrow());

        await(users.endSessions(anna.id()));
        await(users.remove(anna.id(), Optional.empty()));
        await(users.create(anna, Optional.of(key)));
        assertThat(read(ofUsers, first)).isEmpty();

        String second = ofUsers.token(
                await(ofUsers.logIn("ANNA", SECRET, AuditEntry.NONE)).orElseThrow());
        assertThat(read(ofUsers, second)).isPresent();
        await(users.removeKey(anna.id(), "ANNA"));
        await(users.addKey(anna.id(), key));
        assertThat(read(ofUsers, second)).isEmpty();
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
