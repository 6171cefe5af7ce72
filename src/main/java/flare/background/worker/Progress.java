package flare.background.worker;

import java.time.Duration;
import java.util.Optional;

/**
 * A worker's progress report.
 *
 * @param left remaining units of work, or -1 if unknown
 * @param perSecond recent rate in units per second
 * @param estimatedEnd time remaining at that rate; empty if unknown or if the worker is not busy
 * @param note the current activity, the reason for waiting, or the last failure; may be empty
 * @param alarm a problem that needs an operator's attention
 */
public record Progress(
        String worker,
        State state,
        long done,
        long left,
        double perSecond,
        Optional<Duration> estimatedEnd,
        String note,
        Optional<Alarm> alarm,
        boolean routineNote) {

    public enum State {
        BUSY,
        IDLE,
        /** The last step failed and will be retried. */
        FAILING,
        /** The worker is not running, because this process is not the Raft leader. */
        STOPPED
    }

    /** The smoothed rate of an idle worker never reaches zero, so rates below this are treated as zero. */
    private static final double MIN_RATE_PER_SECOND = 1e-3;

    static Progress of(String worker, State state, Worker.Stats stats, double perSecond, String note) {
        boolean predictable = state == State.BUSY && stats.left() > 0 && perSecond > MIN_RATE_PER_SECOND;
        Optional<Duration> end =
                predictable ? Optional.of(Duration.ofSeconds((long) (stats.left() / perSecond))) : Optional.empty();
        return new Progress(
                worker, state, stats.done(), stats.left(), perSecond, end, note, stats.alarm(), stats.routineNote());
    }
}
