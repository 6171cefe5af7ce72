package flare.metadata.codec;

/**
 * When a leader took an entry.
 *
 * @param stampMillis the log's time, by which things are dated and expire; only {@code ResetTime} sets it back
 * @param earliestMillis what has passed for certain, by which locks end: behind the stamp where a clock went ahead. Nothing that
 *     was locked may be lost to a clock that is wrong
 */
public record LogTime(long stampMillis, long earliestMillis) {

    /** Where the clock is above doubt. */
    public static LogTime of(long stampMillis) {
        return new LogTime(stampMillis, Long.MAX_VALUE);
    }
}
