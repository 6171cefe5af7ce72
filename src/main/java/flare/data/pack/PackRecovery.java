package flare.data.pack;

import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.pack.PackIndex.State;
import flare.data.pack.PackIndex.Tally;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the index say what the packs say. Packs of an earlier life get nothing more; what of them the index has not seen is
 * read, and what may be in the page cache alone is written once more before it counts.
 */
final class PackRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(PackRecovery.class);
    private static final int PIECE_BYTES = 64 * 1024;
    private static final int SECTOR_BYTES = 4096;
    /** Contents kept between the two looks at all new packs: those that a crash leaves. */
    private static final int KEPT_RECORDS = 200_000;

    private final FailStopDisk disk;
    private final PackFolder folder;
    private final PackIndex index;

    private final BooleanSupplier isOver;

    private PackRecovery(FailStopDisk disk, PackFolder folder, PackIndex index, BooleanSupplier isOver) {
        this.disk = disk;
        this.folder = folder;
        this.index = index;
        this.isOver = isOver;
    }

    /** @param isOver whether the store is closing: what was read until then is read again at the next start */
    static PackIndex open(FailStopDisk disk, PackFolder folder, IndexRows.Source rows, BooleanSupplier isOver)
            throws IOException {
        try {
            return once(disk, folder, rows, isOver);
        } catch (IOException e) {
            disk.refuseIfFailed();
            if (isOver.getAsBoolean()) {
                throw e;
            }
            LOG.warn("the index of the packs is made anew: {}", e.getMessage());
            rows.discard();
            return once(disk, folder, rows, isOver);
        }
    }

    private static PackIndex once(FailStopDisk disk, PackFolder folder, IndexRows.Source rows, BooleanSupplier isOver)
            throws IOException {
        IndexRows opened = rows.open();
        try {
            PackIndex index = new PackIndex(opened);
            new PackRecovery(disk, folder, index, isOver).run();
            return index;
        } catch (IOException | RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    private void run() throws IOException {
        List<Long> numbers = folder.numbers();
        Set<Long> gone = new HashSet<>(index.packs().keySet());
        numbers.forEach(gone::remove);
        refuseIfBehind(numbers, gone);
        for (long number : gone) {
            index.forget(number);
        }
        List<Long> unread = new ArrayList<>(numbers);
        unread.removeIf(number -> tally(number).state() != State.OPEN);
        Map<Long, PackContents> kept = new HashMap<>();
        int records = 0;
        for (long number : unread) {
            PackContents contents = read(number);
            renewTail(number, contents);
            index.applyEnds(contents.records());
            records += contents.records().size();
            if (records < KEPT_RECORDS) {
                kept.put(number, contents);
            }
        }
        List<Applied> all = new ArrayList<>();
        for (long number : unread) {
            PackContents known = kept.remove(number);
            PackContents contents = known == null ? read(number) : known;
            index.applyCopies(contents.records());
            all.add(new Applied(
                    number,
                    contents.end(),
                    contents.isClosed() ? State.CLOSED : State.UNFINISHED,
                    contents.isDamaged()));
        }
        for (Applied pack : all) {
            index.settle(pack.number, pack.end, pack.state);
            if (pack.isDamaged) {
                index.noteDamage(pack.number);
            }
        }
    }

    /** A pack that the index has all records of. */
    private record Applied(long number, int end, State state, boolean isDamaged) {}

    private Tally tally(long number) {
        return index.packs().getOrDefault(number, Tally.NEW);
    }

    /** The directory may be a copy that is older than its index, or a pack may have been taken away. */
    private void refuseIfBehind(List<Long> numbers, Set<Long> gone) throws IOException {
        for (long number : gone) {
            if (tally(number).liveCopies() > 0) {
                throw new IOException("pack " + folder.path(number) + " is missing");
            }
        }
        for (long number : numbers) {
            if (disk.size(folder.path(number)) < tally(number).mark()
                    && tally(number).liveCopies() > 0) {
                throw new IOException("pack " + folder.path(number) + " is shorter than it was");
            }
        }
    }

    private PackContents read(long number) throws IOException {
        if (isOver.getAsBoolean()) {
            throw new IOException("the store is closing");
        }
        try (Disk.DiskFile file = disk.open(folder.path(number))) {
            return PackContents.read(folder.format(number), file, tally(number).mark());
        }
    }

    /**
     * After a sync that failed, bytes may be in the page cache only, where a new sync finds nothing to write. So they are
     * written over themselves; what can't be read stays as it is.
     */
    private void renewTail(long number, PackContents contents) throws IOException {
        if (contents.isClosed()) {
            return;
        }
        try (Disk.DiskFile file = disk.reopen(folder.path(number))) {
            long size = file.size();
            long at = contents.tail();
            boolean renewed = at < size;
            while (at < size) {
                int length = (int) Math.min(PIECE_BYTES, size - at);
                if (!renew(file, at, length)) {
                    length = (int) Math.min(SECTOR_BYTES - at % SECTOR_BYTES, size - at);
                    renew(file, at, length);
                }
                at += length;
            }
            if (renewed) {
                file.sync();
                folder.sync();
            }
        }
    }

    private static boolean renew(Disk.DiskFile file, long at, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        if (!PackReader.fill(file, at, bytes)) {
            return false;
        }
        file.writeOver(bytes.flip(), at);
        return true;
    }
}
