package flare.background.worker;

import flare.metadata.ChangeSignal;
import java.time.Duration;
import java.util.Optional;

/**
 * A background job that runs in bounded steps. A step blocks its thread. The steps of one worker never overlap, but
 * they may run on different threads.
 */
public interface Worker {

    /** Returns a short, stable name, which is used as a metric label. */
    String name();

    /** Does one bounded piece of work. If it throws, the failure is reported and the step is retried later. */
    Step step();

    Stats stats();

    /**
     * Runs once before the first step, and must not block.
     *
     * @param wake ends the pause after an {@link Step.Idle} or {@link Step.Paced} step. A call during a step ends the
     *     pause that follows it. It is cheap, and any thread may call it.
     */
    default void start(Runnable wake) {}

    /** Releases the worker's resources when its term ends or the process stops. Runs once, after the last step. */
    default void stop() {}

    /** The result of a step, which determines when the next step runs. */
    sealed interface Step {

        /** More work remains. The next step is delayed just enough to keep {@code bytesMoved} within the rate limit. */
        record Busy(long bytesMoved) implements Step {}

        /** More work remains. The worker limits its own rate, and the next step runs after the pause. */
        record Paced(Duration pause) implements Step {}

        /**
         * There is no work now. The worker checks again after the pause.
         *
         * @param maxSleep the time that the worker may wait instead, as long as the {@link ChangeSignal} is not raised
         */
        record Idle(Duration pause, Duration maxSleep) implements Step {

            /** Creates the result of a worker that waits for something that does not raise the signal. */
            public Idle(Duration pause) {
                this(pause, pause);
            }

            /** Returns the result of a worker that gets new work only from a change that raises the signal. */
            public static Idle untilChange(Duration pause) {
                return new Idle(pause, ChangeSignal.MAX_SLEEP);
            }

            /** Like {@link #untilChange}, for a worker that also has work when {@code due} has passed. */
            public static Idle untilChangeOr(Duration due, Duration pause) {
                return new Idle(pause, due.compareTo(ChangeSignal.MAX_SLEEP) < 0 ? due : ChangeSignal.MAX_SLEEP);
            }
        }
    }

    /**
     * A worker's statistics.
     *
     * @param done units of work completed since the term began
     * @param left remaining units of work, or -1 if unknown
     * @param note one line on the current activity or the reason for waiting; may be empty
     * @param alarm a problem that needs an operator's attention
     * @param routineNote true if the note reports no pause or obstacle, but only a fact such as the time of the next pass
     */
    record Stats(long done, long left, String note, Optional<Alarm> alarm, boolean routineNote) {

        static final Stats NOTHING = new Stats(0, -1, "", Optional.empty());

        public Stats(long done, long left, String note, Optional<Alarm> alarm) {
            this(done, left, note, alarm, false);
        }
    }
}
