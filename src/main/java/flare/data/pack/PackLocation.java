package flare.data.pack;

import java.util.Comparator;

/** The pack number and offset of a record. A location is never reused. */
public record PackLocation(long pack, int offset) implements Comparable<PackLocation> {

    private static final Comparator<PackLocation> ORDER =
            Comparator.comparingLong(PackLocation::pack).thenComparingInt(PackLocation::offset);

    @Override
    public int compareTo(PackLocation other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return String.format("%016x at %d", pack, offset);
    }
}
