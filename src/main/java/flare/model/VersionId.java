package flare.model;

import java.util.regex.Pattern;

/**
 * The version id that clients see. It is the string "null" for versions written while versioning was off or suspended.
 * Otherwise, it is the internal version number, encoded as an opaque string of 16 hex digits.
 *
 * @param number the internal version number, or 0 for the null version
 */
public record VersionId(long number) {

    public static final VersionId NULL = new VersionId(0);

    private static final String NULL_TEXT = "null";
    private static final Pattern TEXT = Pattern.compile("[0-7][0-9a-f]{15}");

    public VersionId {
        if (number < 0) {
            throw new IllegalArgumentException("Version id must not be negative: " + number);
        }
    }

    /** Throws {@link FlareException} with INVALID_ARGUMENT if the text is not a valid version id. */
    public static VersionId parse(String text) {
        if (text.equals(NULL_TEXT)) {
            return NULL;
        }
        if (!TEXT.matcher(text).matches()) {
            throw FlareException.ofArgument("versionId", text, "Invalid version id '" + text + "'");
        }
        return new VersionId(Long.parseLong(text, 16));
    }

    public boolean isNull() {
        return number == 0;
    }

    @Override
    public String toString() {
        return isNull() ? NULL_TEXT : String.format("%016x", number);
    }
}
