package flare.admin.minio;

import static flare.util.io.FragmentCipher.FRAGMENT_BYTES;
import static flare.util.io.FragmentCipher.KEY_BYTES;
import static flare.util.io.FragmentCipher.NONCE_BYTES;
import static flare.util.io.FragmentCipher.TAG_BYTES;

import flare.auth.sigv4.SecretKey;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.io.FragmentCipher;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Random;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The format of the encrypted bodies in MinIO's admin API. The password is the caller's secret key.
 *
 * <pre>
 *   salt (32 bytes) | algorithm (1) | nonce (8) | fragments of up to 16 KiB, each followed by a tag (16)
 * </pre>
 *
 * @see FragmentCipher
 */
final class EncryptedBody {

    private static final int SALT_BYTES = 32;
    private static final int HEADER_BYTES = SALT_BYTES + 1 + NONCE_BYTES;
    private static final int PBKDF2_ROUNDS = 8192;

    private static final byte ARGON2_AES = 0;
    private static final byte ARGON2_CHACHA = 1;
    private static final byte PBKDF2_AES = 2;

    /** The salt and the algorithm, which determine the key. */
    private final byte[] prefix;

    private final byte[] key;

    private EncryptedBody(byte[] header, SecretKey secret) {
        byte[] salt = Arrays.copyOf(header, SALT_BYTES);
        boolean argon2 = needsArgon2(header);
        this.prefix = Arrays.copyOf(header, SALT_BYTES + 1);
        this.key = secret.deriveKey(
                password -> argon2 ? Argon2.deriveKey(password, salt, KEY_BYTES) : pbkdf2(password, salt));
    }

    /** Derives the key of a body. Throws INVALID_REQUEST if the body is malformed. */
    static EncryptedBody keyOf(byte[] body, SecretKey secret) {
        requireFormat(body);
        return new EncryptedBody(body, secret);
    }

    /** Derives a key with a new salt. All clients can read Argon2id. PBKDF2 needs no memory. */
    static EncryptedBody newKey(boolean argon2, SecretKey secret, Random random) {
        byte[] prefix = new byte[SALT_BYTES + 1];
        random.nextBytes(prefix);
        prefix[SALT_BYTES] = argon2 ? ARGON2_AES : PBKDF2_AES;
        return new EncryptedBody(prefix, secret);
    }

    /** Throws INVALID_REQUEST unless the body has this format. */
    static void requireFormat(byte[] body) {
        if (body.length < HEADER_BYTES + TAG_BYTES || !(needsArgon2(body) || body[SALT_BYTES] == PBKDF2_AES)) {
            throw undecryptable();
        }
    }

    static boolean needsArgon2(byte[] body) {
        return body[SALT_BYTES] == ARGON2_AES || body[SALT_BYTES] == ARGON2_CHACHA;
    }

    /** Throws INVALID_REQUEST if the body was changed or was encrypted with another secret key. */
    byte[] decrypt(byte[] body) {
        FragmentCipher cipher = cipher(Arrays.copyOfRange(body, prefix.length, HEADER_BYTES));
        byte[] fragments = Arrays.copyOfRange(body, HEADER_BYTES, body.length);
        return transform(cipher, Cipher.DECRYPT_MODE, fragments, FRAGMENT_BYTES + TAG_BYTES);
    }

    /** Encrypts with a new nonce, so that the key of a request can also encrypt its response. */
    byte[] encrypt(byte[] plain, Random random) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] fragments = transform(cipher(nonce), Cipher.ENCRYPT_MODE, plain, FRAGMENT_BYTES);
        return ByteBuffer.allocate(HEADER_BYTES + fragments.length)
                .put(prefix)
                .put(nonce)
                .put(fragments)
                .array();
    }

    private FragmentCipher cipher(byte[] nonce) {
        return new FragmentCipher(
                prefix[SALT_BYTES] == ARGON2_CHACHA ? FragmentCipher.Algorithm.CHACHA : FragmentCipher.Algorithm.AES,
                key,
                nonce);
    }

    private static byte[] transform(FragmentCipher cipher, int mode, byte[] input, int fragmentBytes) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int offset = 0;
        int counter = 1;
        do {
            int end = Math.min(offset + fragmentBytes, input.length);
            output.writeBytes(transformFragment(
                    cipher, mode, Arrays.copyOfRange(input, offset, end), counter++, end == input.length));
            offset = end;
        } while (offset < input.length);
        return output.toByteArray();
    }

    private static byte[] transformFragment(
            FragmentCipher cipher, int mode, byte[] fragment, int counter, boolean isLast) {
        try {
            return cipher.transform(mode, fragment, counter, isLast);
        } catch (AEADBadTagException e) {
            throw undecryptable();
        }
    }

    private static byte[] pbkdf2(byte[] password, byte[] salt) {
        char[] characters = new String(password, StandardCharsets.UTF_8).toCharArray();
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(characters, salt, PBKDF2_ROUNDS, KEY_BYTES * Byte.SIZE))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK lacks PBKDF2", e);
        }
    }

    private static FlareException undecryptable() {
        return new FlareException(
                Fault.INVALID_REQUEST,
                "Cannot decrypt the request body. Send it with mc or a MinIO SDK, which encrypt it with the secret key");
    }
}
