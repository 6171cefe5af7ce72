package flare.data.pack;

import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An LRU cache of pack files that are open for reading. A file is never closed while a reader is using it. */
final class OpenPacks implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(OpenPacks.class);
    private static final int MAX_IDLE = 64;

    private final FailStopDisk disk;
    private final PackFolder folder;
    /** The open packs, least recently used first. */
    private final Map<Long, CachedFile> cache = new LinkedHashMap<>(16, 0.75f, true);

    OpenPacks(FailStopDisk disk, PackFolder folder) {
        this.disk = disk;
        this.folder = folder;
    }

    private static final class CachedFile {
        final Disk.DiskFile file;
        int readers;
        /** True if the pack was evicted from the cache. The last reader must then close the file. */
        boolean dropped;

        CachedFile(Disk.DiskFile file) {
            this.file = file;
        }
    }

    interface Reading<T> {
        T read(Disk.DiskFile file) throws IOException;
    }

    /** Reads from a pack. Throws {@link java.nio.file.NoSuchFileException} if the pack no longer exists. */
    <T> T read(long pack, Reading<T> reading) throws IOException {
        try {
            return readOnce(pack, reading);
        } catch (ClosedChannelException e) {
            // Interrupting another reader closes the shared channel. Reopen the file and retry.
            drop(pack);
            return readOnce(pack, reading);
        }
    }

    private <T> T readOnce(long pack, Reading<T> reading) throws IOException {
        CachedFile entry = acquire(pack);
        try {
            return reading.read(entry.file);
        } finally {
            release(entry);
        }
    }

    private synchronized CachedFile acquire(long pack) throws IOException {
        CachedFile entry = cache.get(pack);
        if (entry == null) {
            entry = new CachedFile(disk.openLarge(folder.path(pack)));
            cache.put(pack, entry);
            closeIdle();
        }
        entry.readers++;
        return entry;
    }

    private synchronized void release(CachedFile entry) {
        entry.readers--;
        if (entry.dropped && entry.readers == 0) {
            close(entry);
        }
    }

    private void closeIdle() {
        Iterator<CachedFile> all = cache.values().iterator();
        while (cache.size() > MAX_IDLE && all.hasNext()) {
            CachedFile next = all.next();
            if (next.readers == 0) {
                all.remove();
                close(next);
            }
        }
    }

    /** Evicts a pack that was deleted or whose channel was closed. Reads in progress can still finish. */
    synchronized void drop(long pack) {
        CachedFile evicted = cache.remove(pack);
        if (evicted != null) {
            evicted.dropped = true;
            if (evicted.readers == 0) {
                close(evicted);
            }
        }
    }

    @Override
    public synchronized void close() {
        while (!cache.isEmpty()) {
            drop(cache.keySet().iterator().next());
        }
    }

    private static void close(CachedFile file) {
        try {
            file.file.close();
        } catch (IOException e) {
            LOG.warn("Cannot close a pack: {}", e.getMessage());
        }
    }
}
