package flare.object;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.WrappedKey;
import flare.object.crypto.SecretKey256;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;

/** A key that a client sends with each request that touches its bytes (SSE-C). It is used and forgotten, and never shown. */
public final class CustomerKey {

    public static final int BYTES = SecretKey256.BYTES;

    private final SecretKey256 secret;
    private final String md5;

    private CustomerKey(SecretKey256 secret, String md5) {
        this.secret = secret;
        this.md5 = md5;
    }

    /** Throws {@link IllegalArgumentException} for another length than {@link #BYTES}. */
    public static CustomerKey of(byte[] secret) {
        try {
            byte[] md5 = MessageDigest.getInstance("MD5").digest(secret);
            return new CustomerKey(SecretKey256.of(secret), Base64.getEncoder().encodeToString(md5));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
    }

    /** Base64: by it a client sees which key it was. */
    public String md5() {
        return md5;
    }

    /** For the packages below. */
    public SecretKey256 secret() {
        return secret;
    }

    /**
     * Throws {@link FlareException} unless the key that was given, or none, is what the bytes want: INVALID_REQUEST for a missing or
     * needless one, ACCESS_DENIED for a wrong one.
     *
     * @param encryption of a version or an upload
     */
    public static void require(Optional<WrappedKey> encryption, Optional<CustomerKey> given) {
        boolean wanted =
                encryption.filter(key -> key.mode() == WrappedKey.Mode.SSE_C).isPresent();
        if (!wanted && given.isEmpty()) {
            return;
        }
        if (!wanted) {
            throw new FlareException(
                    Fault.INVALID_REQUEST, "this is not encrypted with a key of the client's: leave the key out");
        }
        open(encryption.orElseThrow(), given);
    }

    /** The same for a part of an upload, where S3 calls a wrong key an invalid request, too. */
    public static void requireForPart(Optional<WrappedKey> encryption, Optional<CustomerKey> given) {
        try {
            require(encryption, given);
        } catch (FlareException refusal) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "each part is sent with the key that the upload was begun with: " + refusal.getMessage(),
                    refusal);
        }
    }

    /** Refuses as {@link #require}. */
    public static SecretKey256 open(WrappedKey key, Optional<CustomerKey> given) {
        return given.orElseThrow(
                        () -> new FlareException(
                                Fault.INVALID_REQUEST,
                                "this is encrypted with a key of the client's (SSE-C): the same key must be sent with the request"))
                .secret
                .unwrap(key.wrapped())
                .orElseThrow(() -> new FlareException(
                        Fault.ACCESS_DENIED, "the key that was sent is not the one that this is encrypted with"));
    }
}
