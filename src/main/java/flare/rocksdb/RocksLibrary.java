package flare.rocksdb;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library from a directory that this process cleans up. By default, RocksDB unpacks it into the
 * system's temporary directory at every start, and each killed process leaves about 20 MB behind.
 */
public final class RocksLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

    private RocksLibrary() {}

    /** Unpacks and loads the library once per JVM. The directory is emptied first, so it must not be shared. */
    public static synchronized void load(Path directory) throws IOException {
        Files.createDirectories(directory);
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory)) {
            for (Path leftover : leftovers) {
                // A library that is already loaded keeps working after its file is deleted.
                Files.deleteIfExists(leftover);
            }
        }
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (UnsatisfiedLinkError e) {
            LOG.warn(
                    "Cannot load the RocksDB library from {} ({}). Using a temporary directory instead.",
                    directory,
                    e.getMessage());
        }
    }
}
