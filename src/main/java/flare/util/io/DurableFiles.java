package flare.util.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** File operations whose effects survive a power loss once the method returns. */
public final class DurableFiles {

    /** Linux's limit on the length of a chain of symbolic links. */
    private static final int MAX_LINKS = 40;

    private DurableFiles() {}

    /** Replaces a file atomically. If the file is a symbolic link, its target is replaced. */
    public static void replace(Path file, byte[] content) throws IOException {
        replaceTarget(file, content);
    }

    /** Like {@link #replace}, but makes the new file readable only by its owner. */
    public static void replacePrivate(Path file, byte[] content) throws IOException {
        replaceTarget(
                file, content, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /**
     * Creates a directory unless it exists. Fails if the parent is missing, because its disk may have been unmounted.
     * The caller must sync the parent if necessary.
     */
    public static Path ensureDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        try {
            return Files.createDirectory(directory, attributes);
        } catch (IOException e) {
            if (Files.isDirectory(directory)) {
                return directory;
            }
            throw e;
        }
    }

    /**
     * Creates a directory that only its owner can access, if the file system has permissions. An existing directory is
     * not changed, and missing parents get the default permissions. The caller must sync the parent if necessary.
     */
    public static Path createPrivateDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return directory;
        }
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        return ensurePrivateDirectory(directory);
    }

    /** Like {@link #createPrivateDirectory}, but fails if the parent is missing. */
    public static Path ensurePrivateDirectory(Path directory) throws IOException {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? ensureDirectory(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")))
                : ensureDirectory(directory);
    }

    /**
     * Throws if the file is a symbolic link whose target is missing. The target may be on a disk that is not mounted,
     * so the caller must not create a new file in its place.
     */
    public static void rejectDanglingLink(Path file) throws IOException {
        if (Files.isSymbolicLink(file) && Files.notExists(file)) {
            throw new IOException(file + " is a symbolic link to " + linkTarget(file) + ", which does not exist");
        }
    }

    /** Follows symbolic links. Unlike {@link Path#toRealPath}, this also works if the target does not exist. */
    private static Path linkTarget(Path file) throws IOException {
        Path target = file;
        for (int links = 0; Files.isSymbolicLink(target); links++) {
            if (links == MAX_LINKS) {
                throw new FileSystemLoopException(file.toString());
            }
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        return target;
    }

    private static void replaceTarget(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
        Path target = linkTarget(file);
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        try (FileChannel channel = FileChannel.open(
                temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            ByteBuffer buffer = ByteBuffer.wrap(content);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            channel.force(true);
        }
        rename(temporary, target);
    }

    /** Renames a file atomically within one directory, and syncs that directory. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(parent(to));
    }

    /** Syncs a file's content or a directory's entries to disk. */
    public static void sync(Path path) throws IOException {
        StandardOpenOption mode = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        }
    }

    /** Syncs {@code root} and everything below it. Does nothing if it does not exist. */
    public static void syncTree(Path root) throws IOException {
        for (Path path : tree(root)) {
            sync(path);
        }
    }

    public static void deleteTree(Path root) throws IOException {
        for (Path path : tree(root)) {
            Files.delete(path);
        }
    }

    /** Returns the entries of a directory, in no particular order. */
    public static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }

    /** Returns the entries of a directory whose names start with the prefix, in no particular order. */
    public static List<Path> children(Path directory, String prefix) throws IOException {
        return children(directory).stream()
                .filter(child -> String.valueOf(child.getFileName()).startsWith(prefix))
                .toList();
    }

    /** Returns the regular files below {@code root}, sorted by path. */
    public static List<Path> files(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : tree(root)) {
            // Files.isRegularFile alone would omit a file after an I/O error.
            if (Files.isRegularFile(path)
                    || (!Files.notExists(path)
                            && Files.readAttributes(path, BasicFileAttributes.class)
                                    .isRegularFile())) {
                files.add(path);
            }
        }
        return files.stream().sorted().toList();
    }

    private static Path parent(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        if (parent == null) {
            throw new IllegalArgumentException(path + " has no parent directory");
        }
        return parent;
    }

    /** Lists a tree with children before their parent directory. */
    private static List<Path> tree(Path root) throws IOException {
        if (Files.notExists(root)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
