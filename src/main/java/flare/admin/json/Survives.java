package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * The number of further failures after which all stored objects are still readable. The numbers are lower bounds that
 * are computed from the stored data, the health of the nodes and the Raft voters. Disks and machines are alternatives
 * and cannot be added up.
 *
 * @param normalDisks the expected value of {@code disks} once all failures are repaired
 * @param normalMachines the expected value of {@code machines} once all failures are repaired
 * @param directories the number of directories, which exceeds {@code disks} if directories share a disk
 * @param dataDisks the number of disks if the metadata is ignored, or null if the data nodes store nothing
 * @param metadataDisks the number of disks if only the metadata is considered
 * @param mayBeUnreadable true if some objects are or may be unreadable, which the numbers account for
 * @param summary the result and its causes, for people
 */
public record Survives(
        int disks,
        int machines,
        int normalDisks,
        int normalMachines,
        int directories,
        @Nullable Integer dataDisks,
        int metadataDisks,
        boolean mayBeUnreadable,
        String summary) {

    /** Corrects the numbers for data that was found to be unreadable although the metadata records enough copies. */
    public Survives withUnreadableData() {
        return mayBeUnreadable
                ? this
                : new Survives(
                        0,
                        0,
                        normalDisks,
                        normalMachines,
                        0,
                        0,
                        metadataDisks,
                        true,
                        "no further failure: some objects are already unreadable ('flare fsck --disks' lists them)");
    }
}
