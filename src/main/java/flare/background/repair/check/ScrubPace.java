package flare.background.repair.check;

import flare.background.repair.copies.ScrubPass;
import flare.config.RepairSettings;
import flare.config.ScrubSettings;
import flare.model.ByteSize;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Computes the start time and the rate of scrub passes. Times are wall-clock milliseconds. */
final class ScrubPace {

    /** Fraction of the period in which a pass should finish. The rest is a margin for delays. */
    static final double PLANNED_SHARE = 0.8;
    /** Fraction of the period after which an incomplete pass is repeated. */
    static final double RETRY_SHARE = 0.125;
    /** Maximum speedup of a pass that is behind schedule. The limit prevents overloading the disks. */
    static final int MAX_CATCH_UP = 4;
    /** A timestamp that is more than this far in the future is ignored, because it came from a wrong clock. */
    private static final long MAX_AHEAD_MILLIS = Duration.ofHours(1).toMillis();

    /** A pass stops yielding if it is this fraction of its work behind schedule. */
    private static final double ALLOWED_LAG = 0.1;

    /** Any other floor was set by the operator, and must hold. */
    private static final ByteSize DEFAULT_FLOOR = ByteSize.mebibytes(8);

    private static final int PAUSE_FACTOR = 3;
    private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

    private final ScrubSettings settings;
    private final RepairSettings repair;

    ScrubPace(ScrubSettings settings, RepairSettings repair) {
        this.settings = settings;
        this.repair = repair;
    }

    Duration interval() {
        return repair.interval();
    }

    int batch() {
        return repair.batch();
    }

    /**
     * Returns the rate needed to finish the current pass in time, but at least the configured floor. A pass that an
     * operator started runs at least at the repair rate.
     *
     * @param heldBytes total size of all copies
     */
    long bytesPerSecond(ScrubState state, long heldBytes, long nowMillis) {
        double evenly = perSecond(heldBytes, plannedMillis());
        long leftMillis = dueMillis(state, nowMillis) - nowMillis;
        long leftBytes = Math.max(0, heldBytes - state.pass().bytes());
        double maxRate = MAX_CATCH_UP * evenly;
        double needed = leftMillis <= 0 ? maxRate : Math.min(maxRate, perSecond(leftBytes, leftMillis));
        long minimum = (state.manual() ? repair.rate() : settings.floor()).bytes();
        return Math.max(minimum, (long) Math.ceil(Math.max(evenly, needed)));
    }

    /**
     * Returns the minimum pause after a step. It grows with the step's duration, so a scheduled pass slows down if clients
     * or seeks keep the disks busy.
     */
    Duration minimumPause(ScrubState state, long heldCopies, Duration took, boolean isRebuilding, long nowMillis) {
        if (!repair.hasDiskBudgets()
                || !settings.floor().equals(DEFAULT_FLOOR)
                || state.manual()
                || isOverdue(state, nowMillis)) {
            return Duration.ZERO;
        }
        if (isRebuilding) {
            return MAX_PAUSE;
        }
        double workLeft = 1 - (double) state.pass().copies() / Math.max(1, heldCopies);
        double timeLeft = (double) (state.pass().startedMillis() + plannedMillis() - nowMillis) / plannedMillis();
        return workLeft > timeLeft + ALLOWED_LAG
                ? Duration.ZERO
                : Collections.min(List.of(took.multipliedBy(PAUSE_FACTOR), MAX_PAUSE));
    }

    /**
     * Returns the deadline of the current pass. If the previous pass finished early, the deadline is earlier too, so
     * that no copy goes unverified for longer than the period.
     */
    private long dueMillis(ScrubState state, long nowMillis) {
        long planned = state.pass().startedMillis() + plannedMillis();
        ScrubPass last = state.last();
        return last.endedMillis() == 0 || isAhead(last, nowMillis)
                ? planned
                : Math.min(planned, last.endedMillis() + periodMillis());
    }

    /** Returns the scheduled start of the next pass, or 0 (immediately) if no pass has completed yet. */
    long nextMillis(ScrubState state) {
        ScrubPass last = state.last();
        if (last.startedMillis() == 0) {
            return 0;
        }
        double share = last.isIncomplete() ? RETRY_SHARE : PLANNED_SHARE;
        return Math.max(last.endedMillis(), last.startedMillis() + (long) (share * periodMillis()));
    }

    boolean isDue(ScrubState state, long nowMillis) {
        return settings.enabled() && (nowMillis >= nextMillis(state) || isAhead(state.last(), nowMillis));
    }

    boolean isLate(ScrubState state, long nowMillis) {
        return nowMillis - state.pass().startedMillis() > plannedMillis();
    }

    /** Returns true if some copies have not been verified within the period. */
    boolean isOverdue(ScrubState state, long nowMillis) {
        long since = state.last().endedMillis() > 0 && !isAhead(state.last(), nowMillis)
                ? state.last().endedMillis()
                : state.pass().startedMillis();
        return since > 0 && settings.enabled() && nowMillis - since > periodMillis();
    }

    private static boolean isAhead(ScrubPass pass, long nowMillis) {
        return Math.max(pass.startedMillis(), pass.endedMillis()) > nowMillis + MAX_AHEAD_MILLIS;
    }

    Duration period() {
        return settings.period();
    }

    boolean isEnabled() {
        return settings.enabled();
    }

    private static double perSecond(long bytes, long millis) {
        return 1000.0 * bytes / millis;
    }

    private long plannedMillis() {
        return (long) (PLANNED_SHARE * periodMillis());
    }

    private long periodMillis() {
        return settings.period().toMillis();
    }
}
