package flare.iam;

import flare.model.user.UserInfo;
import flare.sigv4.AccessKeyId;
import flare.sigv4.SecretKey;
import flare.sigv4.Signer;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An authenticated console or admin API session. The S3 endpoint accepts it instead of a signature. */
public final class Login {

    /** The login on a server without credentials, where every request is allowed. */
    public static final Login OPEN = new Login(Principal.ROOT, null, Instant.MAX, Instant.MAX);

    /** The login for admin API calls, which have root's permissions. */
    public static final Login OPERATOR = OPEN;

    record Pair(AccessKeyId accessKey, SecretKey secret) {}

    private final Principal principal;
    private final @Nullable Pair pair;
    private final Instant began;
    private final Instant ends;

    /** @param ends the expiration time, unless the login is renewed */
    Login(Principal principal, @Nullable Pair pair, Instant began, Instant ends) {
        this.principal = principal;
        this.pair = pair;
        this.began = began;
        this.ends = ends;
    }

    /** Returns the access key, or an empty string on an open server. */
    public String accessKey() {
        return pair == null ? "" : pair.accessKey().text();
    }

    /** Returns the user, or empty for root. */
    public Optional<UserInfo> user() {
        return principal instanceof Principal.User user ? Optional.of(user.info()) : Optional.empty();
    }

    /** Returns a signer with this login's credentials, or empty on an open server. */
    public Optional<Signer> signer(String region) {
        return pair().map(known -> new Signer(known.accessKey(), known.secret(), region));
    }

    public Principal principal() {
        return principal;
    }

    /** Returns the credentials, or empty on an open server. */
    Optional<Pair> pair() {
        return Optional.ofNullable(pair);
    }

    Instant began() {
        return began;
    }

    Instant ends() {
        return ends;
    }
}
