package flare.http.token;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The token that authenticates calls between processes: {@code v1.<cluster>.<expiry>.<HMAC-SHA256>}. The signature
 * covers the method, raw path and query, target node, cluster and expiry, so a token is valid for only one call on one
 * node, and query parameters cannot be altered. A token can be replayed until it expires, which is safe because all
 * calls are idempotent.
 *
 * <p>Expiry uses the target node's {@link SteadyClock}, so changing the wall clock cannot extend a token's life. The
 * caller computes the expiry from the node's unauthenticated health response. An attacker could forge that response to
 * obtain long-lived tokens, so the node limits the lifetime that it accepts.
 */
public final class NodeToken {

    public static final String HEADER = "Flare-Token";

    /** The error for a signature mismatch. Callers of all versions match this text, so do not reword it. */
    public static final String BAD_SIGNATURE =
            "the token was not made for this call on this node, or with another flare.cluster-secret";

    /**
     * The token syntax. The cluster id and expiry must be in canonical form, because the signature covers their parsed
     * values and not the original text.
     */
    private static final Pattern SHAPE = Pattern.compile(
            "v1\\.([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\\.(0|[1-9][0-9]{0,17})\\.([A-Za-z0-9_-]{43})");

    private NodeToken() {}

    /**
     * The call for which a token is valid.
     *
     * @param rawTarget the path and query exactly as in the request line
     * @param node the node that is called
     */
    public record Call(String method, String rawTarget, UUID node) {

        public Call {
            Objects.requireNonNull(node);
            if (method.indexOf('\n') >= 0 || rawTarget.indexOf('\n') >= 0) {
                throw new IllegalArgumentException("The method and request target must not contain a line break");
            }
        }
    }

    /** @param expiryMillis the expiry time on the called node's monotonic clock */
    public static String issue(ClusterSecret secret, UUID cluster, Call call, long expiryMillis) {
        String signature = text(secret.sign(message(cluster, call, expiryMillis)));
        return "v1." + cluster + "." + expiryMillis + "." + signature;
    }

    /**
     * Verifies the token and returns its cluster id. No field is trusted before the signature is verified.
     *
     * @param token the header value, or an empty string if the header is missing
     * @param nowMillis the current time on the called node's monotonic clock
     * @param maxLifetime the maximum remaining lifetime to accept
     */
    public static UUID check(ClusterSecret secret, String token, Call call, long nowMillis, Duration maxLifetime)
            throws NodeTokenException {
        Matcher parts = SHAPE.matcher(token);
        if (!parts.matches()) {
            throw new NodeTokenException(token.isEmpty() ? "the request has no token" : "the token is malformed");
        }
        UUID cluster = UUID.fromString(parts.group(1));
        long expiryMillis = Long.parseLong(parts.group(2));
        if (!isSigned(secret, message(cluster, call, expiryMillis), parts.group(3))) {
            throw new NodeTokenException(BAD_SIGNATURE);
        }
        if (expiryMillis <= nowMillis) {
            throw new NodeTokenException("the token expired " + (nowMillis - expiryMillis) + " ms ago");
        }
        if (expiryMillis - nowMillis > maxLifetime.toMillis()) {
            throw new NodeTokenException(
                    "the token expires in " + (expiryMillis - nowMillis) + " ms, but this node accepts at most "
                            + maxLifetime.toMillis() + " ms; compare the clocks and the token-ttl of both processes");
        }
        return cluster;
    }

    /** Compares the signatures as Base64 text, because different Base64 strings can decode to the same bytes. */
    private static boolean isSigned(ClusterSecret secret, String message, String signature) {
        byte[] presented = signature.getBytes(StandardCharsets.US_ASCII);
        return secret.isSigned(
                message,
                accepted -> MessageDigest.isEqual(text(accepted).getBytes(StandardCharsets.US_ASCII), presented));
    }

    /** Returns the text to sign. It is unambiguous because no field can contain a line break. */
    private static String message(UUID cluster, Call call, long expiryMillis) {
        return "flare-node-token-v1\n" + call.method() + "\n" + call.rawTarget() + "\n" + call.node() + "\n" + cluster
                + "\n" + expiryMillis;
    }

    private static String text(byte[] hmac) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(hmac);
    }
}
