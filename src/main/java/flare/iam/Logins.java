package flare.iam;

import flare.object.UserService;
import flare.sigv4.AccessKeyId;
import flare.sigv4.SecretKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates console logins, and issues and verifies their tokens: {@code v1.<access key>.<begin>.<end>.<HMAC>}.
 *
 * <p>A token is signed with the user's own secret key. As a result, nodes keep no session table, a login ends as soon
 * as its key is deleted, disabled or changed, and the cluster secret is not enough to forge a token.
 */
public final class Logins {

    static final Duration IDLE = Duration.ofHours(1);

    /** The maximum lifetime of a login, even if it is in use. */
    static final Duration LONGEST = Duration.ofHours(12);

    /** The minimum time between renewals, so that not every response carries a new token. */
    private static final Duration RENEWED_AFTER = Duration.ofMinutes(10);

    private static final String LABEL = "flare-console-login-v1";
    private static final Pattern TOKEN =
            Pattern.compile("v1\\.([A-Za-z0-9_-]{1,200})\\.([0-9]{1,12})\\.([0-9]{1,12})\\.([A-Za-z0-9_-]{43})");

    /** Used for unknown access keys, so that the response time does not reveal whether a key exists. */
    private static final SecretKey NOBODYS = SecretKey.of("nobody has this secret key");

    private final Accounts accounts;
    private final InstantSource clock;

    public Logins(RootAccount root, UserService users, InstantSource clock) {
        this(new UserAccounts(root, users), clock);
    }

    Logins(Accounts accounts, InstantSource clock) {
        this.accounts = accounts;
        this.clock = clock;
    }

    /** Returns true if the text has the form of an access key, which also bounds its length. */
    public static boolean isAccessKey(String text) {
        return AccessKeyId.isValid(text);
    }

    /** Returns empty for wrong credentials. Fails with UNKNOWN_ACCESS_KEY if they are correct but disabled. */
    public CompletionStage<Optional<Login>> begin(String accessKey, String secretKey) {
        AccessKeyId id;
        SecretKey shown;
        try {
            id = new AccessKeyId(accessKey);
            shown = SecretKey.of(secretKey);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return accounts.find(id).thenApply(account -> {
            boolean right =
                    account.map(Accounts.Account::secret).orElse(NOBODYS).isSameAs(shown);
            Instant now = clock.instant();
            return account.filter(known -> right)
                    .map(known -> new Login(known.unbarred(), new Login.Pair(id, known.secret()), now, now.plus(IDLE)));
        });
    }

    /** Returns empty if the token is invalid or expired, or if its access key is no longer valid. */
    public CompletionStage<Optional<Login>> read(String token) {
        Matcher parts = TOKEN.matcher(token);
        if (!parts.matches()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        AccessKeyId id;
        try {
            id = new AccessKeyId(new String(Base64.getUrlDecoder().decode(parts.group(1)), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Instant began = Instant.ofEpochSecond(Long.parseLong(parts.group(2)));
        Instant ends = Instant.ofEpochSecond(Long.parseLong(parts.group(3)));
        Instant now = clock.instant();
        if (!now.isBefore(ends) || !now.isBefore(began.plus(LONGEST))) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return accounts.find(id)
                .thenApply(account -> account.filter(known -> known.barred().isEmpty())
                        .map(known -> new Login(known.principal(), new Login.Pair(id, known.secret()), began, ends))
                        .filter(login -> MessageDigest.isEqual(bytes(token(login)), bytes(token))));
    }

    /** Returns the login's token. It grants the same access as the credentials, so send it only to their owner. */
    public String token(Login login) {
        Login.Pair pair = login.pair().orElseThrow();
        String claim = encoded(bytes(pair.accessKey().text())) + "."
                + login.began().getEpochSecond() + "." + login.ends().getEpochSecond();
        return "v1." + claim + "." + encoded(pair.secret().sign(LABEL, claim));
    }

    /** Returns the login with a later expiration time, or empty if no renewal is due. */
    public Optional<Login> renewed(Login login) {
        Instant now = clock.instant();
        Instant last = login.began().plus(LONGEST);
        Instant ends = now.plus(IDLE).isBefore(last) ? now.plus(IDLE) : last;
        return ends.isBefore(login.ends().plus(RENEWED_AFTER))
                ? Optional.empty()
                : Optional.of(new Login(login.principal(), login.pair().orElseThrow(), login.began(), ends));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
