package flare.background.repair.heal;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies a change of the {@code copies} setting to all replicated chunks. Healing then adds or removes copies. The scan
 * restarts whenever the setting changes, or a process commits data that was written with the old setting. A new
 * coordinator resumes from the saved cursor. Updating a chunk twice is harmless.
 */
public final class PolicyWorker implements Worker {

    /** Names of values in the saved cursor. They identify the running scan and the last completed scan. */
    private static final String WALKING = "walking";

    private static final String WALKED = WorkerCursor.POLICY_COMPLETED;

    private final BlockingMetadata metadata;
    private final Duration interval;
    private final int batch;
    private final long term;
    private long done;
    private long left = -1;
    private String note = "";

    public PolicyWorker(BlockingMetadata metadata, Duration interval, int batch, long term) {
        this.metadata = metadata;
        this.interval = interval;
        this.batch = batch;
        this.term = term;
    }

    @Override
    public String name() {
        return WorkerCursor.POLICY;
    }

    @Override
    public Step step() {
        Query.WorkerState state = metadata.read(new Query.GetWorker(name()));
        WorkerCursor cursor = state.cursor();
        if (state.paused() || cursor.number(WALKED) == state.started()) {
            left = 0;
            note = state.paused() ? "paused" : "";
            return Step.Idle.untilChange(interval);
        }
        boolean begun = cursor.number(WALKING) == state.started();
        Optional<ChunkId> after = begun ? position(cursor) : Optional.empty();
        if (!begun || left < 0) {
            // The total is too high when resuming another coordinator's scan, but the exact remainder is unknown.
            left = metadata.read(new Query.GetCounts()).chunks();
        }
        List<ChunkRecord> page = metadata.read(new Query.ScanChunks(after, batch));
        List<ChunkId> chunks = page.stream().map(ChunkRecord::id).toList();
        List<ChunkId> replicated = page.stream()
                .filter(chunk -> chunk.shard().isEmpty())
                .map(ChunkRecord::id)
                .toList();
        if (!replicated.isEmpty()) {
            done += metadata.submit(new Command.AlignChunks(replicated, term));
        }
        left = Math.max(0, left - chunks.size());
        boolean last = chunks.size() < batch;
        note = last ? "" : "at " + chunks.getLast();
        save(last ? "" : chunks.getLast().toString(), last ? WALKED : WALKING, state.started());
        return new Step.Busy(0);
    }

    private void save(String position, String what, long started) {
        metadata.submit(new Command.SaveCursor(name(), new WorkerCursor(position, Map.of(what, started)), term));
    }

    private static Optional<ChunkId> position(WorkerCursor cursor) {
        return cursor.position().isEmpty() ? Optional.empty() : Optional.of(ChunkId.parse(cursor.position()));
    }

    @Override
    public Stats stats() {
        return new Stats(done, left, note, Optional.empty());
    }
}
