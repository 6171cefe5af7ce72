package flare.data.store;

import flare.data.disk.Disk;
import flare.data.disk.LocalDisk;
import flare.data.pack.PackListing;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Read-only access to the directory of a data node that is not running. */
public record StoppedStore(Path root, StoreIdentity identity) {

    /** Returns empty if the directory holds no data node. */
    public static Optional<StoppedStore> find(Path root) throws IOException {
        Path file = StoreIdentity.file(root);
        return Files.isRegularFile(file)
                ? StoreIdentity.parse(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .map(identity -> new StoppedStore(root, identity))
                : Optional.empty();
    }

    /** Returns the file that keeps a server from opening the former node in this directory after its removal. */
    public static Path removalMarker(Path root) {
        return Path.of(root + ".removed");
    }

    /** Reports each chunk that has a copy here, including copies that repair can still recover from the trash. */
    public void forEachChunk(Consumer<ChunkId> action) throws IOException {
        Disk disk = new LocalDisk();
        StoreLayout layout = new StoreLayout(root);
        for (Path directory : layout.fanOut()) {
            disk.list(directory, name -> StoreLayout.parsePrefix(name).ifPresent(action));
        }
        disk.list(
                layout.trash(),
                name -> StoreLayout.parsePrefix(name.substring(name.indexOf('-') + 1))
                        .ifPresent(action));
        if (identity.salt().isPresent() && identity.cluster().isPresent() && disk.exists(layout.packs())) {
            PackListing.forEach(
                    disk,
                    layout.packs(),
                    identity.cluster().get(),
                    identity.salt().get(),
                    action);
        }
    }
}
