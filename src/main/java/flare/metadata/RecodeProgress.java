package flare.metadata;

import flare.model.BlobId;
import flare.model.layout.Coding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The progress of a recode, as a view of the worker's saved cursor. Any API process can therefore report it, and a new
 * coordinator continues from it. A run scans all slices twice: first to estimate the work, and then to do it.
 */
public record RecodeProgress(WorkerCursor cursor) {

    /** The number of skipped objects that are remembered by name. The names must fit into the cursor's position. */
    public static final int MAX_NAMES = 10;

    private static final int MAX_NAME_LENGTH = 400;

    private static final String RUN = "run";
    private static final String DATA = "data";
    private static final String PARITY = "parity";
    private static final String PHASE = "phase";
    private static final String VERSION = "version";
    private static final String SLICE = "slice";
    private static final String TOTAL = "total";
    private static final String DONE = "done";
    private static final String MILLIS = "millis";
    private static final String SKIPPED = "skipped";
    private static final String OBSTACLE = "obstacle";

    /** The phases of a run. They are stored by ordinal. */
    public enum Phase {
        COUNTING,
        REWRITING,
        DONE
    }

    /** The reasons for a run to wait. They are stored by ordinal, so add new constants at the end. */
    public enum Obstacle {
        NONE(""),
        SCHEME_CHANGED("the coding scheme has changed since the start; run 'flare recode start' to use the new scheme"),
        RESTORED(
                "deletion is paused after a metadata restore, so recoding would free no space; see 'flare repair status'"),
        REPAIR_PAUSED("repair is paused; run 'flare repair resume' to continue"),
        REPAIR("repair has work, which comes first"),
        NODES("too few data nodes or zones are usable to write all shards or copies; see 'flare node list'"),
        SPACE("too few data nodes have free space; add disks or delete data"),
        RETRY("a rewrite failed and will be retried; 'flare status' shows the error"),
        BACKUP(
                "the replaced data is freed after the next metadata backup; with FLARE_BACKUP=never, or if backups fail, run 'flare metadata export FILE'");

        private final String description;

        Obstacle(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }
    }

    /** Returns the progress of a new run. {@code run} is the worker's start number. */
    public static RecodeProgress begin(long run, Optional<Coding> scheme) {
        return new RecodeProgress(WorkerCursor.NONE)
                .with(RUN, run)
                .with(DATA, scheme.map(Coding::data).orElse(0))
                .with(PARITY, scheme.map(Coding::parity).orElse(0));
    }

    /**
     * Returns the progress of the latest run. If the worker has not begun that run, returns the initial progress for
     * the given scheme.
     */
    public static RecodeProgress of(Query.WorkerState state, Optional<Coding> currentScheme) {
        return state.cursor().number(RUN) == state.started()
                ? new RecodeProgress(state.cursor())
                : begin(state.started(), currentScheme);
    }

    public long run() {
        return cursor.number(RUN);
    }

    /** Returns the scheme that the run writes, or empty if it writes copies. */
    public Optional<Coding> scheme() {
        int data = (int) cursor.number(DATA);
        return data == 0 ? Optional.empty() : Optional.of(new Coding(data, (int) cursor.number(PARITY)));
    }

    public Phase phase() {
        return Phase.values()[(int) cursor.number(PHASE)];
    }

    /** Returns the reason for waiting. A reason that only a newer release knows is reported as none. */
    public Obstacle obstacle() {
        int stored = (int) cursor.number(OBSTACLE);
        return stored < Obstacle.values().length ? Obstacle.values()[stored] : Obstacle.NONE;
    }

    public Query.SlicePosition position() {
        return new Query.SlicePosition(cursor.number(VERSION), (int) cursor.number(SLICE));
    }

    /** Returns the size of the blobs to rewrite. It is an estimate until the run is done. */
    public long totalBytes() {
        return phase() == Phase.DONE ? doneBytes() : Math.max(cursor.number(TOTAL), doneBytes());
    }

    public long doneBytes() {
        return cursor.number(DONE);
    }

    /** Returns the average rate, without the time spent waiting for obstacles. */
    public long bytesPerSecond() {
        return (long) (1000.0 * doneBytes() / Math.max(1, cursor.number(MILLIS)));
    }

    public long skippedBlobs() {
        return cursor.number(SKIPPED);
    }

    /** Returns the ids of the first skipped blobs. When the run is done, returns the names of their objects instead. */
    public List<String> skippedNames() {
        return cursor.position().lines().toList();
    }

    /** Continues at the given position, or starts the next phase if there is none. */
    @SuppressWarnings("EnumOrdinal") // The position of a constant is its stored form.
    public RecodeProgress movedTo(Optional<Query.SlicePosition> next) {
        Query.SlicePosition position = next.orElse(Query.SlicePosition.START);
        return with(VERSION, position.version())
                .with(SLICE, position.slice())
                .with(PHASE, phase().ordinal() + (next.isEmpty() ? 1L : 0L));
    }

    @SuppressWarnings("EnumOrdinal") // The position of a constant is its stored form.
    public RecodeProgress withObstacle(Obstacle obstacle) {
        return with(OBSTACLE, obstacle.ordinal());
    }

    public RecodeProgress plusTotal(long bytes) {
        return plus(TOTAL, bytes);
    }

    public RecodeProgress plusDone(long bytes, Duration time) {
        return plus(DONE, bytes).plus(MILLIS, time.toMillis());
    }

    public RecodeProgress plusSkipped(BlobId blob) {
        List<String> names = new ArrayList<>(skippedNames());
        names.add(blob.toString());
        return plus(SKIPPED, 1).withSkippedNames(names);
    }

    public RecodeProgress withSkippedNames(List<String> names) {
        String lines = names.stream()
                .limit(MAX_NAMES)
                .map(name -> name.replaceAll("\\p{Cntrl}", "?"))
                .map(name -> name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)))
                .collect(Collectors.joining("\n"));
        return new RecodeProgress(new WorkerCursor(lines, cursor.numbers()));
    }

    private RecodeProgress plus(String name, long amount) {
        return with(name, cursor.number(name) + amount);
    }

    private RecodeProgress with(String name, long value) {
        Map<String, Long> numbers = new HashMap<>(cursor.numbers());
        numbers.put(name, value);
        return new RecodeProgress(new WorkerCursor(cursor.position(), numbers));
    }
}
