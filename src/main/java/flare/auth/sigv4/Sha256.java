package flare.auth.sigv4;

import flare.util.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import javax.crypto.spec.SecretKeySpec;

/** SHA-256 and HMAC functions. Hex output is in lower case. */
final class Sha256 {

    /** The hash of the empty string. */
    static final String EMPTY = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    static final int HEX_LENGTH = 64;

    private static final String HMAC = "HmacSHA256";

    private Sha256() {}

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    static byte[] hmac(byte[] key, String message) {
        return hmac(HMAC, key, message);
    }

    static byte[] hmac(String algorithm, byte[] key, String message) {
        return Hashes.mac(new SecretKeySpec(key, algorithm)).doFinal(message.getBytes(StandardCharsets.UTF_8));
    }
}
