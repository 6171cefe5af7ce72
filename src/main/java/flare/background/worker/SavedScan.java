package flare.background.worker;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;

/** Saves the position of a long scan in the metadata, so that the next leader continues it. A short scan writes nothing. */
public final class SavedScan {

    public static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final String SUBJECT = "subject";

    /** @param numbers the worker's other state at that position */
    public record Position(ChunkId after, Map<String, Long> numbers) {
        public long number(String name) {
            return numbers.getOrDefault(name, 0L);
        }
    }

    private final BlockingMetadata metadata;
    private final String name;
    private final LongSupplier nanoTime;
    private final long term;
    private long subject;
    private long savedNanos;
    private boolean isLoaded;
    private boolean isStored;

    public SavedScan(BlockingMetadata metadata, String worker, LongSupplier nanoTime, long term) {
        this.metadata = metadata;
        this.name = worker + "-scan";
        this.nanoTime = nanoTime;
        this.term = term;
    }

    /**
     * Begins a scan. For the first scan of a term, returns the position that an earlier leader has reached.
     *
     * @param inputs everything that the scan's results depend on. A position for other inputs is ignored.
     */
    public Optional<Position> begin(String inputs) {
        subject =
                UUID.nameUUIDFromBytes(inputs.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
        savedNanos = nanoTime.getAsLong();
        if (isLoaded) {
            return Optional.empty();
        }
        WorkerCursor cursor = metadata.read(new Query.GetWorker(name)).cursor();
        isLoaded = true;
        isStored = !cursor.position().isEmpty();
        return isStored && cursor.number(SUBJECT) == subject
                ? Optional.of(new Position(ChunkId.parse(cursor.position()), cursor.numbers()))
                : Optional.empty();
    }

    /** Records that all chunks up to {@code after} are done, if a save is due. */
    public void reached(Optional<ChunkId> after, Map<String, Long> numbers) {
        if (after.isPresent() && nanoTime.getAsLong() - savedNanos >= INTERVAL.toNanos()) {
            Map<String, Long> all = new HashMap<>(numbers);
            all.put(SUBJECT, subject);
            save(new WorkerCursor(after.get().toString(), all));
        }
    }

    public void end() {
        if (isStored) {
            save(WorkerCursor.NONE);
        }
    }

    /** Does not wait for the commit. If the command fails, the next leader only repeats some work. */
    private void save(WorkerCursor cursor) {
        savedNanos = nanoTime.getAsLong();
        isStored = !cursor.position().isEmpty();
        var _ = metadata.start(new Command.SaveCursor(name, cursor, term));
    }
}
