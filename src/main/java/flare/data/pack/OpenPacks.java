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
    private final Map<Long, Held> held = new LinkedHashMap<>(16, 0.75f, true);

    OpenPacks(FailStopDisk disk, PackFolder folder) {
        this.disk = disk;
        this.folder = folder;
    }

    private static final class Held {
        final Disk.DiskFile file;
        int readers;
        /** True if the pack has left the cache, so that its last reader must close it. */
        boolean dropped;

        Held(Disk.DiskFile file) {
            this.file = file;
        }
    }

    interface Reading<T> {
        T read(Disk.DiskFile file) throws IOException;
    }

    /** Reads from a pack. Throws {@link java.nio.file.NoSuchFileException} if the pack no longer exists. */
    <T> T reading(long pack, Reading<T> reading) throws IOException {
        try {
            return once(pack, reading);
        } catch (ClosedChannelException e) {
            // Interrupting one reader closes the channel for all readers.
            drop(pack);
            return once(pack, reading);
        }
    }

    private <T> T once(long pack, Reading<T> reading) throws IOException {
        Held mine = take(pack);
        try {
            return reading.read(mine.file);
        } finally {
            giveBack(mine);
        }
    }

    private synchronized Held take(long pack) throws IOException {
        Held known = held.get(pack);
        if (known == null) {
            known = new Held(disk.openLarge(folder.path(pack)));
            held.put(pack, known);
            closeIdle();
        }
        known.readers++;
        return known;
    }

    private synchronized void giveBack(Held mine) {
        mine.readers--;
        if (mine.dropped && mine.readers == 0) {
            close(mine);
        }
    }

    private void closeIdle() {
        Iterator<Held> all = held.values().iterator();
        while (held.size() > MAX_IDLE && all.hasNext()) {
            Held next = all.next();
            if (next.readers == 0) {
                all.remove();
                close(next);
            }
        }
    }

    /** Evicts a pack that was deleted or whose channel was closed. Reads in progress can still finish. */
    synchronized void drop(long pack) {
        Held gone = held.remove(pack);
        if (gone != null) {
            gone.dropped = true;
            if (gone.readers == 0) {
                close(gone);
            }
        }
    }

    @Override
    public synchronized void close() {
        while (!held.isEmpty()) {
            drop(held.keySet().iterator().next());
        }
    }

    private static void close(Held file) {
        try {
            file.file.close();
        } catch (IOException e) {
            LOG.warn("Cannot close a pack: {}", e.getMessage());
        }
    }
}
