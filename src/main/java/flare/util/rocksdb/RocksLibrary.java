package flare.util.rocksdb;

import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.ScratchSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library once per JVM, from a temporary file that is deleted at once. By default, RocksDB leaves about 20 MB
 * behind for each killed process. The file should not be on a store's disk, because the JVM crashes if it cannot read a page of a
 * mapped library.
 */
public final class RocksLibrary {

    /**
     * The size above which RocksDB rewrites a MANIFEST file that mostly lists deleted files. With the default, the file
     * grows to 1 GiB, and each checkpoint copies it.
     */
    public static final long MANIFEST_BYTES = 1 << 20;

    private static volatile boolean loaded;

    private RocksLibrary() {}

    /**
     * Loads the library from a new temporary directory.
     *
     * @param parents the directories to try in order. One may be read-only, or mounted with {@code noexec}.
     */
    @SuppressWarnings("restricted") // RocksDB is a native library.
    public static synchronized void preload(List<Path> parents) throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path parent : parents) {
            if (loaded) {
                return;
            }
            try {
                loadAndDelete(Files.createTempDirectory(parent, "flare-native-"));
            } catch (IOException e) {
                problems.add(IoReason.of(e));
            } catch (UnsatisfiedLinkError | RuntimeException e) {
                problems.add(parent + ": " + e.getMessage());
            }
        }
        if (!loaded) {
            try {
                // A package has the library on java.library.path, and needs no writable directory.
                System.loadLibrary(Environment.getJniLibraryName("rocksdb"));
                loaded = true;
            } catch (UnsatisfiedLinkError | RuntimeException e) {
                throw new IOException(String.join("; ", problems), e);
            }
        }
    }

    private static void loadAndDelete(Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            // The deletion may still fail, for example on NFS, which keeps a mapped file.
            loaded = true;
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    /** @param fallback an existing directory of the store, which is used only if no temporary directory works */
    public static void load(Path fallback) throws IOException {
        if (!loaded) {
            List<Path> parents = new ArrayList<>(ScratchSpace.parents());
            parents.add(fallback);
            preload(parents);
        }
    }
}
