package flare.data.pack;

import java.util.HashMap;
import java.util.Map;

/** The index, open files and two writers of a data directory's packs. */
final class PackSet {

    final PackIndex index;
    final OpenPacks open;
    /** The writer for new records. */
    final PackWriter writer;
    /** The writer for compaction. A separate writer does not delay uploads, and keeps old and new data apart. */
    final PackWriter mover;
    /**
     * For each pack that compaction has read, an upper bound on the number of tombstones that are still needed. The
     * counts are kept between runs, so that an idle node does not reread the packs. Used only by the compaction thread.
     */
    final Map<Long, Long> neededTombstones = new HashMap<>();

    final BlockedPacks blocked = new BlockedPacks();

    PackSet(PackIndex index, OpenPacks open, PackWriter writer, PackWriter mover) {
        this.index = index;
        this.open = open;
        this.writer = writer;
        this.mover = mover;
    }
}
