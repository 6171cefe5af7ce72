package flare.object.crypto;

import flare.model.Salt;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * 256 secret bits: of an object, of a client, of the cluster. Never shown: no equals, no toString. It wraps other keys, or makes
 * the key for one run of bytes; the same key never does both, since each is derived for its purpose.
 */
public final class SecretKey256 {

    public static final int BYTES = 32;

    private static final String AES = "AES";
    private static final String WRAP = "AESWrap";
    private static final String HMAC = "HmacSHA256";
    private static final String WRAPPING = "flare wrap v1";
    private static final String ENCRYPTING = "flare bytes v1";

    private final byte[] secret;
    /** Made once: a master key wraps and unwraps with each request. */
    private volatile @Nullable SecretKeySpec wrapping;

    private SecretKey256(byte[] secret) {
        this.secret = secret;
    }

    /** Throws {@link IllegalArgumentException} for another length than {@link #BYTES}. */
    public static SecretKey256 of(byte[] secret) {
        if (secret.length != BYTES) {
            throw new IllegalArgumentException("a key has " + BYTES + " bytes, not " + secret.length);
        }
        return new SecretKey256(secret.clone());
    }

    public static SecretKey256 random(SecureRandom random) {
        byte[] secret = new byte[BYTES];
        random.nextBytes(secret);
        return new SecretKey256(secret);
    }

    /** For the one file that keeps it, and another process that needs it. */
    public byte[] bytes() {
        return secret.clone();
    }

    /** By AES key wrap (RFC 3394): it takes no nonce that could repeat, and a wrong key is noticed. */
    public byte[] wrap(SecretKey256 other) {
        try {
            Cipher cipher = Cipher.getInstance(WRAP);
            cipher.init(Cipher.WRAP_MODE, wrapping());
            return cipher.wrap(new SecretKeySpec(other.secret, AES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + WRAP, e);
        }
    }

    /** Empty if it was wrapped by another key, or changed since. */
    public Optional<SecretKey256> unwrap(byte[] wrapped) {
        try {
            Cipher cipher = Cipher.getInstance(WRAP);
            cipher.init(Cipher.UNWRAP_MODE, wrapping());
            byte[] secret = cipher.unwrap(wrapped, AES, Cipher.SECRET_KEY).getEncoded();
            return secret.length == BYTES ? Optional.of(new SecretKey256(secret)) : Optional.empty();
        } catch (InvalidKeyException wrong) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + WRAP, e);
        }
    }

    /**
     * What encrypts one run of bytes, or decrypts it.
     *
     * @param salt of that run and no other
     */
    public FrameCipher pieces(Salt salt) {
        return new FrameCipher(derived(
                ENCRYPTING,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(salt.high())
                        .putLong(salt.low())
                        .array()));
    }

    /** Tells two keys apart and nothing else of them. */
    public String fingerprint() {
        byte[] beginning = expanded("flare fingerprint v1", new byte[0]);
        return HexFormat.of().formatHex(beginning, 0, Long.BYTES);
    }

    /** Tells bytes apart, and nothing else of them to whoever lacks the key. */
    public byte[] tagOf(byte[] digest) {
        return expanded("flare tag v1", digest);
    }

    private SecretKeySpec wrapping() {
        SecretKeySpec made = wrapping;
        if (made == null) {
            made = derived(WRAPPING, new byte[0]);
            wrapping = made;
        }
        return made;
    }

    private SecretKeySpec derived(String purpose, byte[] context) {
        return new SecretKeySpec(expanded(purpose, context), AES);
    }

    /** HKDF-Expand (RFC 5869, section 2.3) for one block: the secret is random already, so nothing is to be extracted. */
    private byte[] expanded(String purpose, byte[] context) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret, HMAC));
            mac.update(purpose.getBytes(StandardCharsets.US_ASCII));
            mac.update(context);
            mac.update((byte) 1);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + HMAC, e);
        }
    }
}
