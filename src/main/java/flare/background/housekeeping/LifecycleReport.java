package flare.background.housekeeping;

import com.fasterxml.jackson.annotation.JsonValue;
import flare.background.housekeeping.LifecycleMetrics.Kind;
import flare.metadata.WorkerCursor;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The status of lifecycle processing, and the JSON of {@code /admin/lifecycle}. Any API process can produce it.
 *
 * @param buckets number of buckets that have rules
 * @param waiting a sample of the buckets that have not been processed since midnight or since their rules changed
 * @param waitingBuckets the number of all such buckets
 * @param midnight the next midnight
 * @param last the last completed pass, or null
 */
public record LifecycleReport(
        State state,
        long buckets,
        List<String> waiting,
        long waitingBuckets,
        String midnight,
        @Nullable Pass last) {

    public enum State {
        /** Some buckets have rules that still need to be applied. */
        EXPIRING,
        /** Nothing expires before the next midnight. */
        WAITING,
        PAUSED,
        /** Deletion is suspended after a metadata restore, until an operator resumes it. */
        RESTORED;

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The end time of a completed pass, and the number of items of each kind that it removed or transitioned. */
    public record Pass(
            String ended, long objects, long noncurrent, long deleteMarkers, long uploads, long transitions) {

        private static final String ENDED = "ended";

        static WorkerCursor cursor(Instant ended, Map<Kind, Long> expired) {
            Map<String, Long> numbers = new TreeMap<>(Map.of(ENDED, ended.toEpochMilli()));
            expired.forEach((kind, count) -> numbers.put(kind.label, count));
            return new WorkerCursor("", numbers);
        }

        static @Nullable Pass of(WorkerCursor cursor) {
            if (cursor.number(ENDED) == 0) {
                return null;
            }
            return new Pass(
                    Instant.ofEpochMilli(cursor.number(ENDED)).toString(),
                    cursor.number(Kind.OBJECT.label),
                    cursor.number(Kind.NONCURRENT.label),
                    cursor.number(Kind.MARKER.label),
                    cursor.number(Kind.UPLOAD.label),
                    cursor.number(Kind.TRANSITION.label));
        }
    }

    public LifecycleReport {
        waiting = List.copyOf(waiting);
    }
}
