package flare.auth.iam;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.model.CanonicalId;
import flare.model.user.SessionSecret;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.telemetry.audit.AuditEntry;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates console logins, and issues and verifies their tokens: {@code v1.<access key>.<begin>.<end>.<HMAC>}.
 *
 * <p>A token is signed with the user's own secret key. As a result, nodes keep no session table, a login ends as soon
 * as its key is deleted, disabled or changed, and the cluster secret is not enough to forge a token.
 *
 * <p>A login through an identity provider has no key. Its token is {@code u1.<user id>.<begin>.<end>.<HMAC>}, and is
 * signed with the user's session secret.
 */
public final class Logins {

    static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

    /** The maximum lifetime of a login, even if it is in use. */
    static final Duration MAX_LIFETIME = Duration.ofHours(12);

    /** The minimum time between renewals, so that not every response carries a new token. */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(10);

    private static final String LABEL = "flare-console-login-v1";
    private static final Pattern TOKEN =
            Pattern.compile("v1\\.([A-Za-z0-9_-]{1,200})\\.([0-9]{1,12})\\.([0-9]{1,12})\\.([A-Za-z0-9_-]{43})");

    private static final String EXTERNAL_LABEL = "flare-console-external-login-v1";
    private static final String EXTERNAL_PREFIX = "u1.";
    private static final Pattern EXTERNAL_TOKEN =
            Pattern.compile("u1\\.([0-9a-f]{64})\\.([0-9]{1,12})\\.([0-9]{1,12})\\.([A-Za-z0-9_-]{43})");

    /** A dummy secret for unknown access keys, so that the response time does not reveal whether a key exists. */
    private static final SecretKey DECOY = SecretKey.of("nobody has this secret key");

    private final Accounts accounts;
    private final Function<CanonicalId, CompletionStage<Optional<Principal.User>>> users;
    private final RootSessions rootSessions;
    private final InstantSource clock;

    public Logins(RootAccount root, UserService users, InstantSource clock) {
        this(new UserAccounts(root, users, clock), users::findPrincipal, users.rootSessions(), clock);
    }

    Logins(
            Accounts accounts,
            Function<CanonicalId, CompletionStage<Optional<Principal.User>>> users,
            RootSessions rootSessions,
            InstantSource clock) {
        this.rootSessions = rootSessions;
        this.accounts = accounts;
        this.users = users;
        this.clock = clock;
    }

    /** Returns true if the text is a well-formed access key, which also guarantees that its length is bounded. */
    public static boolean isAccessKey(String text) {
        return AccessKeyId.isValid(text);
    }

    public static boolean looksTemporary(String accessKey) {
        return isAccessKey(accessKey) && new AccessKeyId(accessKey).looksTemporary();
    }

