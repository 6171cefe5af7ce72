package flare.data.store;

import flare.data.pack.DeadRecords.DeadRecord;
import flare.model.ChunkId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The locations of all discarded copies in a range of chunk ids. The range starts out unbounded, and shrinks around one
 * chunk to limit the memory. Higher ids are preferred, because repair proceeds in id order.
 */
final class DiscardedWindow {

    /** A chunk file, or a record in a pack file. */
    record Place(Path file, Optional<DeadRecord> record) {}

    private final ChunkId around;
    private final int maxChunks;
    private final TreeMap<ChunkId, List<Place>> places = new TreeMap<>();
    private @Nullable ChunkId above;
    private @Nullable ChunkId below;

    DiscardedWindow(ChunkId around, int maxChunks) {
        this.around = around;
        this.maxChunks = maxChunks;
    }

    boolean covers(ChunkId chunk) {
        return (above == null || chunk.compareTo(above) > 0) && (below == null || chunk.compareTo(below) < 0);
    }

    void add(ChunkId chunk, Place place) {
        if (!covers(chunk)) {
            return;
        }
        places.computeIfAbsent(chunk, id -> new ArrayList<>(1)).add(place);
        if (places.size() > maxChunks) {
            if (places.firstKey().compareTo(around) < 0) {
                above = places.pollFirstEntry().getKey();
            } else {
                below = places.pollLastEntry().getKey();
            }
        }
    }

    List<Place> placesOf(ChunkId chunk) {
        return places.getOrDefault(chunk, List.of());
    }
}
