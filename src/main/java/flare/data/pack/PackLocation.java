package flare.data.pack;

import java.util.Comparator;

/** Where a record lies: the number of its pack, and its offset there. No two records ever have the same place. */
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
