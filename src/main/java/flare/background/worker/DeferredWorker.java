package flare.background.worker;

import flare.metadata.StoreFlag;
import java.time.Duration;
import java.util.Optional;

/** Idles a worker until a flag is cleared. Only a restore sets the flag, so a cleared flag is not read again. */
public final class DeferredWorker extends ForwardingWorker {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final StoreFlag flag;
    private final BlockingMetadata metadata;
    private boolean isHeld;
    private boolean isReleased;

    public DeferredWorker(Worker worker, StoreFlag flag, BlockingMetadata metadata) {
        super(worker);
        this.flag = flag;
        this.metadata = metadata;
    }

    @Override
    public Step step() {
        if (!isReleased) {
            isHeld = metadata.isSet(flag);
            isReleased = !isHeld;
        }
        return isHeld ? Step.Idle.untilChange(POLL_INTERVAL) : worker.step();
    }

    @Override
    public Stats stats() {
        return isHeld
                ? new Stats(0, -1, "paused since the restore; run 'flare backup resume' to continue", Optional.empty())
                : worker.stats();
    }
}
