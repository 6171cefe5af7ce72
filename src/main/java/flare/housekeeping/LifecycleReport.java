package flare.housekeeping;

import flare.housekeeping.LifecycleMetrics.Kind;
import flare.metadata.WorkerCursor;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What buckets' lifecycle rules have done and will do; any process can tell.
 *
 * @param buckets that have rules
 * @param waiting names of some of those whose rules have not been acted on since the last midnight, or since they were changed
 * @param midnight the next one
 */
public record LifecycleReport(State state, long buckets, List<String> waiting, Instant midnight, Optional<Pass> last) {

    public enum State {
        /** Some rules are to be acted on. */
        EXPIRING,
        /** Nothing is due until midnight. */
        WAITING,
        PAUSED,
        /** Nothing is deleted since a restore, until an operator says so. */
        RESTORED
    }

    /** @param ended when there was no more to do */
    public record Pass(Instant ended, long objects, long noncurrent, long deleteMarkers, long uploads) {

        private static final String ENDED = "ended";

        static WorkerCursor cursor(Instant ended, Map<Kind, Long> expired) {
            Map<String, Long> numbers = new TreeMap<>(Map.of(ENDED, ended.toEpochMilli()));
            expired.forEach((kind, count) -> numbers.put(kind.label, count));
            return new WorkerCursor("", numbers);
        }

        static Optional<Pass> of(WorkerCursor cursor) {
            if (cursor.number(ENDED) == 0) {
                return Optional.empty();
            }
            Map<Kind, Long> expired = new EnumMap<>(Kind.class);
            for (Kind kind : Kind.values()) {
                expired.put(kind, cursor.number(kind.label));
            }
            return Optional.of(new Pass(
                    Instant.ofEpochMilli(cursor.number(ENDED)),
                    expired.getOrDefault(Kind.OBJECT, 0L),
                    expired.getOrDefault(Kind.NONCURRENT, 0L),
                    expired.getOrDefault(Kind.MARKER, 0L),
                    expired.getOrDefault(Kind.UPLOAD, 0L)));
        }
    }

    public LifecycleReport {
        waiting = List.copyOf(waiting);
    }
}
