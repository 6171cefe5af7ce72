package flare.config.value;

import flare.model.ByteSize;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validation shared by the settings records. Keys are HOCON keys relative to the record; {@code RecordBinder} adds the
 * path of the block.
 */
public final class Allowed {

    private static final int MAX_PORT = 65_535;

    private Allowed() {}

    public static void port(String key, int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new NotAllowedException(key, "0 (any free port) to " + MAX_PORT);
        }
    }

    public static void atLeast(String key, long value, long min) {
        if (value < min) {
            throw new NotAllowedException(key, "at least " + min);
        }
    }

    public static void between(String key, long value, long min, long max) {
        if (value < min || value > max) {
            throw new NotAllowedException(key, min + " to " + max);
        }
    }

    public static void positive(String key, Duration value) {
        if (value.isZero() || value.isNegative()) {
            throw new NotAllowedException(key, "a positive duration");
        }
    }

    public static void positive(String key, ByteSize value) {
        if (value.bytes() == 0) {
            throw new NotAllowedException(key, "a positive size");
        }
    }

    /** @param limit {@code max} as it appears in the message, such as {@code 64MiB} */
    public static void atMost(String key, ByteSize value, ByteSize max, String limit) {
        if (value.bytes() > max.bytes()) {
            throw new NotAllowedException(key, "at most " + limit);
        }
    }

    /** Returns an immutable copy of the values. */
    public static List<String> matching(String key, List<String> values, Pattern pattern, String allowed) {
        if (!values.stream().allMatch(pattern.asMatchPredicate())) {
            throw new NotAllowedException(key, allowed);
        }
        return List.copyOf(values);
    }

    public static void share(String key, double value) {
        if (!(value >= 0 && value < 1)) {
            throw new NotAllowedException(key, "at least 0.0 and less than 1.0");
        }
    }

    public static void notBlank(String key, String value, String allowed) {
        if (value.isBlank()) {
            throw new NotAllowedException(key, allowed);
        }
    }
}
