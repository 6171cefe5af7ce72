package flare.data.store;

import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates chunk files without content, which is enough for an inventory. */
public final class EmptyChunks {

    private EmptyChunks() {}

    public static void create(Path store, ChunkId chunk) throws IOException {
        Files.createFile(new StoreLayout(store).file(chunk));
    }
}
