package flare.model.lifecycle;

import java.time.Duration;
import java.time.Instant;

/**
 * Midnights, from which on what is due goes. They are those of UTC while a day has 24 hours.
 *
 * @param length of a day; shorter ones are for tests
 */
public record LifecycleDays(Duration length) {

    public static final LifecycleDays REAL = new LifecycleDays(Duration.ofDays(1));

    public LifecycleDays {
        if (length.toMillis() < 1) {
            throw new IllegalArgumentException("a day of " + length);
        }
    }

    /** The last midnight that was, or is now. */
    public Instant midnight(Instant now) {
        return Instant.ofEpochMilli(now.toEpochMilli() - Math.floorMod(now.toEpochMilli(), length.toMillis()));
    }

    /** The first midnight after so many whole days. What happened at midnight waits for the next one: no day is cut short. */
    public Instant after(Instant from, int days) {
        return Instant.ofEpochMilli(midnight(from).toEpochMilli() + Math.multiplyExact(days + 1L, length.toMillis()));
    }

    /** What happened before that, and nothing else, is due at the midnight after so many days: {@link #after} turned round. */
    public Instant dueBefore(Instant midnight, int days) {
        return Instant.ofEpochMilli(midnight.toEpochMilli() - Math.multiplyExact((long) days, length.toMillis()));
    }
}
