package flare.background.worker;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Lets a worker run for only a fifth of the time while other work needs the machine. */
public final class YieldingWorker extends ForwardingWorker {

    /** The first check after a step may see the load of that step. The following ones see only other work. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    private static final int PAUSE_FACTOR = 4;
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final BooleanSupplier isMachineBusy;
    private final LongSupplier nanoTime;
    private Duration owedPause = Duration.ZERO;
    private boolean yields;

    public YieldingWorker(Worker worker, BooleanSupplier isMachineBusy, LongSupplier nanoTime) {
        super(worker);
        this.isMachineBusy = isMachineBusy;
        this.nanoTime = nanoTime;
    }

    @Override
    public Step step() {
        if (owedPause.compareTo(CHECK_INTERVAL) >= 0 && !isMachineBusy.getAsBoolean()) {
            owedPause = Duration.ZERO;
        }
        yields = owedPause.compareTo(CHECK_INTERVAL) >= 0;
        if (yields) {
            owedPause = owedPause.minus(CHECK_INTERVAL);
            return new Step.Paced(CHECK_INTERVAL);
        }
        long startNanos = nanoTime.getAsLong();
        Step step = worker.step();
        if (step instanceof Step.Busy) {
            long tookNanos = nanoTime.getAsLong() - startNanos;
            owedPause = owedPause.plusNanos(Math.min(PAUSE_FACTOR * tookNanos, MAX_PAUSE.toNanos()));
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
