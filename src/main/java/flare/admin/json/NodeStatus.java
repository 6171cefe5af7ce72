package flare.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import flare.model.DiskClass;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A data node: its entry in the node map, its recorded usage, and this process's probe results. The byte counts of the
 * disk are -1 until the node has responded.
 *
 * @param state active, draining, lost or removed
 * @param usable whether this process would place new copies on the node
 * @param readable whether the node's copies can be relied on: it responds, its disk works, and it is not lost
 * @param reason the reason why the node is not usable, or null
 * @param stuck the reason why a drain cannot finish, with the remedy, or null
 * @param lags the kinds of transfers for which this process avoids the node because it is slow, or null
 * @param copies the number of copies recorded on the node
 * @param bytes the size of those copies
 * @param reserveBytes the free space that new copies must not use
 * @param trashBytes the size of deleted copies that are still on the disk
 * @param volume the id of the file system, which is equal for nodes that share one; empty if unknown
 * @param directory the node's path in {@code flare.disks}; null if it is not listed there or has not responded yet
 * @param failedAt the time at which this process saw the node fail, in ISO 8601, or null
 * @param diskClass ssd or hdd if the disk is declared as such, and null in the default class
 */
public record NodeStatus(
        int id,
        String uuid,
        String url,
        String zone,
        double weight,
        String state,
        boolean usable,
        boolean readable,
        @Nullable String reason,
        @Nullable String stuck,
        @Nullable String lags,
        long copies,
        long bytes,
        long freeBytes,
        long totalBytes,
        long reserveBytes,
        long trashBytes,
        @Nullable String volume,
        @Nullable String directory,
        @Nullable String failedAt,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String diskClass) {

    public static List<NodeStatus> inClass(List<NodeStatus> nodes, DiskClass wanted) {
        return nodes.stream()
                .filter(node ->
                        wanted == (node.diskClass == null ? DiskClass.DEFAULT : DiskClass.parse(node.diskClass)))
                .toList();
    }

    /** Returns true if both nodes are known to be on the same disk. */
    public boolean sharesDiskWith(NodeStatus other) {
        return volume != null && !volume.isEmpty() && volume.equals(other.volume);
    }

    /** Returns true if the node was removed. Such a node stays in the list so that its id is never reused. */
    public boolean wasRemoved() {
        return state.equals("removed");
    }

    /** Returns the host name or address of the node's machine. */
    public String machine() {
        return Objects.requireNonNullElse(URI.create(url).getHost(), url);
    }
}
