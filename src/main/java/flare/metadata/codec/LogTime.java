package flare.metadata.codec;

/**
 * The time at which the leader accepted an entry.
 *
 * @param stampMillis the log time, which is used for dates and expiry. Only {@code ResetTime} sets it back.
 * @param earliestMillis a lower bound on the real time. It is less than the log time if a clock jumped ahead. Object
 *     locks are checked against this bound, so that a wrong clock cannot cause the loss of locked data.
 */
public record LogTime(long stampMillis, long earliestMillis) {

    /** Creates a log time for which the timestamp is assumed to be correct. */
    public static LogTime of(long stampMillis) {
        return new LogTime(stampMillis, Long.MAX_VALUE);
    }
}
