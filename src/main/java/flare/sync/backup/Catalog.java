package flare.sync.backup;

import flare.metadata.backup.BackupException;
import flare.sync.backup.files.Bundle;
import flare.sync.backup.files.Item;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import flare.util.rocksdb.ScratchMap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the bundle of each item during one pass of a backup, and writes the indexes of the new bundles. An index is
 * written every few seconds, so that an interrupted run loses little. The entries for items are on disk.
 */
final class Catalog implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
    private static final Duration INDEX_INTERVAL = Duration.ofSeconds(20);
    private static final int MAX_INDEX_ITEMS = 32_768;

    /** The entry of an item that this pass has already counted or is sending. Other entries are bundle numbers. */
    private static final byte[] SEEN = {};

    private final Repository repository;
    private final long number;
    private final Meter meter;
    private final ScratchMap items;
    private final List<Bundle> earlier = new ArrayList<>();
    private final Map<Bundle, Long> used = new ConcurrentHashMap<>();
    private final Map<Bundle, List<Item>> unlisted = new LinkedHashMap<>();
    private Name nextIndex;
    private long lastIndexNanos = System.nanoTime();

    /** @param number the number of the backup */
    Catalog(Repository repository, long number, Path scratch, Meter meter) throws IOException {
        this.repository = repository;
        this.number = number;
        this.meter = meter;
        this.nextIndex = Name.random(number);
        this.items = new ScratchMap(scratch);
    }

    /**
     * Loads the items that need not be sent again: those of interrupted runs, and those of the previous backup. A bundle
     * that the previous backup has used less than half of is left out, so that it can be pruned later.
     */
    void load(Map<Bundle, Long> previous) throws IOException {
        Predicate<Bundle> isPresent = repository.listBundles();
        Set<Name> previousIndexes =
                previous.keySet().stream().map(Bundle::index).collect(Collectors.toSet());
        for (Name index : repository.indexes()) {
            if (index.number() != number && !previousIndexes.contains(index)) {
                continue;
            }
            for (Map.Entry<Bundle, List<Item>> listed :
                    readIndex(repository, index).entrySet()) {
                Bundle bundle = listed.getKey();
                boolean isUseful = index.number() == number || 2 * previous.getOrDefault(bundle, 0L) >= bundle.bytes();
                if (isUseful && isPresent.test(bundle)) {
                    byte[] entry = ByteBuffer.allocate(Integer.BYTES)
                            .putInt(earlier.size())
                            .array();
                    earlier.add(bundle);
                    for (Item item : listed.getValue()) {
                        items.put(item.id().bytes(), entry);
                    }
                }
            }
        }
    }

    /** Returns no bundles if the index is damaged or missing. Neither a backup nor a restore depends on it. */
    static Map<Bundle, List<Item>> readIndex(Repository repository, Name index) throws IOException {
        try {
            return repository.index(index);
        } catch (BackupException e) {
            LOG.warn("Ignoring an index at {}: {}", repository.address(), e.getMessage());
            return Map.of();
        }
    }

    /** Records that the backup uses the item. Returns true if the caller must send it, which happens at most once. */
    boolean use(Item item) throws IOException {
        byte[] id = item.id().bytes();
        byte[] entry = items.get(id);
        if (entry != null && entry.length == 0) {
            return false;
        }
        items.put(id, SEEN);
        if (entry != null) {
            used.merge(earlier.get(ByteBuffer.wrap(entry).getInt()), item.bundleBytes(), Long::sum);
            meter.done.addAndGet(item.length());
        }
        return entry == null;
    }

    /** Records a bundle that has become durable. Any thread may call it. */
    synchronized void add(Name name, Bundle.Kind kind, long bytes, List<Item> content) throws IOException {
        Bundle bundle = new Bundle(name, kind, bytes, nextIndex);
        used.put(bundle, bytes);
        unlisted.put(bundle, content);
        if (System.nanoTime() - lastIndexNanos > INDEX_INTERVAL.toNanos()
                || unlisted.values().stream().mapToInt(List::size).sum() > MAX_INDEX_ITEMS) {
            writeIndex();
        }
    }

    synchronized void writeIndex() throws IOException {
        if (!unlisted.isEmpty()) {
            meter.sent.addAndGet(repository.addIndex(nextIndex, unlisted));
            unlisted.clear();
            nextIndex = Name.random(number);
            lastIndexNanos = System.nanoTime();
        }
    }

    /** Returns the bundles of the backup, with their used bytes. Their order is roughly that in which they were written. */
    Map<Bundle, Long> bundles() {
        Map<Bundle, Long> sorted =
                new TreeMap<>(Comparator.comparing(Bundle::index).thenComparing(Bundle::name));
        sorted.putAll(used);
        return sorted;
    }

    @Override
    public void close() throws IOException {
        items.close();
    }
}
