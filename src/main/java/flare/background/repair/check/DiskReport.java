package flare.background.repair.check;

import flare.metadata.Referent;
import java.util.List;

/**
 * The partial or final results of a {@link DiskFsck}.
 *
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
 * @param damaged objects and parts with data in lost chunks that the latest step has found
 */
public record DiskReport(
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
        List<Referent> damaged) {

    public DiskReport {
        notAsked = List.copyOf(notAsked);
        first = List.copyOf(first);
        damaged = List.copyOf(damaged);
    }
}
