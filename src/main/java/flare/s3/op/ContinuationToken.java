package flare.s3.op;

import flare.model.FlareException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * Encodes the position of a listing as an opaque token. The token is base64url and contains a version byte, a CRC32C
 * and the position. The CRC covers the position and a scope string that identifies the listing, so it detects both
 * corrupt tokens and tokens from other listings. Tokens are not signed, because a position grants no access.
 */
final class ContinuationToken {

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 5;

    private ContinuationToken() {}

    static String encodeText(String position, String scope) {
        return encode(position.getBytes(StandardCharsets.UTF_8), scope);
    }

    static String decodeText(String token, String scope) {
        return new String(decode(token, scope), StandardCharsets.UTF_8);
    }

    static String encode(byte[] position, String scope) {
        byte[] bytes = ByteBuffer.allocate(HEADER_BYTES + position.length)
                .put(VERSION)
                .putInt(checksum(position, scope))
                .put(position)
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Throws INVALID_ARGUMENT unless {@link #encode} created the token for this scope. */
    static byte[] decode(String token, String scope) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            throw invalid(token);
        }
        if (bytes.length <= HEADER_BYTES || bytes[0] != VERSION) {
            throw invalid(token);
        }
        byte[] position = Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
        if (ByteBuffer.wrap(bytes).getInt(1) != checksum(position, scope)) {
            throw invalid(token);
        }
        return position;
    }

    private static int checksum(byte[] position, String scope) {
        CRC32C crc = new CRC32C();
        crc.update(position);
        crc.update(scope.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    private static FlareException invalid(String token) {
        return FlareException.ofArgument(
                "continuation-token", token, "The continuation token is invalid or belongs to a different listing");
    }
}
