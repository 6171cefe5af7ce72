package flare.auth.oidc;

import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A login that waits for the browser to return from the provider. Only the browser stores it, in a cookie, so any node
 * can finish the login. It needs no signature, because it grants nothing: it proves only that the browser that returns
 * is the one that began the login.
 */
public final class PendingLogin {

    static final int MAX_REDIRECT_URI_LENGTH = 512;

    private static final int RANDOM_BYTES = 32;
    private static final Pattern ENCODED =
            Pattern.compile("([a-z0-9-]{1,20})\\.([\\w-]{43})\\.([\\w-]{43})\\.([\\w-]{43})\\.([\\w-]{2,700})");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String provider;
    private final String state;
    private final String nonce;
    private final String verifier;
    private final String redirectUri;

    private PendingLogin(String provider, String state, String nonce, String verifier, String redirectUri) {
        this.provider = provider;
        this.state = state;
        this.nonce = nonce;
        this.verifier = verifier;
        this.redirectUri = redirectUri;
    }

    static PendingLogin create(String provider, String redirectUri) {
        return new PendingLogin(provider, randomText(), randomText(), randomText(), redirectUri);
    }

    static Optional<PendingLogin> decode(String text) {
        Matcher parts = ENCODED.matcher(text);
        // No Base64 text has a length of 4n + 1.
        if (!parts.matches() || parts.group(5).length() % 4 == 1) {
            return Optional.empty();
        }
        String redirectUri = new String(Base64.getUrlDecoder().decode(parts.group(5)), StandardCharsets.UTF_8);
        return Optional.of(
                new PendingLogin(parts.group(1), parts.group(2), parts.group(3), parts.group(4), redirectUri));
    }

    /** Returns the value for the cookie. It contains the PKCE verifier, so only the browser may receive it. */
    public String encode() {
        return String.join(".", provider, state, nonce, verifier, base64(bytes(redirectUri)));
    }

    String provider() {
        return provider;
    }

    String state() {
        return state;
    }

    String nonce() {
        return nonce;
    }

    String verifier() {
        return verifier;
    }

    String redirectUri() {
        return redirectUri;
    }

    /** Returns the PKCE challenge for the method S256 (RFC 7636). */
    String challenge() {
        return base64(Hashes.sha256().digest(bytes(verifier)));
    }

    boolean hasState(String returned) {
        return MessageDigest.isEqual(bytes(state), bytes(returned));
    }

    boolean hasNonce(String returned) {
        return MessageDigest.isEqual(bytes(nonce), bytes(returned));
    }

    private static String randomText() {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        return base64(random);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
