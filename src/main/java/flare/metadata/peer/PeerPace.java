package flare.metadata.peer;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** Decides when the {@link PeerManager} acts, waits and warns. Does no I/O, and is not thread-safe. */
final class PeerPace {

    /** A group and the local peers that should stay in it. */
    record Group(List<String> members, List<String> voters, Set<String> running) {}

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration BUSY_PERIOD = Duration.ofMillis(50);
    /** The number of rounds that run at the short interval after each change. */
    private static final int BUSY_ROUNDS = 40;
    /** A settled group is checked this often, because checking it takes a request to every member. */
    private static final Duration SETTLED_PERIOD = Duration.ofSeconds(10);
    /** The time to wait for a joining machine's next peer before reducing the number of voters. */
    private static final Duration JOIN_GRACE = Duration.ofSeconds(30);
    /** The minimum time between attempts to move the leader to a metadata directory. */
    private static final Duration TRANSFER_INTERVAL = Duration.ofMinutes(10);
    /** Rounds fail during every election, so only failures that last this long are worth a warning. */
    private static final Duration LASTING_FAILURE = Duration.ofMinutes(5);

    private final LongSupplier nanos;
    private Set<String> seen = Set.of();
    private int busyRounds = BUSY_ROUNDS;
    private long changedNanos;
    private Optional<Group> settled = Optional.empty();
    private long settledNanos;
    private long nextTransferNanos;
    private long succeededOrWarnedNanos;

    PeerPace(LongSupplier nanos) {
        this.nanos = nanos;
        changedNanos = nanos.getAsLong();
        nextTransferNanos = changedNanos;
        succeededOrWarnedNanos = changedNanos;
    }

    /** Shortens the next pauses if the facts about the members and disks have changed. */
    void observe(Set<String> facts) {
        if (!facts.equals(seen)) {
            seen = facts;
            busyRounds = BUSY_ROUNDS;
            changedNanos = nanos.getAsLong();
        }
    }

    Duration nextPause() {
        busyRounds = Math.max(0, busyRounds - 1);
        return busyRounds > 0 ? BUSY_PERIOD : PERIOD;
    }

    /** Returns true if the facts have long been the same, and the group's next check is not due yet. */
    boolean isSettledOn(Set<String> facts) {
        return settled.isPresent()
                && !hasPassed(SETTLED_PERIOD, settledNanos)
                && !awaitsJoiningPeers()
                && facts.equals(seen);
    }

    boolean awaitsJoiningPeers() {
        return !hasPassed(JOIN_GRACE, changedNanos);
    }

    /** Returns true if the votes must be checked. The group then counts as unsettled until {@link #settle}. */
    boolean beginCheck(Group group) {
        if (hasPassed(SETTLED_PERIOD, settledNanos) || !settled.equals(Optional.of(group))) {
            settled = Optional.empty();
        }
        return settled.isEmpty();
    }

    void settle(Group group) {
        settled = Optional.of(group);
        settledNanos = nanos.getAsLong();
    }

    /** Returns true if the leadership may be transferred now, and counts that as an attempt. */
    boolean beginTransfer() {
        long now = nanos.getAsLong();
        if (now - nextTransferNanos < 0) {
            return false;
        }
        nextTransferNanos = now + TRANSFER_INTERVAL.toNanos();
        return true;
    }

    void succeeded() {
        succeededOrWarnedNanos = nanos.getAsLong();
    }

    /** Records a failed round, and returns true if it should be reported. */
    boolean failed() {
        boolean lasting = hasPassed(LASTING_FAILURE, succeededOrWarnedNanos);
        if (lasting) {
            succeededOrWarnedNanos = nanos.getAsLong();
        }
        return lasting;
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return nanos.getAsLong() - sinceNanos >= time.toNanos();
    }
}
