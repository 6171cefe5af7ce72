package flare.metadata.codec;

import java.time.Duration;

/**
 * The time at which the leader accepted an entry.
 *
 * @param stampMillis the log time, which is used for dates and expiry. Only {@code ResetTime} sets it back.
 * @param earliestMillis a lower bound on the real time. It is less than the log time if a clock jumped ahead. Object
 *     locks are checked against this bound, so that a wrong clock cannot cause the loss of locked data.
 * @param disputed true if half of the known clocks are more than {@link #MAX_DISAGREEMENT} ahead of the timestamp
 * @param witnessedMillis the time since the previous entry on the leader's monotonic clock, and at least 1. It is 0 if
 *     the leader does not know the clocks of a majority, or is an older version.
 * @param latestMillis an upper bound on the real time, or 0 if the timestamp is not more than {@link #PRECISION} too early
 */
public record LogTime(
        long stampMillis, long earliestMillis, boolean disputed, long witnessedMillis, long latestMillis) {

    /** The error of a timestamp that the delays of the network and of queues explain. */
    public static final Duration PRECISION = Duration.ofSeconds(1);

    /**
     * The largest difference between two sources of time at which a default retention is still applied. It covers a
     * hardware clock that is set to local time. Changing this value needs a new feature level.
     */
    public static final Duration MAX_DISAGREEMENT = Duration.ofDays(1);

    /** The lowest running time of an entry. It stands for no time at all, because 0 has another meaning. */
    public static final long NOTHING_WITNESSED = 1;

    public LogTime(long stampMillis, long earliestMillis) {
        this(stampMillis, earliestMillis, false, 0, 0);
    }

    /** Returns this time with a lower bound on the real time that is no later than the given one. */
    LogTime boundedBy(long millis) {
        return new LogTime(stampMillis, Math.min(earliestMillis, millis), disputed, witnessedMillis, latestMillis);
    }

    /** Creates a log time for which the timestamp is assumed to be correct. */
    public static LogTime of(long stampMillis) {
        return new LogTime(stampMillis, Long.MAX_VALUE);
    }
}
