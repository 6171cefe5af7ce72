package flare.model;

import java.util.HexFormat;

/**
 * The id of a blob: the session that wrote it and that session's counter. Each id is used by only one upload attempt
 * (I1). Its text form is 32 lower-case hex digits.
 */
public record BlobId(long session, long counter) implements Comparable<BlobId> {

    private static final HexFormat HEX = HexFormat.of();

    public BlobId {
        if (session < 0 || counter < 0) {
            throw new IllegalArgumentException("Blob id parts must not be negative: " + session + ", " + counter);
        }
    }

    /** Parses the text form. Throws {@link IllegalArgumentException} if it is invalid. */
    public static BlobId parse(String text) {
        if (text.length() != 32 || !text.chars().allMatch(BlobId::isHexDigit)) {
            throw new IllegalArgumentException("A blob id must be 32 lower-case hex digits");
        }
        return new BlobId(
                Long.parseUnsignedLong(text.substring(0, 16), 16), Long.parseUnsignedLong(text.substring(16), 16));
    }

    private static boolean isHexDigit(int c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    }

    @Override
    public int compareTo(BlobId other) {
        return session == other.session ? Long.compare(counter, other.counter) : Long.compare(session, other.session);
    }

    @Override
    public String toString() {
        return HEX.toHexDigits(session) + HEX.toHexDigits(counter);
    }
}
