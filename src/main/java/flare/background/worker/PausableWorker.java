package flare.background.worker;

import java.time.Duration;
import java.util.Optional;

/** Wraps a worker so that it idles while a pause flag in the metadata is set. The flag survives leader changes. */
public final class PausableWorker extends ForwardingWorker {

    /**
     * A pause flag. Several workers may share one flag.
     *
     * @param note the status text that a paused worker reports
     * @param alarm a problem to report to the operator while the worker is paused
     */
    public record Flag(String name, String note, Optional<Alarm> alarm) {

        /** Returns a pause flag whose status text tells the operator to run {@code flare <command> resume}. */
        public static Flag resumedBy(String name, String command) {
            return new Flag(name, "paused; run 'flare " + command + " resume' to continue", Optional.empty());
        }
    }

    private final Flag flag;
    private final BlockingMetadata metadata;
    private final Duration pollInterval;
    private boolean paused;

    public PausableWorker(Worker worker, Flag flag, BlockingMetadata metadata, Duration pollInterval) {
        super(worker);
        this.flag = flag;
        this.metadata = metadata;
        this.pollInterval = pollInterval;
    }

    @Override
    public Step step() {
        paused = metadata.isPaused(flag.name);
        return paused ? Step.Idle.untilChange(pollInterval) : worker.step();
    }

    @Override
    public Stats stats() {
        Stats stats = worker.stats();
        return paused ? new Stats(stats.done(), stats.left(), flag.note, flag.alarm.or(stats::alarm)) : stats;
    }
}
