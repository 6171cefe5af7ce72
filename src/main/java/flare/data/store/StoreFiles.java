package flare.data.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Examines the files of a store that is not open. */
public final class StoreFiles {

    public static final String LOCK = "lock";

    /** The names of the entries that a store creates in its directory. See {@link StoreLayout}. Only older versions create "native". */
    public static final List<String> NAMES =
            List.of("identity", LOCK, "chunks", "temporary", "trash", "packs", "index", "native");

    private StoreFiles() {}

    /** Returns a subdirectory that every formatted store has, but that is missing here. */
    public static Optional<Path> findMissingDirectory(Path root) {
        StoreLayout layout = new StoreLayout(root);
        return Stream.concat(Stream.of(layout.chunks(), layout.temporary(), layout.trash()), layout.fanOut().stream())
                .filter(directory -> !Files.isDirectory(directory))
                .findFirst();
    }

    /** Returns true if the directory holds any chunk file or pack. */
    public static boolean hasChunks(Path root) throws IOException {
        StoreLayout layout = new StoreLayout(root);
        for (Path directory : Stream.concat(Stream.of(layout.packs()), layout.fanOut().stream())
                .filter(Files::isDirectory)
                .toList()) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.findAny().isPresent()) {
                    return true;
                }
            }
        }
        return false;
    }
}
