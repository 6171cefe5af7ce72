package flare.harness;

/**
 * One operation on one key, as observed by its client.
 *
 * @param value the value written or read, or 0 for a missing key; written values are unique within a history
 * @param invoked the time in nanoseconds before the request was sent
 * @param returned the time in nanoseconds after the whole response was read, or {@link #NEVER} if the outcome is
 *     unknown
 */
record RegisterOperation(Kind kind, long value, long invoked, long returned) {

    static final long NEVER = Long.MAX_VALUE;
    static final long ABSENT = 0;

    enum Kind {
        PUT,
        GET,
        DELETE
    }

    RegisterOperation {
        if (invoked > returned) {
            throw new IllegalArgumentException(
                    "an operation returned before it was invoked: " + invoked + ", " + returned);
        }
        if (kind == Kind.GET && returned == NEVER) {
            throw new IllegalArgumentException("a read without an answer says nothing: leave it out");
        }
    }

    boolean isOutcomeKnown() {
        return returned != NEVER;
    }
}
