package flare.auth.sigv4;

import flare.util.Hashes;
import java.util.HexFormat;

/** The signed value of {@code x-amz-content-sha256}. */
public record Payload(String text) {

    public static final Payload UNSIGNED = new Payload("UNSIGNED-PAYLOAD");
    public static final Payload SIGNED_CHUNKS = new Payload("STREAMING-AWS4-HMAC-SHA256-PAYLOAD");
    public static final Payload SIGNED_CHUNKS_WITH_TRAILER = new Payload("STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER");
    public static final Payload UNSIGNED_CHUNKS_WITH_TRAILER = new Payload("STREAMING-UNSIGNED-PAYLOAD-TRAILER");

    public Payload {
        if (modeOf(text) == PayloadMode.HASHED && !isHash(text)) {
            throw new SignatureRejectedException(
                    SignatureFault.UNKNOWN_PAYLOAD_HASH,
                    "x-amz-content-sha256 must be UNSIGNED-PAYLOAD, a supported STREAMING value, or a "
                            + "SHA-256 hash in hex");
        }
    }

    public static Payload of(byte[] body) {
        return new Payload(Sha256.hex(Hashes.sha256().digest(body)));
    }

    public PayloadMode mode() {
        return modeOf(text);
    }

    private static PayloadMode modeOf(String text) {
        return switch (text) {
            case "UNSIGNED-PAYLOAD" -> PayloadMode.UNSIGNED;
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" -> PayloadMode.SIGNED_CHUNKS;
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER" -> PayloadMode.SIGNED_CHUNKS_WITH_TRAILER;
            case "STREAMING-UNSIGNED-PAYLOAD-TRAILER" -> PayloadMode.UNSIGNED_CHUNKS_WITH_TRAILER;
            default -> PayloadMode.HASHED;
        };
    }

    private static boolean isHash(String text) {
        return text.length() == Sha256.HEX_LENGTH && text.chars().allMatch(HexFormat::isHexDigit);
    }
}
