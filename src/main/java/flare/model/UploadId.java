package flare.model;

import java.util.regex.Pattern;

/**
 * The id of a multipart upload. Clients see it as 16 hex digits.
 *
 * @param number a unique, increasing number, derived from the log position of the command that created the upload
 */
public record UploadId(long number) implements Comparable<UploadId> {

    private static final Pattern TEXT = Pattern.compile("[0-7][0-9a-f]{15}");

    public UploadId {
        if (number < 1) {
            throw new IllegalArgumentException("Upload id must be positive: " + number);
        }
    }

    /** Throws {@link FlareException} with NO_SUCH_UPLOAD if the text is not a valid upload id. */
    public static UploadId parse(String text) {
        long number = TEXT.matcher(text).matches() ? Long.parseLong(text, 16) : 0;
        if (number == 0) {
            throw new FlareException(Fault.NO_SUCH_UPLOAD, "The upload '" + text + "' does not exist");
        }
        return new UploadId(number);
    }

    @Override
    public int compareTo(UploadId other) {
        return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return String.format("%016x", number);
    }
}
