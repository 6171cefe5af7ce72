package flare.auth.iam;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.model.user.UserInfo;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An authenticated console or admin API session. The S3 endpoint accepts a login in place of a signature. */
public final class Login {

    /** The login on a server without credentials, where every request is allowed. */
    public static final Login OPEN = new Login(Principal.ROOT, null, Instant.MAX, Instant.MAX);

    /** The login for admin API calls, which have root's permissions. */
    public static final Login OPERATOR = new Login(Principal.OPERATOR, null, Instant.MAX, Instant.MAX);

    /** @param rootGeneration see {@link RootSessions}. It is 0 for a user. */
    record Credentials(AccessKeyId accessKey, SecretKey secret, long rootGeneration) {}

    private final Principal principal;
    private final @Nullable Credentials credentials;
    private final Instant createdAt;
    private final Instant expiresAt;

    /** @param expiresAt the expiration time, unless the login is renewed */
    Login(Principal principal, @Nullable Credentials credentials, Instant createdAt, Instant expiresAt) {
        this.principal = principal;
        this.credentials = credentials;
        this.createdAt = createdAt;
        this.expiresAt = expiresAt;
    }

    /**
     * Identifies the login in the console's requests. It is the access key, the user's id after a login through a
     * provider, or an empty string on a server without credentials.
     */
    public String id() {
        return credentials == null
                ? user().map(user -> user.id().value()).orElse("")
                : credentials.accessKey().text();
    }

    /** Returns true if an identity provider has authenticated the user. Such a login has no access key. */
    public boolean isExternal() {
        return credentials == null && user().isPresent();
    }

    /** Returns the user, or empty for root. */
    public Optional<UserInfo> user() {
        return principal instanceof Principal.User user ? Optional.of(user.info()) : Optional.empty();
    }

    /** Returns a signer with this login's credentials, or empty if it has none. */
    public Optional<Signer> signer(String region) {
        return credentials().map(known -> new Signer(known.accessKey(), known.secret(), region));
    }

    public Optional<AccessKeyId> accessKey() {
        return credentials().map(Credentials::accessKey);
    }

    public Principal principal() {
        return principal;
    }

    Optional<Credentials> credentials() {
        return Optional.ofNullable(credentials);
    }

    Instant createdAt() {
        return createdAt;
    }

    Instant expiresAt() {
        return expiresAt;
    }
}
