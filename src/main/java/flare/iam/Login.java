package flare.iam;

import flare.model.user.UserInfo;
import flare.sigv4.AccessKeyId;
import flare.sigv4.SecretKey;
import flare.sigv4.Signer;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Who uses the console or the admin port: in the place of a signature for the S3 endpoint. */
public final class Login {

    /** Of an open server, which knows no key pairs and lets everybody do everything. */
    public static final Login OPEN = new Login(Principal.ROOT, null, Instant.MAX, Instant.MAX);

    /** Who administrates the server may do all that root may. */
    public static final Login OPERATOR = OPEN;

    /** What somebody logged in with. */
    record Pair(AccessKeyId accessKey, SecretKey secret) {}

    private final Principal principal;
    private final @Nullable Pair pair;
    private final Instant began;
    private final Instant ends;

    /** @param ends unless it is renewed */
    Login(Principal principal, @Nullable Pair pair, Instant began, Instant ends) {
        this.principal = principal;
        this.pair = pair;
        this.began = began;
        this.ends = ends;
    }

    /** Empty for an open server. */
    public String accessKey() {
        return pair == null ? "" : pair.accessKey().text();
    }

    /** Empty for root, who may do everything. */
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

    /** Empty for an open server. */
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
