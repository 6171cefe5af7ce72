package flare.metadata.state;

import flare.metadata.rows.StoreMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens states and stores with memory sizes that suit tests. */
public final class States {

    public static final StoreMemory MEMORY = new StoreMemory(16 << 20, 1 << 20);

    private States() {}

    public static RocksState open(Path directory) throws IOException {
        return RocksState.open(Files.createDirectories(directory), MEMORY);
    }
}
