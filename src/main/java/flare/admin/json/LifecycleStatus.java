package flare.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/lifecycle}.
 *
 * @param state expiring, waiting (for midnight), paused, or restored. The state "restored" means that the metadata was
 *     restored from a backup, so nothing is deleted until repair and the orphan sweep are resumed.
 * @param buckets the number of buckets with lifecycle rules
 * @param waiting some of the buckets whose rules have not been applied yet
 * @param waitingBuckets the number of all such buckets
 * @param midnight the next midnight, when the rules are applied again
 * @param last the last completed pass, or null
 */
public record LifecycleStatus(
        String state,
        long buckets,
        List<String> waiting,
        long waitingBuckets,
        String midnight,
        @Nullable Pass last) {

    /** The end time of a pass and the number of items that it expired. */
    public record Pass(String ended, long objects, long noncurrent, long deleteMarkers, long uploads) {}

    public LifecycleStatus {
        waiting = List.copyOf(waiting);
    }
}
