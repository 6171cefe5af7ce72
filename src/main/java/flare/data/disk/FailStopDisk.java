package flare.data.disk;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk that is believed once: the first change it fails at, a sync above all, is its last. After a failed fsync the
 * kernel may have dropped the bytes and report success the next time, so nothing is ever tried again and every later
 * change is refused, while reads, which check what they read, go on (I8). A failed read is another matter, as a bad sector
 * is one copy's end and not the disk's; but too many of them are ({@link ReadFaults}).
 *
 * <p>Changes throw {@link DataNodeException}: FULL when there is no space, which is no failure; REFUSED otherwise.
 */
public final class FailStopDisk implements Disk {

    private static final Logger LOG = LoggerFactory.getLogger(FailStopDisk.class);
    /** With less than this left, a failed write is taken for a full disk whatever its message is. */
    private static final long NO_SPACE_BYTES = 64 * 1024;

    /** What can't be read in one such part of a file is one fault; packs hold many chunks, and may have several. */
    private static final long FAULT_BYTES = 1024 * 1024;

    private final Disk disk;
    private final Path directory;
    private final ReadFaults readFaults;
    private final SystemErrors errors;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    public FailStopDisk(Disk disk, Path directory, ReadFaults readFaults) {
        this(disk, directory, readFaults, SystemErrors.ofThisProcess());
    }

    public FailStopDisk(Disk disk, Path directory, ReadFaults readFaults, SystemErrors errors) {
        this.disk = disk;
        this.directory = directory;
        this.readFaults = readFaults;
        this.errors = errors;
    }

    /** Why nothing is accepted any more. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    public void refuseIfFailed() {
        String cause = failure.get();
        if (cause != null) {
            throw new DataNodeException(Kind.REFUSED, "the disk of " + directory + " has failed: " + cause);
        }
    }

    /** Gives the disk up, for a reason found elsewhere. */
    public void fail(String cause) {
        if (failure.compareAndSet(null, cause)) {
            LOG.error("disk of {} has failed, nothing more is written to it: {}", directory, cause);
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
        return new LatchedFile(created[0], file);
    }

    @Override
    public DiskFile createLarge(Path file) {
        DiskFile[] created = new DiskFile[1];
        change("create", file, () -> created[0] = disk.createLarge(file));
        return new LatchedFile(created[0], file);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return new LatchedFile(reading(file, () -> disk.open(file)), file);
    }

    /** As {@link #open} for a file with many chunks: a disk that has lost one of those is given up. */
    public DiskFile openLarge(Path file) throws IOException {
        try {
            return open(file);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            if (!isOfTheProcess(e)) {
                fail("open " + file + ": " + e.getMessage());
            }
            throw e;
        }
    }

    @Override
    public DiskFile reopen(Path file) {
        DiskFile[] opened = new DiskFile[1];
        change("open", file, () -> opened[0] = disk.reopen(file));
        return new LatchedFile(opened[0], file);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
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
                // Somebody took the file away: that is its end and not the disk's.
                throw new DataNodeException(Kind.REFUSED, "rename " + from + ": it is gone", e);
            }
        });
    }

    @Override
    public void delete(Path file) {
        change("delete", file, () -> {
            try {
                disk.delete(file);
            } catch (NoSuchFileException e) {
                LOG.info("{} was deleted by somebody else", file);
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

    /** Free bytes; none if the disk does not tell. */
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

    private void change(String what, Path path, Change change) {
        refuseIfFailed();
        try {
            change.run();
        } catch (IOException e) {
            throw judge(what + " " + path + ": " + e.getMessage(), e);
        }
    }

    private <T> T reading(Path path, Reading<T> reading) throws IOException {
        return reading(path, 0, reading);
    }

    private <T> T reading(Path path, long position, Reading<T> reading) throws IOException {
        try {
            return reading.run();
        } catch (IOException e) {
            if (isOfTheDisk(e) && readFaults.add(path.resolve(Long.toString(position / FAULT_BYTES)))) {
                fail(readFaults + ", the last one " + path + ": " + e.getMessage());
            }
            throw e;
        }
    }

    /** Whether it says something of the disk, and not of one name on it or of this process. */
    private boolean isOfTheDisk(IOException e) {
        return !(e instanceof NoSuchFileException
                || e instanceof AccessDeniedException
                || e instanceof IrregularFileException
                || isOfTheProcess(e));
    }

    /** The process, not the disk, is short of something, or the store is being closed. */
    private boolean isOfTheProcess(IOException e) {
        return e instanceof ClosedChannelException || errors.isOutOfFiles(e);
    }

    private DataNodeException judge(String message, IOException e) {
        if (isNoSpace(e)) {
            return new DataNodeException(Kind.FULL, message, e);
        }
        if (!isOfTheProcess(e)) {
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

    private final class LatchedFile implements DiskFile {

        private final DiskFile file;
        private final Path path;

        LatchedFile(DiskFile file, Path path) {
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
        public void writeOver(ByteBuffer bytes, long position) {
            change("write over", path, () -> file.writeOver(bytes, position));
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return reading(path, position, () -> file.read(into, position));
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void sync() {
            change("fsync", path, file::sync);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
