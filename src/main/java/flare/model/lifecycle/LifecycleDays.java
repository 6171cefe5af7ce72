package flare.model.lifecycle;

import java.time.Duration;
import java.time.Instant;

/**
 * Day arithmetic for lifecycle rules, which take effect at midnight UTC.
 *
 * @param length the length of a day; only tests use less than 24 hours
 */
public record LifecycleDays(Duration length) {

    public static final LifecycleDays REAL = new LifecycleDays(Duration.ofDays(1));

    public LifecycleDays {
        if (length.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "A lifecycle day must be at least 1 ms, but is " + length.toNanos() + " ns");
        }
    }

    /** Returns the latest midnight at or before {@code now}. */
    public Instant midnight(Instant now) {
        return Instant.ofEpochMilli(now.toEpochMilli() - Math.floorMod(now.toEpochMilli(), length.toMillis()));
    }

    /**
     * Adds the days to {@code from} and returns the next midnight. If the sum is exactly midnight, returns the
     * following midnight.
     */
    public Instant after(Instant from, int days) {
        return Instant.ofEpochMilli(midnight(from).toEpochMilli() + Math.multiplyExact(days + 1L, length.toMillis()));
    }

    /**
     * Returns the cutoff for a rule with this many days: a version is due at the given midnight if and only if it was
     * written before the cutoff. This is the inverse of {@link #after}.
     */
    public Instant dueBefore(Instant midnight, int days) {
        return Instant.ofEpochMilli(midnight.toEpochMilli() - Math.multiplyExact((long) days, length.toMillis()));
    }
}
