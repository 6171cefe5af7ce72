package flare.metadata.state;

import flare.metadata.Extent;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The model's blobs, with their reference counts and the locations of their chunks. */
final class ModelBlobs {

    static final class Blob {
        long size;
        int wanted;
        int count;

        @Nullable
        BlobId successor;

        @Nullable
        BlobId origin;

        final List<ChunkRecord> chunks = new ArrayList<>();
        final Map<ChunkId, ChunkRecord> beforeFreed = new HashMap<>();
        final Map<ChunkId, Long> copiedAt = new HashMap<>();

        boolean isCoded() {
            return chunks.get(0).shard().isPresent();
        }
    }

    final TreeMap<BlobId, Blob> all = new TreeMap<>();

    void count(ModelBucket.Content content, int change) {
        for (Extent extent : content.extents()) {
            ModelKeys.slice(extent).ifPresent(slice -> {
                Blob blob = get(slice.blob());
                ModelEntry.require(blob.count > 0, Fault.INTERNAL, "a count rises from 0");
                blob.count += change;
            });
        }
    }

    Blob get(BlobId id) {
        Blob blob = all.get(id);
        if (blob == null) {
            throw new AssertionError("no blob " + id);
        }
        return blob;
    }

    @Nullable
    ChunkRecord chunk(ChunkId id) {
        Blob blob = all.get(id.blob());
        return blob == null || id.ordinal() >= blob.chunks.size() ? null : blob.chunks.get(id.ordinal());
    }

    /** Returns true if the chunk's blob has references. */
    boolean isLive(ChunkId id) {
        return chunk(id) != null && get(id.blob()).count > 0;
    }

    ChunkRecord live(ChunkId id) {
        ChunkRecord chunk = chunk(id);
        if (chunk == null || !isLive(id)) {
            throw new FlareException(Fault.CONFLICT, "chunk " + id + " is gone");
        }
        return chunk;
    }

    void setNodes(ChunkRecord chunk, List<NodeId> nodes) {
        get(chunk.id().blob()).chunks.set(chunk.id().ordinal(), chunk.withNodes(nodes));
    }
}
