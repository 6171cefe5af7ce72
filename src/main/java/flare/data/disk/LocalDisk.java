package flare.data.disk;

import flare.util.io.Inodes;
import flare.util.io.LockFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

public final class LocalDisk implements Disk {

    /** File systems that read cached pages without any I/O. Network and FUSE file systems may ask their server first. */
    private static final Set<String> LOCAL_FILE_SYSTEMS = Set.of("ext4", "xfs", "btrfs", "tmpfs", "overlay");

    private final DirectIo directIo = new DirectIo();
    /** Null until the first use. */
    private volatile @Nullable Boolean localFileSystem;

    @Override
    public void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw e;
            }
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return new LocalFile(
                file,
                FileChannel.open(
                        file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.READ));
    }

    @Override
    public DiskFile createLarge(Path file) throws IOException {
        DiskFile buffered = create(file);
        return directIo.open(file)
                .<DiskFile>map(direct -> new DirectIoFile(buffered, direct, directIo, System::nanoTime))
                .orElse(buffered);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        // Check the file type first, because opening a pipe would block.
        if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isRegularFile()) {
            throw new IrregularFileException(file);
        }
        return new LocalFile(file, FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public DiskFile reopen(Path file) throws IOException {
        return new LocalFile(
                file,
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public boolean hasFile(Path file) {
        // With NOFOLLOW_LINKS, the JDK creates two exceptions for each missing file.
        return Files.exists(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .size();
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(Path file) throws IOException {
        Files.delete(file);
    }

    @Override
    public void list(Path directory, Consumer<String> name) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                Path last = entry.getFileName();
                if (last != null) {
                    name.accept(last.toString());
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public Space space(Path directory) throws IOException {
        Space space =
                new Space(directory.toFile().getTotalSpace(), directory.toFile().getUsableSpace());
        if (space.total() > 0 && space.usable() > 0) {
            return space;
        }
        // A zero may mean an error. A FileStore reports the cause, but finding it requires parsing the mount table.
        FileStore store = Files.getFileStore(directory);
        return new Space(store.getTotalSpace(), store.getUsableSpace());
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        return LockFile.tryAcquire(file).orElseThrow(() -> new LockedException(file));
    }

    @Override
    public Closeable lockExisting(Path file) throws IOException {
        return LockFile.tryAcquireExisting(file).orElseThrow(() -> new LockedException(file));
    }

    @Override
    public Closeable lockForReading(Path file) throws IOException {
        return LockFile.tryAcquireShared(file).orElseThrow(() -> new LockedException(file));
    }

    @Override
    public Optional<Inodes> inodes(Path directory) {
        return Inodes.of(directory);
    }

    private boolean isOnLocalFileSystem(Path file) {
        Boolean local = localFileSystem;
        if (local == null) {
            try {
                local = LOCAL_FILE_SYSTEMS.contains(Files.getFileStore(file).type());
            } catch (IOException e) {
                // The file may have been deleted since it was opened, so try again with the next file.
                return false;
            }
            localFileSystem = local;
        }
        return local;
    }

    private final class LocalFile implements DiskFile {

        /** Shorter reads use the JDK's temporary buffers, which then stay small. */
        private static final int MIN_POOLED_READ_BYTES = 64 * 1024;

        private final Path path;
        private final FileChannel channel;

        LocalFile(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            return channel.write(bytes);
        }

        @Override
        public void overwrite(ByteBuffer bytes, long position) throws IOException {
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            if (into.isDirect() || into.remaining() < MIN_POOLED_READ_BYTES) {
                return channel.read(into, position);
            }
            ByteBuffer buffer = DirectBuffers.take();
            try {
                int count = channel.read(buffer.limit(Math.min(buffer.capacity(), into.remaining())), position);
                into.put(buffer.flip());
                return count;
            } finally {
                DirectBuffers.release(buffer);
            }
        }

        @Override
        public Optional<CachedPages> cachedPages(long position) {
            // Linux reports all pages as cached if the process may not write to the file.
            return isOnLocalFileSystem(path) && Files.isWritable(path)
                    ? CachedPages.ifCachedFrom(channel, position)
                    : Optional.empty();
        }

        @Override
        public void prefetch(long position, long length) {
            if (isOnLocalFileSystem(path)) {
                Prefetch.start(channel, position, length);
            }
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void sync() throws IOException {
            channel.force(true);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
