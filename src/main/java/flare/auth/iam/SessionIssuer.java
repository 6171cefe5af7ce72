package flare.auth.iam;

import flare.auth.iam.Accounts.Account;
import flare.auth.iam.SessionClaims.Parent;
import flare.auth.iam.SessionClaims.ParentKey;
import flare.auth.iam.SessionClaims.ParentUser;
import flare.auth.iam.SessionClaims.Role;
import flare.auth.sigv4.AccessKeyId;
import flare.model.BucketInfo.Document;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Issues temporary credentials. A session is not stored anywhere: {@link SessionAccounts} verifies its token on any API
 * node (decision 0071). A user's first session stores the user's session secret.
 */
public final class SessionIssuer {

    private static final String ACCESS_KEY_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ACCESS_KEY_LENGTH = 20;

    /** Limits the work of authorizing a request of a chained session. */
    private static final int MAX_POLICIES = 4;

    private final UserService users;
    private final InstantSource clock;

    /** Defers the initialization of the generator until the first session. */
    private static final class Randomness {
        static final SecureRandom SOURCE = new SecureRandom();
    }

    public SessionIssuer(UserService users, InstantSource clock) {
        this.users = users;
        this.clock = clock;
    }

    /**
     * Issues a session of an access key whose signature has been verified. The session keeps the key's limit, and ends
     * no later than the key. A session of temporary credentials also keeps their roles and policies, and has the same parent and
     * signing key, so revoking them also revokes the new session. Throws INVALID_ARGUMENT if the policies are too large.
     */
    public CompletionStage<TemporaryCredentials> issue(AccessKeyId accessKey, Account account, SessionRequest request) {
        Principal principal = account.principal();
        Restrictions inherited = principal.restrictions();
        if (inherited.session()) {
            VerifiedSession session = account.session().orElseThrow();
            return CompletableFuture.completedFuture(
                    create(session.claims().parent(), Optional.of(session.key()), inherited, request));
        }
        Parent parent = new ParentKey(accessKey);
        if (principal instanceof Principal.User user) {
            return users.ensureSessionSecret(user.info())
                    .thenApply(info -> create(
                            parent, SessionKey.ofAccessKey(info, accessKey, account.secret()), inherited, request));
        }
        return users.rootSessions()
                .generation(account.secret())
                .thenApply(generation -> create(
                        parent, Optional.of(SessionKey.ofRoot(account.secret(), generation)), inherited, request));
    }

    /**
     * Issues a session of a user whom the caller has authenticated without an access key. Never call this for a request
     * that was signed with an access key, because the session would not have that key's limit and expiry. Fails with
     * ACCESS_DENIED if the user is disabled.
     */
    public CompletionStage<TemporaryCredentials> issueForUser(UserInfo user, SessionRequest request) {
        if (!user.isActive()) {
            return denied(user.disabledReason().orElseThrow());
        }
        return users.ensureSessionSecret(user).thenApply(info -> {
            if (info.sessionGeneration() != user.sessionGeneration()) {
                throw new FlareException(Fault.ACCESS_DENIED, "The user's sessions were ended during the request");
            }
            return create(new ParentUser(info.id()), SessionKey.ofUser(info), Restrictions.NONE, request);
        });
    }

    /** Returns the user that a role names, even if the user is disabled. */
    public CompletionStage<Optional<UserInfo>> findRole(UserName name) {
        return users.find(name);
    }

    private TemporaryCredentials create(
            Parent parent, Optional<SessionKey> found, Restrictions inherited, SessionRequest request) {
        SessionKey key = found.orElseThrow(
                () -> new FlareException(Fault.ACCESS_DENIED, "The access key was removed during the request"));
        Instant requested = clock.instant().plus(request.duration());
        Optional<Instant> latest = inherited.expires();
        Instant expiration = latest.filter(requested::isAfter).orElse(requested).truncatedTo(ChronoUnit.SECONDS);
        AccessKeyId accessKey = newAccessKey();
        List<Document> policies = Stream.concat(inherited.sessionLimits().stream(), request.policy().stream())
                .distinct()
                .toList();
        List<Role> roles = Stream.concat(inherited.roles().stream().map(Principal.User::info), request.role().stream())
                .map(Role::of)
                .distinct()
                .toList();
        if (roles.size() > SessionClaims.MAX_ROLES) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "A chain of sessions can assume at most " + SessionClaims.MAX_ROLES + " roles");
        }
        SessionClaims claims = new SessionClaims(parent, accessKey, expiration, request.name(), roles, policies);
        if (policies.size() > MAX_POLICIES || claims.policyBytes() > SessionRequest.MAX_POLICY_BYTES) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "With the policies of the calling session, the new session would have " + policies.size()
                            + " policies of " + claims.policyBytes() + " bytes. The limits are " + MAX_POLICIES
                            + " policies and " + SessionRequest.MAX_POLICY_BYTES + " bytes");
        }
        String encoded = claims.encode();
        return new TemporaryCredentials(accessKey, key.secretKey(encoded), key.token(encoded), expiration);
    }

    private static AccessKeyId newAccessKey() {
        StringBuilder text = new StringBuilder(AccessKeyId.TEMPORARY_PREFIX);
        while (text.length() < ACCESS_KEY_LENGTH) {
            text.append(ACCESS_KEY_ALPHABET.charAt(Randomness.SOURCE.nextInt(ACCESS_KEY_ALPHABET.length())));
        }
        return new AccessKeyId(text.toString());
    }

    private static CompletionStage<TemporaryCredentials> denied(String message) {
        return CompletableFuture.failedFuture(new FlareException(Fault.ACCESS_DENIED, message));
    }
}
