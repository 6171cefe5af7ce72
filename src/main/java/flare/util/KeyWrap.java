package flare.util;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/** AES key wrap (RFC 3394), which needs no nonce and detects a wrong key. */
public final class KeyWrap {

    private static final String AES = "AES";
    private static final String WRAP = "AESWrap";

    private KeyWrap() {}

    public static byte[] wrap(SecretKeySpec wrapping, byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance(WRAP);
            cipher.init(Cipher.WRAP_MODE, wrapping);
            return cipher.wrap(new SecretKeySpec(key, AES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(WRAP + " is not available", e);
        }
    }

    /** Returns empty if the key was wrapped with a different key or has been modified. */
    public static Optional<byte[]> unwrap(SecretKeySpec wrapping, byte[] wrapped) {
        try {
            Cipher cipher = Cipher.getInstance(WRAP);
            cipher.init(Cipher.UNWRAP_MODE, wrapping);
            return Optional.of(cipher.unwrap(wrapped, AES, Cipher.SECRET_KEY).getEncoded());
        } catch (InvalidKeyException wrong) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(WRAP + " is not available", e);
        }
    }
}
