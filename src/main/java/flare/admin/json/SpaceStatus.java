package flare.admin.json;

import flare.admin.json.history.HistoryTotals;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code GET /admin/space}.
 *
 * @param raftLogBytes the total size of the Raft logs of the peers that responded
 * @param buckets one page of buckets, sorted by name; their byte counts are 0 while {@code totals.counted} is false
 * @param prefixes the declared prefixes of those buckets, with their first folders
 * @param next the {@code after} parameter for the next page, or null on the last page
 * @param waiting the reasons why some space has not been reclaimed yet
 */
public record SpaceStatus(
        SpaceTotals totals,
        long raftLogBytes,
        HistoryTotals history,
        List<NodeSpace> nodes,
        List<BucketSpace> buckets,
        List<PrefixSpace> prefixes,
        @Nullable String next,
        List<String> waiting) {

    public SpaceStatus {
        nodes = List.copyOf(nodes);
        buckets = List.copyOf(buckets);
        // An older server does not send this field.
        prefixes = List.copyOf(Objects.requireNonNullElse(prefixes, List.of()));
        waiting = List.copyOf(waiting);
    }

    /**
     * The space of one node. Trash, free and total bytes are -1 until the node has responded.
     *
     * @param copyBytes the size of the copies recorded on the node
     * @param freedCopies the copies waiting for deletion
     * @param freedBytes the size of those copies, as far as it is known
     * @param trashBytes the size of deleted copies that are still on the disk
     */
    public record NodeSpace(
            int id,
            long copyBytes,
            long freedCopies,
            long freedBytes,
            long trashBytes,
            long freeBytes,
            long totalBytes) {}

    /**
     * @param objects the number of current versions
     * @param olderVersions the number of noncurrent versions and delete markers
     * @param uploads the number of open multipart uploads
     * @param maxBytes the quota on the total size of all versions and open uploads, or null
     * @param maxObjects the quota on {@code objects} plus {@code olderVersions}, or null
     */
    public record BucketSpace(
            String name,
            String owner,
            long objects,
            long bytes,
            long olderVersions,
            long olderBytes,
            long uploads,
            long uploadBytes,
            @Nullable Long maxBytes,
            @Nullable Long maxObjects) {}
}
