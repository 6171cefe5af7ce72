package flare.model.layout;

import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The metadata of one chunk.
 *
 * @param length in bytes
 * @param crc32c of the whole chunk, computed by the API node
 * @param nodes the nodes that hold a copy; empty if all copies are lost, or if the chunk is a missing shard
 * @param shard the chunk's role in its stripe, or empty if the chunk is replicated
 */
public record ChunkRecord(ChunkId id, long length, int crc32c, List<NodeId> nodes, Optional<Shard> shard) {

    public ChunkRecord {
        if (length < 1) {
            throw new IllegalArgumentException("Chunk " + id + " has an invalid length: " + length);
        }
        nodes = List.copyOf(nodes);
    }

    /** Creates the record of a replicated chunk. */
    public ChunkRecord(ChunkId id, long length, int crc32c, List<NodeId> nodes) {
        this(id, length, crc32c, nodes, Optional.empty());
    }

    public ChunkRecord withNodes(List<NodeId> holders) {
        return new ChunkRecord(id, length, crc32c, holders, shard);
    }

    /** Returns true if the chunk holds parity, which is not part of the blob's content. */
    public boolean isParity() {
        return shard.isPresent() && shard.get().parity() > 0;
    }
}
