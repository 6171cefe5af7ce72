package flare.util.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An exclusive file lock that is held until it is closed. The class tracks the locks of this process in memory to avoid
 * opening a locked file twice: closing any descriptor of a file releases all of the process's POSIX locks on it.
 */
public final class LockFile implements Closeable {

    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path key;
    private final FileChannel channel;

    private LockFile(Path key, FileChannel channel) {
        this.key = key;
        this.channel = channel;
    }

    /** Creates and locks the file. Returns empty if this or another process already holds the lock. */
    public static Optional<LockFile> tryAcquire(Path file) throws IOException {
        return tryAcquire(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    }

    /** Like {@link #tryAcquire(Path)}, but does not create the file. */
    public static Optional<LockFile> tryAcquireExisting(Path file) throws IOException {
        return tryAcquire(file, Set.of(StandardOpenOption.WRITE));
    }

    /** Locks an existing file without writing. The lock is shared, so it excludes only writers. */
    public static Optional<LockFile> tryAcquireShared(Path file) throws IOException {
        return tryAcquire(file, Set.of(StandardOpenOption.READ));
    }

    private static Optional<LockFile> tryAcquire(Path file, Set<StandardOpenOption> options) throws IOException {
        Path absolute = file.toAbsolutePath();
        Path parent = absolute.getParent();
        Path key = parent == null ? absolute : parent.toRealPath().resolve(parent.relativize(absolute));
        if (!HELD.add(key)) {
            return Optional.empty();
        }
        Optional<LockFile> acquired = Optional.empty();
        try {
            acquired = lock(key, FileChannel.open(file, options), !options.contains(StandardOpenOption.WRITE));
            return acquired;
        } finally {
            if (acquired.isEmpty()) {
                HELD.remove(key);
            }
        }
    }

    private static Optional<LockFile> lock(Path key, FileChannel channel, boolean shared) throws IOException {
        boolean locked = false;
        try {
            locked = channel.tryLock(0, Long.MAX_VALUE, shared) != null;
            return locked ? Optional.of(new LockFile(key, channel)) : Optional.empty();
        } finally {
            if (!locked) {
                channel.close();
            }
        }
    }

    /** Releases the lock. A second call does nothing, so it cannot release a lock that someone else has acquired. */
    @Override
    public synchronized void close() throws IOException {
        if (channel.isOpen()) {
            try {
                channel.close();
            } finally {
                HELD.remove(key);
            }
        }
    }
}
