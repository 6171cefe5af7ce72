package flare.data;

import flare.data.DataNode.CopyContent;
import flare.model.ChunkId;
import java.util.concurrent.CompletionStage;

/** The part of a {@link DataNode} from which copies are read. */
public interface CopyProvider {

    /**
     * Reads up to {@code blocks} whole blocks, starting at {@code firstBlock} and stopping at the end of the chunk. The
     * caller owns the returned buffers, and may release them to {@link flare.util.memory.BufferPool}.
     */
    CompletionStage<CopyContent> get(ChunkId chunk, int firstBlock, int blocks);
}
