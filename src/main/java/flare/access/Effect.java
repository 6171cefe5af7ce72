package flare.access;

/** The result of evaluating policies, in order of increasing precedence. */
enum Effect {
    NOTHING,
    ALLOW,
    DENY;

    Effect and(Effect other) {
        return compareTo(other) < 0 ? other : this;
    }
}
