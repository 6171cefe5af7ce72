package flare.model;

import java.util.List;
import java.util.Locale;

public record ByteSize(long bytes) {

    private static final List<String> UNITS = List.of("bytes", "KiB", "MiB", "GiB", "TiB", "PiB");

    public ByteSize {
        if (bytes < 0) {
            throw new IllegalArgumentException("A size must not be negative: " + bytes);
        }
    }

    public static ByteSize mebibytes(long mebibytes) {
        return new ByteSize(Math.multiplyExact(mebibytes, 1L << 20));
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
