package flare.metadata.rows;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Limits the number of a store's table files by merging small ones (decision 0113).
 *
 * <p>RocksDB moves a table that overlaps no other to the next level without rewriting it. With ascending keys, such as
 * blob ids, every flush would therefore leave a small table forever, which the MANIFEST and each snapshot must list.
 */
final class TableFiles {

    static final int MIN_MERGED_TABLES = 8;

    private static final long SMALL_BYTES = 16 << 20;

    /** Limits the time and the free space that one merge needs. */
    private static final long MAX_MERGED_BYTES = 64 << 20;

    private final Store store;
    private final RocksDB db;

    TableFiles(Store store, RocksDB db) {
        this.store = store;
        this.db = db;
    }

    /** Merges one run of small tables of at most {@code spareBytes}. */
    void maintain(long spareBytes) throws RocksDBException {
        List<LiveFileMetaData> run = findRun(db.getLiveFilesMetaData(), Math.min(spareBytes, MAX_MERGED_BYTES));
        if (isWorthMerging(run)) {
            merge(run);
        }
    }

    /** Returns the first long run of adjacent small tables, or a shorter one. RocksDB lists each level in key order. */
    private static List<LiveFileMetaData> findRun(List<LiveFileMetaData> tables, long maxBytes) {
        List<LiveFileMetaData> run = new ArrayList<>();
        long bytes = 0;
        for (LiveFileMetaData table : tables) {
            boolean mergeable =
                    table.level() > 0 && !table.beingCompacted() && table.size() < Math.min(SMALL_BYTES, maxBytes);
            if (!mergeable || bytes + table.size() > maxBytes || !continues(run, table)) {
                if (isWorthMerging(run)) {
                    break;
                }
                run.clear();
                bytes = 0;
            }
            if (mergeable) {
                run.add(table);
                bytes += table.size();
            }
        }
        return run;
    }

    /** Returns true if the run has enough tables, or is so large that another table might exceed the merge limit. */
    private static boolean isWorthMerging(List<LiveFileMetaData> run) {
        return run.size() >= MIN_MERGED_TABLES
                || run.stream().mapToLong(LiveFileMetaData::size).sum() > MAX_MERGED_BYTES - SMALL_BYTES;
    }

    private static boolean continues(List<LiveFileMetaData> run, LiveFileMetaData table) {
        return run.isEmpty()
                || (run.getLast().level() == table.level()
                        && Arrays.equals(run.getLast().columnFamilyName(), table.columnFamilyName()));
    }

    private void merge(List<LiveFileMetaData> run) throws RocksDBException {
        String name = new String(run.getFirst().columnFamilyName(), StandardCharsets.UTF_8);
        Family family = Arrays.stream(Family.values())
                .filter(candidate -> candidate.id().equals(name))
                .findFirst()
                .orElseThrow();
        List<String> files = run.stream().map(LiveFileMetaData::fileName).toList();
        try (CompactionOptions options = new CompactionOptions().setCompression(CompressionType.LZ4_COMPRESSION)) {
            db.compactFiles(options, store.handle(family), files, run.getFirst().level(), 0, null);
        }
    }
}
