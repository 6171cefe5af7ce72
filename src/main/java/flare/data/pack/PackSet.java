package flare.data.pack;

import java.util.HashMap;
import java.util.Map;

/** The index, open files and two writers of a data directory's packs. */
final class PackSet {

    final PackIndex index;
    final OpenPacks open;
    /** The writer for new records. */
    final PackWriter writer;
    /** The writer for compaction. It is separate so that old and new data do not mix and uploads do not wait for it. */
    final PackWriter mover;
    /**
     * For packs that compaction has read: an upper bound of their tombstones that name another existing pack. Kept between runs, so
     * that an idle node does not read these packs again and again. Used by the compaction thread only.
     */
    final Map<Long, Long> neededTombstones = new HashMap<>();

    PackSet(PackIndex index, OpenPacks open, PackWriter writer, PackWriter mover) {
        this.index = index;
        this.open = open;
        this.writer = writer;
        this.mover = mover;
    }
}
