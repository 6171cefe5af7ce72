package flare.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * A data node: its entry in the node map, what it holds by record, and what probes from this process say.
 *
 * @param state active, draining, lost or removed
 * @param usable whether this process would place new copies there
 * @param reason why it is not usable; null when it is
 * @param stuck why a node that is drained can't get rid of all its copies as things are, and the way out; else null
 * @param lags in which transfers of this process it is so slow that others serve in its place; null where it keeps up
 * @param copies chunks recorded as being there
 * @param bytes of those copies
 * @param freeBytes of its disk, -1 when not heard yet
 * @param totalBytes of its disk, -1 when not heard yet
 * @param reserveBytes of the free ones, no new copy may take; -1 when not heard yet
 * @param trashBytes of deleted copies that are still there, -1 when not heard yet
 * @param volume its disk: nodes that name the same one share it; empty where that is not known
 */
public record NodeStatus(
        int id,
        String uuid,
        String url,
        String zone,
        double weight,
        String state,
        boolean usable,
        @Nullable String reason,
        @Nullable String stuck,
        @Nullable String lags,
        long copies,
        long bytes,
        long freeBytes,
        long totalBytes,
        long reserveBytes,
        long trashBytes,
        @Nullable String volume) {

    /** Returns false if the disk of either node is not known. */
    public boolean sharesDiskWith(NodeStatus other) {
        return volume != null && !volume.isEmpty() && volume.equals(other.volume);
    }

    /** It stays in the list, so that its number is never given to another. */
    public boolean wasRemoved() {
        return state.equals("removed");
    }
}
