package flare.metadata.rows;

import flare.util.rocksdb.ExitGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/** Read-only access to the rows of a checkpoint. Scans bypass the block cache, because each row is read only once. */
public final class CheckpointRows implements RowReader, AutoCloseable {

    private final DBOptions options = new DBOptions().setParanoidChecks(true);
    private final ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
    private final Map<Family, ColumnFamilyHandle> handles = new EnumMap<>(Family.class);
    private final List<ColumnFamilyHandle> opened = new ArrayList<>();
    private final RocksDB db;

    private CheckpointRows(Path directory, Path logDirectory, Set<Family> families) throws RocksDBException {
        options.setDbLogDir(logDirectory.toString());
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        List<Family> existing = Store.families(Store.familiesIn(directory)).stream()
                .filter(families::contains)
                .toList();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions));
        for (Family family : existing) {
            descriptors.add(new ColumnFamilyDescriptor(family.idBytes(), familyOptions));
        }
        db = ExitGuard.call(() -> RocksDB.openReadOnly(options, directory.toString(), descriptors, opened));
        for (Family family : families) {
            // A family that does not exist yet is mapped to the default family, which is always empty.
            handles.put(family, opened.get(existing.indexOf(family) + 1));
        }
    }

    public static CheckpointRows open(Path directory) throws IOException {
        return open(directory, directory);
    }

    public static CheckpointRows open(Path directory, Path logDirectory) throws IOException {
        return open(directory, logDirectory, EnumSet.allOf(Family.class));
    }

    /** Opens the given families. RocksDB logs to {@code logDirectory}, so that the checkpoint is not modified. */
    public static CheckpointRows open(Path directory, Path logDirectory, Set<Family> families) throws IOException {
        try {
            return new CheckpointRows(directory, logDirectory, families);
        } catch (RocksDBException e) {
            throw Store.failure("Cannot open checkpoint " + directory, e);
        }
    }

    private ColumnFamilyHandle handle(Family family) {
        ColumnFamilyHandle handle = handles.get(family);
        if (handle == null) {
            throw new AssertionError(family);
        }
        return handle;
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        try {
            return db.get(handle(family), key);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(Store.failure("Cannot read a row in column family " + family.id(), e));
        }
    }

    @Override
    public RowScan scan(Family family, byte[] from, byte[] to) {
        Slice bound = new Slice(to);
        ReadOptions bounded = new ReadOptions().setIterateUpperBound(bound).setFillCache(false);
        return new RowScan(db.newIterator(handle(family), bounded), from, List.of(bounded, bound));
    }

    @Override
    public void close() {
        opened.forEach(ColumnFamilyHandle::close);
        ExitGuard.close(db);
        familyOptions.close();
        options.close();
    }
}
