package flare.auth.iam;

import flare.auth.iam.Accounts.Account;
import flare.auth.iam.SessionClaims.ParentKey;
import flare.auth.iam.SessionClaims.ParentUser;
import flare.auth.iam.SessionClaims.Role;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.model.BucketInfo.Document;
import flare.model.Fault;
import flare.model.FlareException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Verifies session tokens. The parent is read from the metadata for every request, so a change of the parent applies to
 * its sessions at once. The cache saves only decoding and hashing the token, and accepts only verified tokens.
 *
 * <p>Each error message begins with the check that failed and ends with the access key, because the log limits messages by their prefix.
 */
final class SessionAccounts {

    static final long MAX_CACHED_BYTES = 4L << 20;

    /** The estimated size of a cache entry without its token and policy. */
    private static final int ENTRY_BYTES = 1024;

    /** A token that {@code key} has signed. */
    private record Verified(byte[] token, SessionClaims claims, SessionKey key, SecretKey secret) {}

    /** The current state of a session's parent. {@code key} is empty if the parent has never had a session. */
    private record ParentState(Principal principal, Optional<SessionKey> key, Optional<String> disabledReason) {}

    private final UserService users;
    private final InstantSource clock;
    private final Map<AccessKeyId, Verified> cache = new ConcurrentHashMap<>();
    private final AtomicLong cachedBytes = new AtomicLong();

    SessionAccounts(UserService users, InstantSource clock) {
        this.users = users;
        this.clock = clock;
    }

    /** Implements {@link Accounts#findTemporary}, and looks up a parent key in {@code permanent}. */
    CompletionStage<Account> find(AccessKeyId accessKey, String token, Accounts permanent) {
        Verified cached = findCached(accessKey, token);
        Optional<SessionClaims> parsed = cached == null ? SessionClaims.parse(token) : Optional.of(cached.claims());
        if (parsed.isEmpty()) {
            return CompletableFuture.failedFuture(invalid(
                    accessKey,
                    "Malformed session token. It is damaged or is from another service."
                            + " If the access key is permanent, unset AWS_SESSION_TOKEN"));
        }
        SessionClaims claims = parsed.get();
        if (!claims.accessKey().equals(accessKey)) {
            return CompletableFuture.failedFuture(invalid(
                    accessKey,
                    "Session token of another access key. Use the access key and token from the same STS response"));
        }
        CompletionStage<Account> session = findParent(claims, permanent).thenApply(found -> {
            ParentState parent = found.orElseThrow(() -> invalid(
                    accessKey,
                    "Unknown parent of the session token. The access key or user that it was issued to was removed,"
                            + " or the token is from another cluster"));
            SessionKey key = parent.key().orElseThrow(() -> wrongSignature(accessKey));
            Verified verified = cached != null && cached.key().isSameAs(key) ? cached : verify(token, claims, key);
            requireUnexpired(claims);
            if (parent.disabledReason().isPresent()) {
                throw invalid(
                        accessKey,
                        "Disabled parent of the session token. The session depends on its user and access key: "
                                + parent.disabledReason().get());
            }
            Principal principal = parent.principal().asSession(Optional.empty(), claims.expiration());
            for (Document policy : claims.policies()) {
                principal = principal.asSession(Optional.of(policy), claims.expiration());
            }
            return new Account(
                    principal, verified.secret(), Optional.empty(), Optional.of(new VerifiedSession(claims, key)));
        });
        for (Role role : claims.roles()) {
            session = session.thenCompose(account -> addRole(account, role, accessKey));
        }
        return session;
    }

    /** Reads the role for every request, like the parent. */
    private CompletionStage<Account> addRole(Account account, Role role, AccessKeyId accessKey) {
        return users.findPrincipal(role.id()).thenApply(found -> {
            Principal.User assumed = found.filter(user ->
                            user.info().isActive() && Role.of(user.info()).equals(role))
                    .orElseThrow(
                            () -> invalid(
                                    accessKey,
                                    "Unknown role of the session token. The user that it has assumed is removed or disabled, or its sessions were ended"));
            Restrictions restrictions = account.principal().restrictions().withRole(assumed);
            Principal principal = account.principal() instanceof Principal.User user
                    ? new Principal.User(user.info(), user.shared(), restrictions)
                    : new Principal.Root(restrictions);
            return new Account(principal, account.secret(), Optional.empty(), account.session());
        });
    }

    private @Nullable Verified findCached(AccessKeyId accessKey, String token) {
        Verified cached = cache.get(accessKey);
        return cached != null && MessageDigest.isEqual(cached.token(), bytes(token)) ? cached : null;
    }

    private CompletionStage<Optional<ParentState>> findParent(SessionClaims claims, Accounts permanent) {
        if (claims.parent() instanceof ParentKey parent) {
            return permanent
                    .find(parent.accessKey())
                    .thenCompose(found -> found.isEmpty()
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : stateOf(parent.accessKey(), found.get()).thenApply(Optional::of));
        }
        return users.findPrincipal(((ParentUser) claims.parent()).id())
                .thenApply(found -> found.map(SessionAccounts::stateOf));
    }

    private CompletionStage<ParentState> stateOf(AccessKeyId accessKey, Account account) {
        CompletionStage<Optional<SessionKey>> key = account.principal() instanceof Principal.User user
                ? CompletableFuture.completedFuture(SessionKey.ofAccessKey(user.info(), accessKey, account.secret()))
                : users.rootSessions()
                        .generation(account.secret())
                        .thenApply(generation -> Optional.of(SessionKey.ofRoot(account.secret(), generation)));
        return key.thenApply(found -> new ParentState(account.principal(), found, account.disabledReason()));
    }

    private static ParentState stateOf(Principal.User user) {
        return new ParentState(user, SessionKey.ofUser(user.info()), user.info().disabledReason());
    }

    private Verified verify(String token, SessionClaims claims, SessionKey key) {
        String signed = SessionClaims.signedPart(token);
        // Compare the text and not the decoded HMAC, because several Base64 texts decode to the same bytes.
        if (!MessageDigest.isEqual(bytes(key.token(signed)), bytes(token))) {
            throw wrongSignature(claims.accessKey());
        }
        Verified verified = new Verified(bytes(token), claims, key, SecretKey.of(key.secretKey(signed)));
        // A miss is cheap, so a full cache is simply cleared.
        int size = ENTRY_BYTES + token.length() + claims.policyBytes();
        if (cachedBytes.addAndGet(size) > MAX_CACHED_BYTES) {
            cache.clear();
            cachedBytes.set(size);
        }
        cache.put(claims.accessKey(), verified);
        return verified;
    }

    private void requireUnexpired(SessionClaims claims) {
        Instant now = clock.instant();
        if (!now.isBefore(claims.expiration())) {
            throw new FlareException(
                    Fault.EXPIRED_TOKEN,
                    "The provided token has expired. Request new temporary credentials from STS. Access key "
                            + claims.accessKey()
                            + claims.name().map(name -> " of session " + name).orElse("") + " was valid until "
                            + claims.expiration() + ", and the server time is " + now);
        }
    }

    int cachedTokens() {
        return cache.size();
    }

    private static FlareException wrongSignature(AccessKeyId accessKey) {
        return invalid(
                accessKey,
                "Wrong signature in the session token. The token was changed or is from another cluster,"
                        + " the key that requested it was changed or disabled, or the user's sessions were ended");
    }

    private static FlareException invalid(AccessKeyId accessKey, String message) {
        return new FlareException(Fault.INVALID_TOKEN, message + " (access key " + accessKey.redacted() + ")");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
