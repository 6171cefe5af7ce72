package flare.data.pack;

import java.util.HashMap;
import java.util.Map;

/** The packs of one directory while they are open: what says where copies are, and the two that write. */
final class PackSet {

    final PackIndex index;
    final OpenPacks open;
    /** For what comes. */
    final PackWriter writer;
    /** For what compaction moves: old data does not lie among new, and no write waits for it. */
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
