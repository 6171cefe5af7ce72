package flare.metadata.rows;

import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Verifies the block checksums of RocksDB's table files. */
public final class TableCheck {

    private static final String TABLE = ".sst";

    private TableCheck() {}

    /** Throws {@link DamagedStateException} if a table file among {@code files} has a block with a wrong checksum. */
    public static void read(Path directory, Collection<String> files) throws IOException {
        try (BloomFilter filter = new BloomFilter();
                Options options = new Options()) {
            // verifyChecksum skips the partitions of a filter. With a filter policy, opening the table reads them.
            options.setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
            for (String file : files) {
                if (file.endsWith(TABLE)) {
                    readTable(directory.resolve(file), options);
                }
            }
        }
    }

    public static void readAll(Path directory) throws IOException {
        List<String> files = new ArrayList<>();
        for (Path file : DurableFiles.files(directory)) {
            files.add(directory.relativize(file).toString());
        }
        read(directory, files);
    }

    private static void readTable(Path table, Options options) throws IOException {
        try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw Store.failure("Cannot verify " + table, e);
        }
    }
}
