package flare.metadata.rows;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Limits the number of a store's table files, and of those that are open (decision 0113). Not thread-safe.
 *
 * <p>RocksDB moves a table that overlaps no other to the next level without rewriting it. With ascending keys, such as
 * blob ids, every flush would therefore leave a small table forever, which the MANIFEST and each snapshot must list.
 */
final class TableFiles {

    /** Each open table takes a file descriptor, and memory for the top level of its index and filter. */
    static final int MAX_OPEN = 512;

    static final int MIN_MERGED_TABLES = 8;

    private static final int UNLIMITED = -1;
    private static final long SMALL_BYTES = 16 << 20;

    /** Limits the time and the free space that one merge needs. */
    private static final long MAX_MERGED_BYTES = 64 << 20;

    private final Store store;
    private final RocksDB db;
    private boolean limited;

    TableFiles(Store store, RocksDB db, int openLimit) {
        this.store = store;
        this.db = db;
        this.limited = openLimit != UNLIMITED;
    }

    /**
     * Returns the value of {@code max_open_files} for a database. A small one gets no limit, because RocksDB then
     * verifies all tables at the start, and can still read them if their directory is deleted.
     */
    static int chooseOpenLimit(Path directory) {
        String[] tables = directory.toFile().list((_, name) -> name.endsWith(".sst"));
        return tables != null && needsLimit(tables.length) ? MAX_OPEN : UNLIMITED;
    }

    /** Tables that were opened without a limit stay open, so they must leave enough of it for the others. */
    private static boolean needsLimit(int tables) {
        return tables > MAX_OPEN / 2;
    }

    /** Throws if a table is missing or truncated. With a limit, RocksDB would notice that only at the first read. */
    void requireComplete() throws RocksDBException {
        for (LiveFileMetaData table : limited ? db.getLiveFilesMetaData() : List.<LiveFileMetaData>of()) {
            File file = new File(table.path(), table.fileName());
            if (file.length() != table.size()) {
                throw new RocksDBException(
                        file + " is missing or does not have the expected " + table.size() + " bytes",
                        new Status(Status.Code.Corruption, Status.SubCode.None, null));
            }
        }
    }

    /** Limits the open tables once there are many, and merges one run of small tables of at most {@code spareBytes}. */
    void maintain(long spareBytes) throws RocksDBException {
        List<LiveFileMetaData> tables = db.getLiveFilesMetaData();
        if (!limited && needsLimit(tables.size())) {
            db.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(MAX_OPEN).build());
            limited = true;
        }
        List<LiveFileMetaData> run = findRun(tables, Math.min(spareBytes, MAX_MERGED_BYTES));
        if (run.size() >= MIN_MERGED_TABLES) {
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
                if (run.size() >= MIN_MERGED_TABLES) {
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
