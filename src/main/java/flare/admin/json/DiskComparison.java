package flare.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of the response to {@code POST /admin/fsck/disks}: the progress so far or, on the last line, the result. Only the
 * last line has {@code notAsked} and {@code first}.
 *
 * @param finished whether the comparison has completed
 * @param error the reason why the comparison stopped early, or null
 * @param chunks the chunks checked so far
 * @param ofChunks the total number of chunks in the metadata when the comparison started
 * @param copies the recorded copies of the checked chunks
 * @param onDisks the copies found on disks
 * @param inFlight the copies on disks whose upload has no known outcome yet
 * @param missing the recorded copies that are absent or incomplete on their node
 * @param repaired the missing copies that are being recreated, if repair was requested
 * @param lost the chunks that have no recorded copy left, plus the stripes that have too few shards left
 * @param doubtful the chunks that may be lost: no copy was found, but some nodes could not be queried
 * @param orphans the copies on disks that nothing refers to
 * @param unlocated the copies of live chunks that were found on a node not listed in the chunk's record
 * @param foreign the copies on disks whose session id is unknown to this cluster
 * @param notAsked the nodes that were not fully checked, each with the reason
 * @param first descriptions of the first findings, followed by the number of the others
 * @param damaged the object versions and parts that are affected by lost chunks. If there are very many, they are spread over
 *     several lines, and an object can be repeated.
 */
public record DiskComparison(
        boolean finished,
        @Nullable String error,
        long chunks,
        long ofChunks,
        long copies,
        long onDisks,
        long inFlight,
        long missing,
        long repaired,
        long lost,
        long doubtful,
        long orphans,
        long unlocated,
        long foreign,
        List<String> notAsked,
        List<String> first,
        List<Damaged> damaged) {

    public DiskComparison {
        notAsked = List.copyOf(notAsked);
        first = List.copyOf(first);
        damaged = List.copyOf(damaged);
    }

    /**
     * @param version the object's version id, or null for a part or for a version that only the history keeps
     * @param newest whether this is the current version of the key
     * @param upload the id of the open multipart upload, or null for a version
     * @param part the part number, or 0 for a version
     */
    public record Damaged(
            String bucket,
            String key,
            @Nullable String version,
            boolean newest,
            @Nullable String upload,
            int part) {}

    public boolean coversAll() {
        return notAsked.isEmpty();
    }

    /** Returns true if there are unrepaired or foreign copies, or lost chunks. Orphans do not count as damage. */
    public boolean findsDamage() {
        return missing > repaired || lost > 0 || foreign > 0;
    }
}
