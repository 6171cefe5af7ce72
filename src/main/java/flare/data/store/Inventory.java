package flare.data.store;

import flare.data.disk.Disk;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the chunk files in pages, in id order. Directories are not sorted by id, so one scan of all directories
 * collects the next {@code window} ids in memory, and pages are served from that window. If there are more ids, the scan also
 * writes all of them to {@link SortedRuns}, which supply the later windows. Only a disk that cannot be written is scanned
 * once per window. Changes after a scan may be missed.
 *
 * <p>Several windows are cached, because an orphan sweep, {@code flare reclaim} and {@code flare fsck} may list at the
 * same time. With a single window, they would force a new scan for every page.
 */
final class Inventory {

    /** The maximum number of cached windows (ranges of chunk ids). Each listing uses one window of up to 4 MiB. */
    private static final int MAX_WINDOWS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Inventory.class);

    private final Disk disk;
    private final StoreLayout layout;
    private final int window;
    private final LongConsumer onQuarantinedCount;
    /** The cached ranges of chunk ids, most recently used first. The cache is cleared when a new listing starts. */
    private final List<Window> windows = new ArrayList<>();

    /** All ids of the last scan, if they exceeded one window. */
    private @Nullable SortedRuns runs;

    /**
     * @param window the maximum number of chunk ids that one scan collects in memory
     * @param onQuarantinedCount receives the number of quarantined files after each scan
     */
    Inventory(Disk disk, StoreLayout layout, int window, LongConsumer onQuarantinedCount) {
        this.disk = disk;
        this.layout = layout;
        this.window = window;
        this.onQuarantinedCount = onQuarantinedCount;
    }

    /** Counts the quarantined files without listing chunks. Returns early if {@code stop} returns true. */
    void countQuarantined(BooleanSupplier stop) throws IOException {
        long[] count = new long[1];
        for (Path directory : layout.fanOut()) {
            if (stop.getAsBoolean()) {
                return;
            }
            disk.list(directory, name -> count[0] += StoreLayout.isQuarantined(name) ? 1 : 0);
        }
        onQuarantinedCount.accept(count[0]);
    }

    /**
     * Returns up to {@code limit} ids after {@code after}, or from the beginning if {@code after} is empty. Only the
     * last page is shorter than the limit.
     *
     * @param packed returns the same page of the chunks in packs, which is merged with the page of files
     */
    synchronized List<ChunkId> page(Optional<ChunkId> after, int limit, Supplier<List<ChunkId>> packed)
            throws IOException {
        // List files before packs, so that a chunk that moves from a file to a pack meanwhile is not missed.
        List<ChunkId> files = filesAfter(after, limit);
        List<ChunkId> page = Stream.concat(files.stream(), packed.get().stream())
                .sorted()
                .distinct()
                .limit(limit)
                .toList();
        if (page.size() < limit) {
            // The listing is complete, so free the windows. Any concurrent listing will have to scan again. The end of
            // the files is too early for this, because each remaining page of packed chunks would then need a scan.
            clear();
        }
        return page;
    }

    /** Frees the results of earlier scans. */
    synchronized void clear() {
        windows.clear();
        closeRuns();
    }

    private void closeRuns() {
        SortedRuns open = runs;
        try (open) {
            runs = null;
        } catch (IOException e) {
            LOG.debug("Cannot close the scratch file in {}", layout.temporary(), e);
        }
    }

    private List<ChunkId> filesAfter(Optional<ChunkId> after, int limit) throws IOException {
        List<ChunkId> page = new ArrayList<>();
        Optional<ChunkId> last = after;
        if (last.isEmpty()) {
            clear();
        }
        while (page.size() < limit) {
            Window current = windowAfter(last);
            List<ChunkId> part = current.idsAfter(last, limit - page.size());
            page.addAll(part);
            if (part.isEmpty() && current.isLast) {
                break;
            }
            if (!part.isEmpty()) {
                last = Optional.of(part.getLast());
            }
        }
        return page;
    }

    private Window windowAfter(Optional<ChunkId> last) throws IOException {
        int known = 0;
        while (known < windows.size() && !windows.get(known).covers(last)) {
            known++;
        }
        if (known == MAX_WINDOWS) {
            windows.remove(known - 1);
        }
        Window current = known < windows.size() ? windows.remove(known) : load(last);
        windows.add(0, current);
        return current;
    }

    long count() throws IOException {
        LongAdder count = new LongAdder();
        for (Path directory : layout.fanOut()) {
            disk.list(directory, name -> StoreLayout.parse(name).ifPresent(id -> count.increment()));
        }
        return count.sum();
    }

    private Window load(Optional<ChunkId> after) throws IOException {
        try {
            if (runs == null || after.isEmpty()) {
                return scan(after);
            }
            List<ChunkId> ids = runs.readAfter(after.get());
            return new Window(after, ids, ids.size() < window);
        } catch (IOException | RuntimeException e) {
            // The runs of a failed scan are incomplete.
            closeRuns();
            throw e;
        }
    }

    private Window scan(Optional<ChunkId> after) throws IOException {
        RunWriter writer = new RunWriter();
        PriorityQueue<ChunkId> smallest = new PriorityQueue<>(Comparator.reverseOrder());
        long[] count = new long[1];
        for (Path directory : layout.fanOut()) {
            disk.list(directory, name -> {
                count[0] += StoreLayout.isQuarantined(name) ? 1 : 0;
                Optional<ChunkId> chunk = StoreLayout.parse(name);
                chunk.ifPresent(writer::add);
                chunk.filter(id -> after.isEmpty() || id.compareTo(after.get()) > 0)
                        .ifPresent(id -> keepSmallest(smallest, id));
            });
        }
        onQuarantinedCount.accept(count[0]);
        if (runs != null) {
            writer.flush();
        }
        boolean isLast = smallest.size() < window;
        return new Window(after, smallest.stream().sorted().toList(), isLast);
    }

    private void keepSmallest(PriorityQueue<ChunkId> smallest, ChunkId id) {
        if (smallest.size() < window) {
            smallest.add(id);
        } else if (id.compareTo(smallest.element()) < 0) {
            smallest.remove();
            smallest.add(id);
        }
    }

    /** Writes the ids of a scan to {@link #runs}, and gives up at the first error. */
    private final class RunWriter {
        private final List<ChunkId> run = new ArrayList<>();
        private boolean failed;

        void add(ChunkId id) {
            if (!failed) {
                run.add(id);
                if (run.size() == window) {
                    flush();
                }
            }
        }

        void flush() {
            try {
                if (runs == null) {
                    runs = new SortedRuns(layout.temporary(), window);
                }
                run.sort(Comparator.naturalOrder());
                runs.append(run);
            } catch (IOException e) {
                LOG.debug("Cannot sort the listing in {}", layout.temporary(), e);
                failed = true;
                closeRuns();
            }
            run.clear();
        }
    }

    /** A sorted batch of the ids that follow {@code after}. {@code isLast} is true if the scan found no more ids. */
    private record Window(Optional<ChunkId> after, List<ChunkId> ids, boolean isLast) {

        boolean covers(Optional<ChunkId> id) {
            if (after.isPresent() && (id.isEmpty() || id.get().compareTo(after.get()) < 0)) {
                return false;
            }
            return isLast || id.isEmpty() || id.get().compareTo(ids.getLast()) < 0;
        }

        List<ChunkId> idsAfter(Optional<ChunkId> id, int limit) {
            int from = id.map(this::indexAfter).orElse(0);
            return ids.subList(from, Math.min(ids.size(), from + limit));
        }

        private int indexAfter(ChunkId id) {
            int found = Collections.binarySearch(ids, id);
            return found >= 0 ? found + 1 : -found - 1;
        }
    }
}
