package flare.admin.doctor;

import flare.model.NodeInfo;
import flare.telemetry.SyncTimes;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A data node's response to the doctor's health request.
 *
 * @param disk ok, filling, full, failed, or {@link #PACKS_NOT_READY}
 * @param quarantined the number of corrupt copies that the node has quarantined
 */
public record DataNodeReport(long clockMillis, String disk, long quarantined) {

    /** The disk's free space is less than twice its reserve. */
    public static final String FILLING = "filling";

    /** The pack index is being rebuilt or cannot be opened. */
    public static final String PACKS_NOT_READY = "has unreadable packs";

    /**
     * A data node in the node map.
     *
     * @param directory the path in {@code flare.disks}, or an empty string
     * @param unusable the reason why the node cannot accept new copies, or empty if it can
     * @param measure measures the fsync latency; empty for a local node, because {@link DiskCheck} measures local disks
     */
    public record Node(
            NodeInfo info,
            String directory,
            Optional<String> unusable,
            Supplier<CompletionStage<DataNodeReport>> health,
            Optional<Supplier<CompletionStage<SyncTimes>>> measure) {}
}