    /**
     * Returns empty for wrong credentials. Fails with UNKNOWN_ACCESS_KEY if they are correct but disabled. Records the access
     * key even if the secret key is wrong.
     */
    public CompletionStage<Optional<Login>> logIn(String accessKey, String secretKey, AuditEntry audit) {
        AccessKeyId id;
        SecretKey provided;
        try {
            id = new AccessKeyId(accessKey);
            provided = SecretKey.of(secretKey);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return accounts.find(id).thenCompose(account -> {
            AuditIdentity.recordClaim(audit, id, account);
            boolean matches =
                    account.map(Accounts.Account::secret).orElse(DECOY).isSameAs(provided);
            Instant now = clock.instant();
            Optional<Accounts.Account> authenticated = account.filter(known -> matches);
            authenticated.ifPresent(Accounts.Account::requireEnabled);
            return toLogin(id, authenticated, now, now.plus(IDLE_TIMEOUT));
        });
    }

    /** Returns the token of a new login for a user whom an identity provider has just authenticated. */
    public String logInExternal(UserInfo user) {
        Instant now = clock.instant();
        return externalToken(user, now, now.plus(IDLE_TIMEOUT));
    }

    /** Returns empty if the token is invalid or expired, or if its access key or user is no longer valid. */
    public CompletionStage<Optional<Login>> verifyToken(String token) {
        boolean external = token.startsWith(EXTERNAL_PREFIX);
        Matcher parts = (external ? EXTERNAL_TOKEN : TOKEN).matcher(token);
        if (!parts.matches()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Instant createdAt = Instant.ofEpochSecond(Long.parseLong(parts.group(2)));
        Instant expiresAt = Instant.ofEpochSecond(Long.parseLong(parts.group(3)));
        Instant now = clock.instant();
        if (!now.isBefore(expiresAt) || !now.isBefore(createdAt.plus(MAX_LIFETIME))) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletionStage<Optional<Login>> claimed = external
                ? findExternal(new CanonicalId(parts.group(1)), createdAt, expiresAt)
                : findByKey(parts.group(1), createdAt, expiresAt);
        return claimed.thenApply(
                found -> found.filter(login -> MessageDigest.isEqual(bytes(token(login)), bytes(token))));
    }

    private CompletionStage<Optional<Login>> findByKey(String encodedKey, Instant createdAt, Instant expiresAt) {
        AccessKeyId id;
        try {
            id = new AccessKeyId(new String(Base64.getUrlDecoder().decode(encodedKey), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return accounts.find(id)
                .thenCompose(account -> toLogin(
                        id, account.filter(known -> known.disabledReason().isEmpty()), createdAt, expiresAt));
    }

    private CompletionStage<Optional<Login>> toLogin(
            AccessKeyId id, Optional<Accounts.Account> found, Instant createdAt, Instant expiresAt) {
        CompletionStage<Long> rootGeneration = found.filter(account -> account.principal() instanceof Principal.Root)
                .map(root -> rootSessions.localGeneration(root.secret()))
                .orElseGet(() -> CompletableFuture.completedFuture(0L));
        return rootGeneration.thenApply(generation -> found.map(account -> new Login(
                account.principal(), new Login.Credentials(id, account.secret(), generation), createdAt, expiresAt)));
    }

    private CompletionStage<Optional<Login>> findExternal(CanonicalId id, Instant createdAt, Instant expiresAt) {
        return users.apply(id)
                .thenApply(found -> found.filter(user -> user.info().isActive()
                                && user.info().origin().isPresent()
                                && user.info().sessionSecret().isPresent())
                        .map(user -> new Login(user, null, createdAt, expiresAt)));
    }

    /** Returns the login's token. It grants the same access as the credentials, so send it only to their owner. */
    public String token(Login login) {
        if (login.isExternal()) {
            return externalToken(login.user().orElseThrow(), login.createdAt(), login.expiresAt());
        }
        Login.Credentials credentials = login.credentials().orElseThrow();
        String claim = encode(bytes(credentials.accessKey().text())) + "."
                + login.createdAt().getEpochSecond() + "." + login.expiresAt().getEpochSecond();
        // Ending the user's sessions raises the generation, which invalidates all earlier tokens.
        long generation = login.user().map(UserInfo::sessionGeneration).orElse(credentials.rootGeneration());
        String signed = generation == 0 ? claim : claim + "." + generation;
        // The serial number keeps the token invalid if its key or user is removed and added again.
        long serial = login.user()
                .flatMap(user -> user.key(credentials.accessKey().text()))
                .map(UserKey::serial)
                .orElse(0L);
        if (serial != 0) {
            signed += "/" + serial;
        }
        return "v1." + claim + "." + encode(credentials.secret().sign(LABEL, signed));
    }

    private static String externalToken(UserInfo user, Instant createdAt, Instant expiresAt) {
        SessionSecret secret = user.sessionSecret().orElseThrow();
        String claim = user.id().value() + "." + createdAt.getEpochSecond() + "." + expiresAt.getEpochSecond();
        return EXTERNAL_PREFIX + claim + "."
                + encode(SecretKey.of(encode(secret.bytes())).sign(EXTERNAL_LABEL, claim));
    }

    /** Returns the login with a later expiration time, or empty if no renewal is due. */
    public Optional<Login> renew(Login login) {
        Instant now = clock.instant();
        Instant latest = login.createdAt().plus(MAX_LIFETIME);
        Instant expiresAt = now.plus(IDLE_TIMEOUT).isBefore(latest) ? now.plus(IDLE_TIMEOUT) : latest;
        return expiresAt.isBefore(login.expiresAt().plus(RENEWAL_INTERVAL))
                ? Optional.empty()
                : Optional.of(
                        new Login(login.principal(), login.credentials().orElse(null), login.createdAt(), expiresAt));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
