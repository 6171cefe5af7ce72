package flare.object.write;

import flare.chunk.RunningCrc;
import flare.data.DataNode.CopyReceipt;
import flare.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The result of writing one chunk.
 *
 * @param nodes nodes with a durable copy, at least as many as the quorum
 * @param failed nodes whose copy failed or was dropped
 */
record StoredCopies(long length, int crc32c, List<NodeId> nodes, List<NodeId> failed) {

    static Optional<String> findMismatch(RunningCrc sent, CopyReceipt receipt) {
        if (receipt.length() == sent.length() && receipt.crc32c() == sent.value()) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                "sent %d bytes with CRC32C %08x, but the node stored %d bytes with CRC32C %08x",
                sent.length(), sent.value(), receipt.length(), receipt.crc32c()));
    }
}
