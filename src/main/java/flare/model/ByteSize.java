package flare.model;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

public record ByteSize(long bytes) {

    private static final List<String> UNITS = List.of("bytes", "KiB", "MiB", "GiB", "TiB", "PiB");
    private static final Pattern SIZE =
            Pattern.compile("([0-9]{1,15}) ?(?:([KMGTP])(i?))?B?", Pattern.CASE_INSENSITIVE);
    private static final String PREFIXES = "KMGTP";

    public ByteSize {
        if (bytes < 0) {
            throw new IllegalArgumentException("A size must not be negative: " + bytes);
        }
    }

    public static ByteSize mebibytes(long mebibytes) {
        return new ByteSize(Math.multiplyExact(mebibytes, 1L << 20));
    }

    /**
     * Parses a whole number with an optional unit, such as 1500MB or 50GiB. Throws {@link IllegalArgumentException} for
     * other text, and {@link ArithmeticException} if the size is too large.
     */
    public static ByteSize parse(String text) {
        Matcher matcher = SIZE.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("Invalid size '" + text + "'");
        }
        long size = Long.parseLong(matcher.group(1));
        int power = matcher.group(2) == null
                ? 0
                : PREFIXES.indexOf(Character.toUpperCase(matcher.group(2).charAt(0))) + 1;
        for (int i = 0; i < power; i++) {
            size = Math.multiplyExact(size, matcher.group(3).isEmpty() ? 1000L : 1024L);
        }
        return new ByteSize(size);
    }

    public int toInt() {
        return Math.toIntExact(bytes);
    }

    /** Formats the size in the largest unit that fits, such as "1.5 MiB". */
    public String format() {
        double value = bytes;
        int unit = 0;
        while (value >= 1024 && unit < UNITS.size() - 1) {
            value /= 1024;
            unit++;
        }
        return unit == 0 ? toString() : String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
    }

    @Override
    public String toString() {
        return bytes + " bytes";
    }
}
