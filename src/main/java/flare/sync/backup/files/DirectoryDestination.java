package flare.sync.backup.files;

import flare.metadata.backup.BackupException;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** A directory. It never creates the directory itself, whose file system may not be mounted. */
record DirectoryDestination(Path root) implements Destination {

    /** The JDK copies each write to a native buffer of the same size, and keeps that buffer. */
    private static final int WRITE_BYTES = 256 * 1024;

    @Override
    public void put(String name, ByteBuffer content) throws IOException {
        requireRoot();
        Path directory = root;
        List<String> parts = List.of(name.split("/", -1));
        for (String part : parts.subList(0, parts.size() - 1)) {
            Path child = directory.resolve(part);
            DurableFiles.ensureDirectory(child);
            // Another thread may have created the child, and not have synced it yet.
            DurableFiles.sync(directory);
            directory = child;
        }
        Path partial = root.resolve(name + ".tmp");
        try {
            try (FileChannel file = FileChannel.open(
                    partial,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.TRUNCATE_EXISTING)) {
                for (int at = content.position(); at < content.limit(); ) {
                    at += file.write(content.slice(at, Math.min(WRITE_BYTES, content.limit() - at)));
                }
                file.force(true);
            }
            DurableFiles.rename(partial, root.resolve(name));
        } catch (IOException e) {
            Files.deleteIfExists(partial);
            throw new IOException("Cannot write to " + root + ": " + IoReason.of(e), e);
        }
    }

    @Override
    public Optional<InputStream> open(String name) throws IOException {
        try {
            return Optional.of(new FilterInputStream(Files.newInputStream(root.resolve(name))) {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    try {
                        return in.read(into, offset, length);
                    } catch (IOException e) {
                        throw describeReadError(name, e);
                    }
                }
            });
        } catch (NoSuchFileException e) {
            requireRoot();
            return Optional.empty();
        }
    }

    /** Returns an error that marks one file as damaged. Throws if the whole directory is unreadable. */
    private IOException describeReadError(String name, IOException cause) throws IOException {
        DurableFiles.children(root);
        return new BackupException(name + " cannot be read: " + IoReason.of(cause));
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        requireRoot();
        Files.walkFileTree(
                root.resolve(directory), EnumSet.of(FileVisitOption.FOLLOW_LINKS), 2, new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        visitor.accept(root.relativize(file).toString(), attributes.size());
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                        return failure instanceof NoSuchFileException
                                ? FileVisitResult.CONTINUE
                                : super.visitFileFailed(file, failure);
                    }
                });
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = root.resolve(name);
        // A manifest must not come back after a power loss, because its data is deleted next.
        if (Files.deleteIfExists(file) && name.startsWith(Repository.BACKUPS)) {
            DurableFiles.sync(file.resolveSibling(""));
        }
    }

    private void requireRoot() throws IOException {
        if (!Files.readAttributes(root, BasicFileAttributes.class).isDirectory()) {
            throw new IOException(root + " is not a directory");
        }
    }
}
