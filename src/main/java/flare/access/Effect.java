package flare.access;

/** The result of evaluating policies, in order of increasing precedence. */
enum Effect {
    NO_MATCH,
    ALLOW,
    DENY;

    Effect combine(Effect other) {
        return compareTo(other) < 0 ? other : this;
    }
}
