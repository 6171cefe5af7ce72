package flare.data.disk;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.util.io.Inodes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk that becomes read-only after the first failed modification (invariant I8). Nothing is retried, because after a
 * failed fsync the kernel may drop the data and report success the next time. Reads remain allowed, because they verify
 * checksums. A single read error affects only one copy, but too many mark the disk as failed (see {@link ReadFaults}).
 *
 * <p>A failed modification throws {@link DataNodeException}. Its kind is FULL if the disk is out of space, which does
 * not count as a disk failure, and REFUSED otherwise.
 */
public final class FailStopDisk implements Disk {

    private static final Logger LOG = LoggerFactory.getLogger(FailStopDisk.class);
    /** If less space than this is free, every write error is treated as "disk full", whatever its message. */
    private static final long NO_SPACE_BYTES = 64 * 1024;

    /** The size of a file region. Read errors count once per region, so one large pack can add several errors. */
    private static final long FAULT_BYTES = 1024 * 1024;

    private final Disk disk;
    private final Path directory;
    private final ReadFaults readFaults;
    private final SystemErrors errors;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private final AtomicLong syncs = new AtomicLong();
    private final AtomicLong creations = new AtomicLong();
    private final AtomicLong noSpaceErrors = new AtomicLong();

    public FailStopDisk(Disk disk, Path directory, ReadFaults readFaults) {
        this(disk, directory, readFaults, SystemErrors.ofThisProcess());
    }

    public FailStopDisk(Disk disk, Path directory, ReadFaults readFaults, SystemErrors errors) {
        this.disk = disk;
        this.directory = directory;
        this.readFaults = readFaults;
        this.errors = errors;
    }

    public Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Returns the number of completed file syncs, which distinguishes a busy disk from one that hangs. */
    public long completedSyncs() {
        return syncs.get();
    }

    public long createdFiles() {
        return creations.get();
    }

    public long noSpaceErrors() {
        return noSpaceErrors.get();
    }

    public void checkNotFailed() {
        String cause = failure.get();
        if (cause != null) {
            throw new DataNodeException(Kind.REFUSED, "The disk of " + directory + " has failed: " + cause);
        }
    }

    public void fail(String cause) {
        if (failure.compareAndSet(null, cause)) {
            LOG.error("The disk of {} has failed, so Flare no longer writes to it: {}", directory, cause);
        }
    }

    @Override
    public void createDirectory(Path path) {
        change("create directory", path, () -> disk.createDirectory(path));
    }

    @Override
    public void syncDirectory(Path path) {
        change("fsync directory", path, () -> disk.syncDirectory(path));
    }

    @Override
    public DiskFile create(Path file) {
        DiskFile[] created = new DiskFile[1];
        change("create", file, () -> created[0] = disk.create(file));
        creations.incrementAndGet();
        return new FailStopFile(created[0], file);
    }

    @Override
    public DiskFile createLarge(Path file) {
        DiskFile[] created = new DiskFile[1];
        change("create", file, () -> created[0] = disk.createLarge(file));
        creations.incrementAndGet();
        return new FailStopFile(created[0], file);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return new FailStopFile(reading(file, () -> disk.open(file)), file);
    }

    /** Opens a file that holds many chunks. Unlike {@link #open}, marks the disk as failed on the first I/O error. */
    public DiskFile openLarge(Path file) throws IOException {
        try {
            return open(file);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            if (!isProcessError(e)) {
                fail("open " + file + ": " + e.getMessage());
            }
            throw e;
        }
    }

