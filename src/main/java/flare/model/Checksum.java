package flare.model;

import java.util.Objects;

/**
 * A checksum that is stored with an object or a part and returned to clients.
 *
 * @param value in base64; a composite checksum ends with {@code -N}, the number of parts
 */
public record Checksum(ChecksumAlgorithm algorithm, String value, Type type) {

    /** Large enough for the longest value: SHA-512 in base64, followed by a hyphen and the number of parts. */
    public static final int MAX_VALUE_LENGTH = 96;

    /** A checksum covers either the bytes of the whole object or the checksums of its parts. */
    public enum Type {
        FULL_OBJECT,
        COMPOSITE
    }

    public Checksum {
        Objects.requireNonNull(algorithm);
        Objects.requireNonNull(type);
        if (value.isEmpty() || value.length() > MAX_VALUE_LENGTH) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "Invalid checksum length: " + value.length() + " characters");
        }
    }
}
