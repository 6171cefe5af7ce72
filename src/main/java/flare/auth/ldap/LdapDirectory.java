package flare.auth.ldap;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.UserService;
import flare.auth.ldap.DirectoryException.Kind;
import flare.config.ldap.LdapSettings;
import flare.config.ldap.LdapSyntax;
import flare.model.FlareException;
import flare.model.Origin;
import flare.model.user.DirectoryAccount;
import flare.model.user.UserInfo;
import flare.telemetry.LogMarkers;
import flare.telemetry.audit.AuditEntry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configured LDAP directory (decision 0109). The library blocks, so each call runs on a virtual thread of its own, and an
 * outage occupies no shared thread. Stages fail with {@link DirectoryException} or {@link FlareException}.
 */
public final class LdapDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(LdapDirectory.class);

    private static final int MAX_WAITING_LOGINS = 128;
    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_PASSWORD_LENGTH = 1_024;

    /** Limits a whole call. This also ends a stalled TLS handshake, which the library's timeouts do not always cover. */
    private static final int TIMEOUTS_PER_CALL = 5;

    private final LdapSettings settings;
    private final InstantSource clock;
    private final Connector connector;
    private final DirectoryUsers users;
    private final LoginLimits limits;
    private final Semaphore waitingLogins = new Semaphore(MAX_WAITING_LOGINS);

    public LdapDirectory(LdapSettings settings, UserService users, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.connector = new Connector(settings);
        this.users = new DirectoryUsers(users);
        this.limits = new LoginLimits(clock);
    }

    public LdapSettings settings() {
        return settings;
    }

    public DirectoryUsers users() {
        return users;
    }

    /** Connects, and runs searches. Work that takes longer than a few seconds must be split into several calls. */
    public <T> CompletionStage<T> search(Function<Searches, T> work) {
        return run(() -> {
            try (Searches searches = new Searches(settings, connector, clock)) {
                return work.apply(searches);
            }
        });
    }

    /** Applies changed links between groups and DNs to all users. */
    public CompletionStage<Void> applyLinks() {
        return CompletableFuture.runAsync(users::applyLinks, Thread::startVirtualThread);
    }

    /** Checks a password, and returns the person's user, which the first login creates. */
    public CompletionStage<UserInfo> logIn(String name, String password, Origin origin, AuditEntry audit) {
        if (!waitingLogins.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    DirectoryException.throttled("Too many logins are waiting for the directory", Duration.ZERO));
        }
        return run(() -> authenticate(name.strip(), password, origin, audit)).whenComplete((user, failure) -> {
            waitingLogins.release();
            // The name is omitted, because people sometimes enter their password there.
            if (failure != null && FlareException.unwrap(failure) instanceof DirectoryException error) {
                LOG.warn(LogMarkers.REPEATING, "An LDAP login failed: {} (client {})", error.getMessage(), origin);
            }
        });
    }

    private UserInfo authenticate(String name, String password, Origin origin, AuditEntry audit)
            throws InterruptedException {
        // A directory treats a bind with an empty password as an anonymous one, which succeeds. Some servers cut text
        // at a NUL.
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || name.chars().anyMatch(Character::isISOControl)
                || password.isEmpty()
                || password.length() > MAX_PASSWORD_LENGTH
                || password.indexOf(0) >= 0) {
            throw wrongCredentials();
        }
        limits.checkAddress(origin);
        try (Searches searches = new Searches(settings, connector, clock)) {
            List<Person> found = searches.findByName(name);
            Optional<Person> only =
                    found.stream().filter(person -> found.size() == 1).findFirst();
            only.ifPresent(person -> AuditIdentity.recordSubject(audit, DirectoryAccount.PROVIDER, person.dn()));
            String account = only.map(Person::subject).orElse(name.toLowerCase(Locale.ROOT));
            if (!limits.attempt(account, origin, () -> verify(only, password))) {
                throw wrongCredentials();
            }
            Person person = only.orElseThrow();
            UserInfo user = requireAccess(person, users.store(person, searches));
            AuditIdentity.recordUser(audit, user.name().value());
            return user;
        }
    }

    /** Binds for an unknown name too, so that it takes about as long as a wrong password. */
    private boolean verify(Optional<Person> person, String password) {
        if (person.isPresent()) {
            Optional<String> rejection = connector.findRejection(person.get().entryDn(), password);
            rejection.ifPresent(reason -> LOG.warn(
                    LogMarkers.REPEATING,
                    "The directory rejected the login of {}: {}",
                    person.get().dn(),
                    reason));
            return rejection.isEmpty();
        }
        String nobody = UUID.randomUUID().toString();
        var _ = connector.findRejection(
                "cn=" + nobody + ","
                        + LdapSyntax.parseBases(settings.userBase().orElseThrow())
                                .getFirst(),
                nobody);
        return false;
    }

    private static UserInfo requireAccess(Person person, Optional<UserInfo> user) {
        user.flatMap(UserInfo::disabledReason)
                .or(() -> person.suspension().map(reason -> "Access denied, because " + reason))
                .ifPresent(reason -> {
                    throw new DirectoryException(Kind.DENIED, reason);
                });
        return user.filter(UserInfo::hasPermissions)
                .orElseThrow(() -> new DirectoryException(
                        Kind.DENIED,
                        "The account " + person.dn() + " has no permissions on this server. Ask an administrator to"
                                + " link one of its groups to a group in Flare"));
    }

    private static DirectoryException wrongCredentials() {
        return new DirectoryException(Kind.INVALID, "The user name or the password is incorrect");
    }

    /** An interrupt closes the socket of a virtual thread, so the work ends with its timeout. */
    private <T> CompletionStage<T> run(Callable<T> work) {
        long limitSeconds = settings.timeout().multipliedBy(TIMEOUTS_PER_CALL).toSeconds();
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = Thread.ofVirtual().name("flare-ldap").start(() -> {
            try {
                result.complete(work.call());
            } catch (Exception | LinkageError e) {
                result.completeExceptionally(e);
            }
        });
        return result.orTimeout(limitSeconds, TimeUnit.SECONDS).exceptionallyCompose(failure -> {
            if (failure instanceof TimeoutException) {
                thread.interrupt();
                return CompletableFuture.failedFuture(
                        DirectoryException.unavailable("The directory did not respond within " + limitSeconds + " s"));
            }
            return CompletableFuture.failedFuture(failure);
        });
    }
}
