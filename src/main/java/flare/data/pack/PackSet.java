package flare.data.pack;

import java.util.HashMap;
import java.util.Map;

/** The index, open files and two writers of a data directory's packs. */
final class PackSet {

    final PackIndex index;
    final OpenPacks open;
    /** The writer for new records. */
    final PackWriter writer;
    /** The writer for compaction. It is separate so that uploads never wait for it, and old and new data do not mix. */
    final PackWriter mover;
    /**
     * Maps each pack that compaction has read to an upper bound on its tombstones that are still needed. The counts are
     * kept between runs, so that an idle node does not read the same packs repeatedly. Used only by the compaction
     * thread.
     */
    final Map<Long, Long> neededTombstones = new HashMap<>();

    PackSet(PackIndex index, OpenPacks open, PackWriter writer, PackWriter mover) {
        this.index = index;
        this.open = open;
        this.writer = writer;
        this.mover = mover;
    }
}
