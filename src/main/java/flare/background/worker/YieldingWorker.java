package flare.background.worker;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** While the machine is busy, pauses a worker for four times as long as it has run, up to a minute at a time. */
public final class YieldingWorker extends ForwardingWorker {

    /** The least time between two checks of the load. Only a check after a pause excludes the worker's own load. */
    private static final long CHECK_NANOS = Duration.ofMillis(200).toNanos();

    private static final int PAUSE_FACTOR = 4;
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final BooleanSupplier isMachineBusy;
    private final LongSupplier nanoTime;
    private long uncheckedNanos;
    private long owedNanos;
    private boolean yields;

    public YieldingWorker(Worker worker, BooleanSupplier isMachineBusy, LongSupplier nanoTime) {
        super(worker);
        this.isMachineBusy = isMachineBusy;
        this.nanoTime = nanoTime;
    }

    @Override
    public Step step() {
        if (yields || uncheckedNanos >= CHECK_NANOS) {
            uncheckedNanos = 0;
            yields = owedNanos >= CHECK_NANOS && isMachineBusy.getAsBoolean();
        }
        if (yields) {
            owedNanos -= CHECK_NANOS;
            return new Step.Paced(Duration.ofNanos(CHECK_NANOS));
        }
        long startNanos = nanoTime.getAsLong();
        Step step = worker.step();
        if (step instanceof Step.Busy) {
            long tookNanos = nanoTime.getAsLong() - startNanos;
            uncheckedNanos += tookNanos;
            owedNanos = Math.min(owedNanos + PAUSE_FACTOR * tookNanos, MAX_PAUSE.toNanos());
        }
        return step;
    }

    @Override
    public Stats stats() {
        Stats stats = worker.stats();
        return yields
                ? new Stats(stats.done(), stats.left(), "slowed down while the CPUs are busy", stats.alarm(), true)
                : stats;
    }
}
