package flare.data;

import flare.data.DataNode.CopyContent;
import flare.model.ChunkId;
import java.util.concurrent.CompletionStage;

/** The part of a {@link DataNode} from which copies are read. */
public interface CopyProvider {

    /** Reads up to {@code blocks} whole blocks, starting at {@code firstBlock} and stopping at the end of the chunk. */
    CompletionStage<CopyContent> get(ChunkId chunk, int firstBlock, int blocks);
}
