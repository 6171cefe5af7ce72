package flare.metadata;

import flare.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The progress that a worker saves across restarts and leader changes. Each worker defines the meaning of the values.
 *
 * @param position the position to continue after, or empty at the start
 * @param numbers named values, such as times and counts
 */
public record WorkerCursor(String position, Map<String, Long> numbers) {

    /** The name of the worker that is restarted when the node map changes. */
    public static final String REBALANCE = "rebalance";

    /**
     * The name of the worker that counts node recoveries. Its start number is raised when a shard is recorded beyond
     * the node or zone limit of its stripe. Both events request another rebalance scan after the current one.
     */
    public static final String RETURN_WATCH = "return-watch";

    /** The name of the worker that moves the data of transitioned versions. Each transition raises its start number. */
    public static final String TRANSITION = "transition";

    /** The name of the worker that is restarted when the wanted number of copies changes. */
    public static final String POLICY = "policy";

    /** The value in the cursor of {@link #POLICY} that holds the start number of its last completed scan. */
    public static final String POLICY_COMPLETED = "walked";

    /**
     * The name of the worker that verifies that no data is concentrated in one zone. While the worker has a cursor, any
     * change that may concentrate data makes the state machine delete the cursor and restart the worker.
     */
    public static final String ZONE_CHECK = "zone-check";

    private static final String ZONES_CONFIRMED = "confirmed";

    /** The name of the worker that deletes data from disks. A restore pauses it. */
    public static final String RECLAIM = "reclaim";

    /** The name of the worker that raises the redundancy to that of a new store. */
    public static final String PROTECT = "protect";

    /** The name of the worker that rewrites stored blobs in the current scheme. It is paused if it was canceled. */
    public static final String RECODE = "recode";

    /** The name of a marker whose start number is raised whenever recoding makes older metadata backups incomplete. */
    public static final String RECODE_BACKUP = "recode-backup";
    /** The name of the cursor whose position lists the ids of the nodes whose disks were replaced. */
    public static final String REPLACED_DISKS = "replaced-disks";

    /** The name of the cursor that lists the nodes in {@link #REPLACED_DISKS} that were DRAINING before. */
    public static final String REPLACED_DRAINING = "replaced-draining";

    /** The name of the cursor that lists the nodes in {@link #REPLACED_DISKS} that an operator has marked LOST. */
    public static final String REPLACED_LOST = "replaced-lost";

    /** The name of the worker that backs up the whole store. Its cursor has the results. */
    public static final String BACKUP = "backup";

    /** The name of the cursor that describes the last backup that an operator has started. */
    public static final String BACKUP_REQUEST = "backup-request";

    /** The name of the cursor that names the last backup that an operator has canceled. */
    public static final String BACKUP_CANCEL = "backup-cancel";

    /** The name of the cursor that describes the scheduled backups of the whole store. */
    public static final String BACKUP_SCHEDULE = "backup-schedule";

    /** Explains to operators why a restore or a recovery paused the reclaim worker. The text is appended to other messages. */
    public static final String RESTORED =
            "nothing is deleted from disks because the metadata was restored or recovered. Verify that "
                    + "your objects are intact, then run 'flare repair resume --orphans'. That command deletes the data of "
                    + "all objects that are missing from the metadata, including locked versions";

    public static final WorkerCursor NONE = new WorkerCursor("", Map.of());

    public WorkerCursor {
        numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
    }

    /** Derives a worker name from any text. The digits of the text's hash are replaced, because names consist of letters. */
    public static String nameOf(String prefix, String text) {
        StringBuilder name = new StringBuilder(prefix);
        UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .chars()
                .forEach(c -> name.append((char) (Character.isDigit(c) ? c - '0' + 'g' : c)));
        return name.toString();
    }

    /** Returns the cursor of {@link #ZONE_CHECK} after a successful scan for the given start number. */
    public static WorkerCursor zonesConfirmed(long started) {
        return new WorkerCursor("", Map.of(ZONES_CONFIRMED, started));
    }

    /** Returns true if this cursor of {@link #ZONE_CHECK} is valid for the worker's current start number. */
    public boolean confirmsZones(long started) {
        return equals(zonesConfirmed(started));
    }

    /** Creates a cursor whose position is a set of node ids. */
    public static WorkerCursor ofNodes(Set<NodeId> nodes) {
        return new WorkerCursor(
                nodes.stream().sorted().map(NodeId::toString).collect(Collectors.joining(" ")), Map.of());
    }

    /** Returns the node ids of a cursor that {@link #ofNodes} has created. */
    public Set<NodeId> nodes() {
        return Stream.of(position.split(" ", -1))
                .filter(id -> !id.isEmpty())
                .map(id -> new NodeId(Integer.parseInt(id)))
                .collect(Collectors.toSet());
    }

    /** Returns the named value, or 0 if it is not set. */
    public long number(String name) {
        return numbers.getOrDefault(name, 0L);
    }
}
