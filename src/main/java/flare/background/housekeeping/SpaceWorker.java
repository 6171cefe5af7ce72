package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import java.time.Duration;
import java.util.Optional;

/** Backfills the space usage counters for data that was stored before the counters existed, or before a prefix was declared. */
public final class SpaceWorker implements Worker {

    private final BlockingMetadata metadata;
    private final int batch;
    private final Duration interval;
    private final long term;
    private long done;
    private boolean more = true;

    public SpaceWorker(BlockingMetadata metadata, int batch, Duration interval, long term) {
        this.metadata = metadata;
        this.batch = batch;
        this.interval = interval;
        this.term = term;
    }

    @Override
    public String name() {
        return "space";
    }

    @Override
    public Step step() {
        boolean counted = metadata.read(new Query.GetSpace()).counted();
        more = !counted || metadata.read(new Query.HasUncountedPrefixes());
        if (more) {
            int rows = counted ? Command.SetPrefixes.PAGE_ROWS : batch;
            more = metadata.submit(new Command.CountSpace(rows, term));
            done += rows;
        }
        return more ? new Step.Busy(0) : Step.Idle.untilChange(interval);
    }

    @Override
    public Stats stats() {
        return new Stats(
                done, more ? -1 : 0, more ? "counting the space used by existing objects" : "", Optional.empty());
    }
}