    @Override
    public DiskFile reopen(Path file) {
        DiskFile[] opened = new DiskFile[1];
        change("open", file, () -> opened[0] = disk.reopen(file));
        return new FailStopFile(opened[0], file);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public boolean hasFile(Path file) {
        return disk.hasFile(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return reading(file, () -> disk.size(file));
    }

    @Override
    public void rename(Path from, Path to) {
        change("rename", from, () -> {
            try {
                disk.rename(from, to);
            } catch (NoSuchFileException e) {
                if (disk.exists(from)) {
                    throw e;
                }
                // Another process removed the file, which does not mean that the disk has failed.
                throw new DataNodeException(Kind.REFUSED, "Cannot rename " + from + ": the file does not exist", e);
            }
        });
    }

    @Override
    public void delete(Path file) {
        change("delete", file, () -> {
            try {
                disk.delete(file);
            } catch (NoSuchFileException e) {
                LOG.info("{} was already deleted by another process", file);
            }
        });
    }

    @Override
    public void list(Path path, Consumer<String> name) throws IOException {
        reading(path, () -> {
            disk.list(path, name);
            return path;
        });
    }

    @Override
    public Space space(Path path) throws IOException {
        return disk.space(path);
    }

    /** Returns the free space in bytes, or 0 if it cannot be determined. */
    public long usableBytes() {
        try {
            return disk.space(directory).usable();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        return disk.lock(file);
    }

    @Override
    public Closeable lockExisting(Path file) throws IOException {
        return disk.lockExisting(file);
    }

    @Override
    public Closeable lockForReading(Path file) throws IOException {
        return disk.lockForReading(file);
    }

    @Override
    public Optional<Inodes> inodes(Path path) {
        return disk.inodes(path);
    }

    private void change(String operation, Path path, Change change) {
        checkNotFailed();
        try {
            change.run();
        } catch (IOException e) {
            throw classify(operation + " " + path + ": " + e.getMessage(), e);
        }
    }

    private <T> T reading(Path path, Reading<T> reading) throws IOException {
        return reading(path, 0, reading);
    }

    private <T> T reading(Path path, long position, Reading<T> reading) throws IOException {
        try {
            return reading.run();
        } catch (IOException e) {
            if (isDiskError(e) && readFaults.add(path.resolve(Long.toString(position / FAULT_BYTES)))) {
                fail(readFaults + ", most recently " + path + ": " + e.getMessage());
            }
            throw e;
        }
    }

    /** Returns true if the error indicates a disk problem, as opposed to a problem with one path or this process. */
    private boolean isDiskError(IOException e) {
        return !(e instanceof NoSuchFileException
                || e instanceof AccessDeniedException
                || e instanceof IrregularFileException
                || isProcessError(e));
    }

    /** Returns true if the process is out of file descriptors or the store is closing. */
    private boolean isProcessError(IOException e) {
        return e instanceof ClosedChannelException || errors.isOutOfFiles(e);
    }

    private DataNodeException classify(String message, IOException e) {
        if (isNoSpace(e)) {
            noSpaceErrors.incrementAndGet();
            return new DataNodeException(Kind.FULL, message, e);
        }
        if (!isProcessError(e)) {
            fail(message);
        }
        return new DataNodeException(Kind.REFUSED, message, e);
    }

    private boolean isNoSpace(IOException e) {
        if (errors.isOutOfSpace(e)) {
            return true;
        }
        try {
            return disk.space(directory).usable() < NO_SPACE_BYTES;
        } catch (IOException unknown) {
            e.addSuppressed(unknown);
            return false;
        }
    }

    private interface Change {
        void run() throws IOException;
    }

    private interface Reading<T> {
        T run() throws IOException;
    }

    private final class FailStopFile implements DiskFile {

        private final DiskFile file;
        private final Path path;

        FailStopFile(DiskFile file, Path path) {
            this.file = file;
            this.path = path;
        }

        @Override
        public int write(ByteBuffer bytes) {
            int before = bytes.remaining();
            change("write", path, () -> file.write(bytes));
            return before - bytes.remaining();
        }

        @Override
        public void overwrite(ByteBuffer bytes, long position) {
            change("overwrite", path, () -> file.overwrite(bytes, position));
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return reading(path, position, () -> file.read(into, position));
        }

        @Override
        public Optional<CachedPages> cachedPages(long position) {
            return file.cachedPages(position);
        }

        @Override
        public void prefetch(long position, long length) {
            file.prefetch(position, length);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void sync() {
            change("fsync", path, file::sync);
            syncs.incrementAndGet();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
