package flare.data.pack;

import flare.data.disk.Disk;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/** Lists the chunks in the packs of a stopped data node without its index, and changes nothing. */
public final class PackListing {

    private PackListing() {}

    /** Also reports deleted copies that have not been compacted yet. */
    public static void forEach(Disk disk, Path directory, UUID cluster, UUID salt, Consumer<ChunkId> action)
            throws IOException {
        PackFolder folder = new PackFolder(disk, directory, cluster, salt, 0);
        for (long number : folder.numbers()) {
            try (Disk.DiskFile file = disk.open(folder.path(number))) {
                PackContents.salvage(folder.format(number), file, PackFile.HEADER_BYTES).records().stream()
                        .filter(located -> located.record().isCopy())
                        .forEach(located -> action.accept(located.chunk()));
            }
        }
    }
}
