package flare.model;

import java.util.List;

/**
 * The metadata of one chunk.
 *
 * @param length in bytes
 * @param crc32c of the whole chunk, computed by the API node from the client's bytes
 * @param nodes the nodes that hold a copy; empty if all copies are lost
 */
public record ChunkRecord(ChunkId id, long length, int crc32c, List<NodeId> nodes) {

    public ChunkRecord {
        if (length < 1) {
            throw new IllegalArgumentException("Chunk " + id + " has an invalid length: " + length);
        }
        nodes = List.copyOf(nodes);
    }
}
