package flare.metadata;

import flare.model.layout.ChunkRecord;
import java.util.List;

/** The content of an opened object: either its bytes, or the extents that contain them. */
public sealed interface StoredContent {

    record Inline(byte[] bytes) implements StoredContent {}

    /**
     * Content that consists of extents. To save a query for small objects, {@code firstChunks} holds the leading
     * chunks of the first extent's blob. Further chunks are read with {@link Query.ListChunks}.
     */
    record Extents(List<? extends Extent> extents, List<ChunkRecord> firstChunks) implements StoredContent {}
}
