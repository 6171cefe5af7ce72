package flare.background.repair.check;

import flare.metadata.Referent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partial or final results of a {@link DiskFsck}, and one line of the response to {@code POST /admin/fsck/disks}. Only
 * the last line has {@code notAsked} and {@code first}.
 *
 * @param finished true if the check has completed
 * @param error the reason why the check stopped early, or null
 * @param chunks chunks checked so far
 * @param ofChunks total number of chunks when the check started
 * @param copies recorded copies of the checked chunks
 * @param onDisks copies found on the disks
 * @param inFlight copies on the disks whose upload has not finished yet
 * @param missing recorded copies that are missing or corrupt, and shards that have no location
 * @param repaired missing copies that were removed from their records, so that healing replaces them
 * @param lost chunks whose recorded copies are all missing, corrupt or on LOST nodes that do not respond, and stripes
 *     with too few shards left
 * @param doubtful chunks without a copy that was found, and stripes with too few such shards, if
 *     at least one node could not be checked
 * @param orphans copies on the disks that nothing refers to
 * @param unlocated copies of live chunks on nodes that the chunk's record does not list
 * @param foreign copies from unknown sessions
 * @param notAsked the parts of the check that could not be completed, with the reasons
 * @param first descriptions of the first findings, followed by the number of the others
 * @param damaged objects and parts with data in lost chunks that the latest step has found. An object can be repeated.
 */
public record DiskReport(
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

    public DiskReport {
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
            int part) {

        public static Damaged of(Referent referent) {
            if (referent instanceof Referent.Version of) {
                return new Damaged(
                        of.bucket().value(), of.key().toString(), of.version().toString(), of.newest(), null, 0);
            }
            if (referent instanceof Referent.InHistory of) {
                return new Damaged(of.bucket().value(), of.key().toString(), null, false, null, 0);
            }
            Referent.Part of = (Referent.Part) referent;
            return new Damaged(
                    of.bucket().value(),
                    of.key().toString(),
                    null,
                    false,
                    of.upload().toString(),
                    of.number());
        }
    }

    public boolean coversAll() {
        return notAsked.isEmpty();
    }

    /** Returns true if there are unrepaired or foreign copies, or lost chunks. Orphans do not count as damage. */
    public boolean findsDamage() {
        return missing > repaired || lost > 0 || foreign > 0;
    }
}
