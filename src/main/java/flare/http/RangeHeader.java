package flare.http;

import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A single range of a {@code Range} header (RFC 9110 section 14.1.2). Numbers that overflow a long are clamped, because
 * they can only mean "beyond the end".
 *
 * @param first the first byte, or -1 for a suffix range
 * @param last the last byte (inclusive), or the length of the suffix
 */
public record RangeHeader(long first, long last) {

    private static final int SUFFIX = -1;
    private static final Pattern SINGLE = Pattern.compile("[Bb][Yy][Tt][Ee][Ss]=[ \t]*(\\d*)-(\\d*)[ \t]*");

    public RangeHeader {
        if (first < SUFFIX || last < 0 || (first > last && first != SUFFIX)) {
            throw new IllegalArgumentException("Invalid range: " + first + "-" + last);
        }
    }

    /**
     * Parses the header. Returns empty for non-byte units, malformed ranges and multiple ranges, all of which RFC 9110
     * allows a server to ignore.
     */
    public static Optional<RangeHeader> parse(String value) {
        Matcher single = SINGLE.matcher(value);
        if (!single.matches()) {
            return Optional.empty();
        }
        String first = single.group(1);
        String last = single.group(2);
        if (first.isEmpty()) {
            return last.isEmpty() ? Optional.empty() : Optional.of(new RangeHeader(SUFFIX, saturated(last)));
        }
        long from = saturated(first);
        long to = last.isEmpty() ? Long.MAX_VALUE : saturated(last);
        return from > to ? Optional.empty() : Optional.of(new RangeHeader(from, to));
    }

    /**
     * Resolves the range against an object's size. Returns empty for a suffix range of an empty object, and throws
     * {@link FlareException} with RANGE_NOT_SATISFIABLE if the range lies outside the object.
     */
    public Optional<ByteRange> within(long size) {
        if (first == SUFFIX) {
            if (last == 0) {
                throw unsatisfiable(size);
            }
            long length = Math.min(last, size);
            return length == 0 ? Optional.empty() : Optional.of(new ByteRange(size - length, length));
        }
        if (first >= size) {
            throw unsatisfiable(size);
        }
        return Optional.of(new ByteRange(first, Math.min(last, size - 1) - first + 1));
    }

    private FlareException unsatisfiable(long size) {
        String range = first == SUFFIX ? "-" + last : first + "-" + (last == Long.MAX_VALUE ? "" : last);
        return new FlareException(
                Fault.RANGE_NOT_SATISFIABLE,
                "The requested range " + range + " is not satisfiable for an object of " + size + " bytes");
    }

    private static long saturated(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }
}
