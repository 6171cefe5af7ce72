package flare.object.crypto;

import flare.model.encryption.Salt;
import flare.util.Hashes;
import flare.util.KeyWrap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A 256-bit secret: a data key, customer key, master key or file key. To avoid leaking the secret, this class does not
 * override equals or toString. A separate subkey is derived for each purpose, such as wrapping keys or encrypting data.
 */
public final class SecretKey256 {

    public static final int BYTES = 32;

    private static final String AES = "AES";
    private static final String HMAC = "HmacSHA256";
    private static final String WRAPPING = "flare wrap v1";
    private static final String ENCRYPTING = "flare bytes v1";

    private final byte[] secret;
    /** The subkey for wrapping. It is cached because a master key is used in every request. */
    private volatile @Nullable SecretKeySpec wrapping;

    private SecretKey256(byte[] secret) {
        this.secret = secret;
    }

    /** Creates a key. Throws {@link IllegalArgumentException} unless the secret has {@link #BYTES} bytes. */
    public static SecretKey256 of(byte[] secret) {
        if (secret.length != BYTES) {
            throw new IllegalArgumentException("A key must have " + BYTES + " bytes, not " + secret.length);
        }
        return new SecretKey256(secret.clone());
    }

    public static SecretKey256 random(SecureRandom random) {
        byte[] secret = new byte[BYTES];
        random.nextBytes(secret);
        return new SecretKey256(secret);
    }

    /** Returns the raw secret. Use this only for the key file and for sending the key to another process. */
    public byte[] bytes() {
        return secret.clone();
    }

    /** Encrypts another key with {@link KeyWrap}. */
    public byte[] wrap(SecretKey256 other) {
        return KeyWrap.wrap(wrapping(), other.secret);
    }

    /** Unwraps a key. Returns empty if it was wrapped with a different key or has been modified. */
    public Optional<SecretKey256> unwrap(byte[] wrapped) {
        return KeyWrap.unwrap(wrapping(), wrapped)
                .filter(key -> key.length == BYTES)
                .map(SecretKey256::new);
    }

    /** Derives the cipher for the data of one upload attempt. The salt must be unique to that attempt. */
    public FrameCipher frameCipher(Salt salt) {
        return new FrameCipher(derive(
                ENCRYPTING,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(salt.high())
                        .putLong(salt.low())
                        .array()));
    }

    /** Returns an identifier of the key that reveals nothing about the secret. */
    public String fingerprint() {
        byte[] beginning = expand("flare fingerprint v1", new byte[0]);
        return HexFormat.of().formatHex(beginning, 0, Long.BYTES);
    }

    /** Returns a keyed hash of a digest, which reveals nothing about the digest without the key. */
    public byte[] tagOf(byte[] digest) {
        return expand("flare tag v1", digest);
    }

    /** Returns the pseudorandom coefficient of the polynomial that splits this key into shares. */
    byte[] shareCoefficient() {
        return expand("flare share v1", new byte[0]);
    }

    private SecretKeySpec wrapping() {
        SecretKeySpec subkey = wrapping;
        if (subkey == null) {
            subkey = derive(WRAPPING, new byte[0]);
            wrapping = subkey;
        }
        return subkey;
    }

    private SecretKeySpec derive(String purpose, byte[] context) {
        return new SecretKeySpec(expand(purpose, context), AES);
    }

    /** Computes one block of HKDF-Expand (RFC 5869, section 2.3). A random secret needs no extract step. */
    private byte[] expand(String purpose, byte[] context) {
        Mac mac = Hashes.mac(new SecretKeySpec(secret, HMAC));
        mac.update(purpose.getBytes(StandardCharsets.US_ASCII));
        mac.update(context);
        mac.update((byte) 1);
        return mac.doFinal();
    }
}
