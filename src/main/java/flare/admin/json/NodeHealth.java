package flare.admin.json;

import flare.model.DiskClass;
import flare.model.NodeId;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of this process's probes of a data node. The byte counts are -1 until the node has responded.
 *
 * @param usable whether the node can accept new copies
 * @param readable whether the node responds and its disk has not failed
 * @param reason the reason why the node is not usable, or empty
 * @param lags the kinds of transfers in which the node is slower than the others, such as "reads", or empty
 * @param reserveBytes the free space that new copies must not use
 * @param trashBytes the size of deleted copies that are still on the disk
 * @param volume the id of the file system, which is equal for nodes that share one; empty if unknown
 * @param directory the node's path in {@code flare.disks}, or empty
 * @param failedAt the time at which this process saw the node fail
 */
public record NodeHealth(
        NodeId node,
        boolean usable,
        boolean readable,
        String reason,
        String lags,
        long freeBytes,
        long totalBytes,
        long reserveBytes,
        long trashBytes,
        String volume,
        String directory,
        Optional<Instant> failedAt,
        DiskClass diskClass) {}
