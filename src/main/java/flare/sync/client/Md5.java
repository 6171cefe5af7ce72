package flare.sync.client;

import java.util.Base64;
import java.util.HexFormat;

/** The hash function of ETags and of the Content-MD5 header. */
public final class Md5 {

    private Md5() {}

    /** Converts a hash from hexadecimal, as in an ETag, to the form of the Content-MD5 header. */
    public static String toBase64(String hex) {
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    }
}
