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

/** The packs that are open for reading. None is closed under a reader, and those used last stay open. */
final class OpenPacks implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(OpenPacks.class);
    private static final int MAX_IDLE = 64;

    private final FailStopDisk disk;
    private final PackFolder folder;
    /** The one used last comes last. */
    private final Map<Long, Held> held = new LinkedHashMap<>(16, 0.75f, true);

    OpenPacks(FailStopDisk disk, PackFolder folder) {
        this.disk = disk;
        this.folder = folder;
    }

    private static final class Held {
        final Disk.DiskFile file;
        int readers;
        /** Closed by its last reader. */
        boolean dropped;

        Held(Disk.DiskFile file) {
            this.file = file;
        }
    }

    interface Reading<T> {
        T read(Disk.DiskFile file) throws IOException;
    }

    /** Throws {@link java.nio.file.NoSuchFileException} if the pack is gone. */
    <T> T reading(long pack, Reading<T> reading) throws IOException {
        try {
            return once(pack, reading);
        } catch (ClosedChannelException e) {
            // An interrupt of one reader closes a channel for all.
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

    /** The pack's name is gone, or its channel: who reads it now may end. */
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
            LOG.warn("a pack is not closed: {}", e.getMessage());
        }
    }
}
