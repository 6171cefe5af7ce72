package flare.data.disk;

import flare.util.io.Inodes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The file operations of the chunk store. No operation is retried, and no change is durable until it is synced.
 *
 * <p>Tests substitute a fake disk that loses unsynced data and directory entries in a simulated crash, which reveals
 * any missing fsync (invariant I8).
 */
public interface Disk {

    /** The alignment of direct I/O, both in the file and in memory. */
    int BLOCK_BYTES = 4096;

    /** Creates a directory unless it exists. It is durable after {@link #syncDirectory} on its parent. */
    void createDirectory(Path directory) throws IOException;

    /** Makes creations, renames and deletions in this directory durable. Does not cover subdirectories. */
    void syncDirectory(Path directory) throws IOException;

    /** Creates an empty file for writing and reading. Fails if the path exists. */
    DiskFile create(Path file) throws IOException;

    /** Creates a file that may use direct I/O for large aligned writes. The file still needs an fsync. */
    DiskFile createLarge(Path file) throws IOException;

    /**
     * Opens a file for reading. Never follows a link or blocks on a pipe. Throws
     * {@link java.nio.file.NoSuchFileException}, {@link java.nio.file.AccessDeniedException} or
     * {@link IrregularFileException}.
     */
    DiskFile open(Path file) throws IOException;

    /**
     * Opens an existing file for reading and overwriting, but not for appending. Recovery uses this to rewrite data
     * that a failed fsync may have left only in the page cache.
     */
    DiskFile reopen(Path file) throws IOException;

    /** Returns true if the path exists, even as a dangling link. */
    boolean exists(Path path);

    /** Like {@link #exists}, but may follow links. It is cheaper for missing files. */
    boolean hasFile(Path file);

    /** Returns the size in bytes, without following links. */
    long size(Path file) throws IOException;

    /** Renames atomically, replacing the target if it exists. */
    void rename(Path from, Path to) throws IOException;

    void delete(Path file) throws IOException;

    /** Passes each name in the directory to the consumer, in any order, without collecting the names in memory. */
    void list(Path directory, Consumer<String> name) throws IOException;

    Space space(Path directory) throws IOException;

    /** Returns empty if the number of inodes is unlimited or unknown. Takes several milliseconds. */
    Optional<Inodes> inodes(Path directory);

    /** Locks the file exclusively. Throws {@link LockedException} if it is already locked. */
    Closeable lock(Path file) throws IOException;

    /** Like {@link #lock}, but throws {@link java.nio.file.NoSuchFileException} instead of creating the file. */
    Closeable lockExisting(Path file) throws IOException;

    /** Like {@link #lock}, but works on a read-only file system, and excludes only writers. */
    Closeable lockForReading(Path file) throws IOException;

    record Space(long total, long usable) {}

    /** An open file. One thread at a time may modify it, while any number of threads read it. */
    interface DiskFile extends Closeable {

        /** Appends bytes from the buffer, possibly not all of them, and returns the number of bytes written. */
        int write(ByteBuffer bytes) throws IOException;

        default void writeFully(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                write(bytes);
            }
        }

        /** Overwrites existing bytes with the whole buffer. The change is durable after the next sync. */
        void overwrite(ByteBuffer bytes, long position) throws IOException;

        /** Reads at the given position and returns the number of bytes read, or -1 at the end of the file. */
        int read(ByteBuffer into, long position) throws IOException;

        /**
         * Returns the file's cached pages if everything from the position on can be read without waiting for the disk.
         * The caller must close the result.
         */
        default Optional<CachedPages> cachedPages(long position) {
            return Optional.empty();
        }

        /** Starts reading the range into the page cache, if the file system supports that. Ignores I/O errors. */
        default void prefetch(long position, long length) {}

        long size() throws IOException;

        void sync() throws IOException;
    }

    final class IrregularFileException extends IOException {
        IrregularFileException(Path file) {
            super(file + " is not a regular file");
        }
    }

    /** Thrown if this or another process already holds the lock. */
    final class LockedException extends IOException {
        LockedException(Path file) {
            super(file + " is locked by another store or process");
        }
    }
}
