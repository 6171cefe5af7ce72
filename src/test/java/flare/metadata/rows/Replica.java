package flare.metadata.rows;

import flare.metadata.FsckReport;
import flare.metadata.fsck.Fsck;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatchWithIndex;

/**
 * An on-disk state that tests can restart, crash and restore. Opening RocksDB costs more than a short sequence of
 * commands, so the store is reused and only its rows are deleted between sequences. This is done only while all rows
 * are in memory, because a crash could bring back rows that were flushed.
 */
public final class Replica implements AutoCloseable {

    /** Limits reuse, because the accumulated tombstones slow down scans. */
    private static final int SEQUENCES_A_DIRECTORY = 100;

    /** Large enough to avoid a flush, because flushed rows would reappear after a crash even if they were deleted. */
    private static final StoreMemory MEMORY = new StoreMemory(256 << 20, 1 << 20);

    private final Path root;
    private Path directory;
    private Store store;
    private RocksState state;
    private int generation;
    private int sequences;
    private boolean onDisk;

    public Replica(Path root) throws IOException {
        this.root = root;
        this.directory = Files.createDirectories(root).resolve("0");
        this.store = Store.open(directory, MEMORY);
        this.state = RocksState.open(store);
    }

    public RocksState state() {
        return state;
    }

    public EntryBatch newBatch() {
        return new EntryBatch(store);
    }

    /** Resets the replica to an empty state. */
    public void clear() throws IOException, RocksDBException {
        sequences++;
        if (onDisk || sequences > SEQUENCES_A_DIRECTORY) {
            sequences = 0;
            onDisk = false;
            state.close();
            DurableFiles.deleteTree(root);
            open(next());
            return;
        }
        try (WriteBatchWithIndex deletes = new WriteBatchWithIndex(true)) {
            for (Family family : Family.values()) {
                try (RowScan scan = store.scan(family, Keys.FIRST, Keys.LAST, null, false)) {
                    while (scan.next()) {
                        deletes.delete(store.handle(family), scan.key());
                    }
                }
            }
            store.write(deletes, Set.of());
            store.rowCache.clear();
        }
        state = RocksState.open(store);
    }

    public void restart() throws IOException {
        onDisk = true;
        state.close();
        open(directory);
    }

    /** Simulates a crash by keeping the files as they are and losing everything that is only in memory. */
    public void crash() throws IOException {
        onDisk = true;
        while (true) {
            Path copy = next();
            try {
                String before = manifest();
                copyTo(copy);
                // A compaction during the copy could leave a file missing, which a real crash cannot do.
                if (before.equals(manifest())) {
                    state.close();
                    open(copy);
                    return;
                }
            } catch (NoSuchFileException compactedAway) {
                DurableFiles.deleteTree(copy);
            }
        }
    }

    /** Continues from a verified checkpoint of the current state, as a restore does. */
    public void restore() throws IOException {
        onDisk = true;
        Path checkpoint = next();
        Position position = state.applied();
        state.checkpoint(checkpoint);
        List<String> files = DurableFiles.files(checkpoint).stream()
                .map(file -> checkpoint.relativize(file).toString())
                .toList();
        state.check(checkpoint, position, files);
        state.close();
        open(checkpoint);
    }

    /** Runs a consistency check and returns its report. */
    public FsckReport fsck(int blobsPerPass) {
        return Fsck.run(state, blobsPerPass);
    }

    /** Deletes a row to simulate damage. */
    public void lose(Family family, byte[] key) throws RocksDBException {
        try (WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
            batch.delete(store.handle(family), key);
            store.write(batch, Set.of());
            store.rowCache.clear();
        }
    }

    /** Writes an arbitrary row to simulate damage. */
    public void change(Family family, byte[] key, byte[] row) throws RocksDBException {
        try (WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
            batch.put(store.handle(family), key, row);
            store.write(batch, Set.of());
            store.rowCache.clear();
        }
    }

    public byte[] row(Family family, byte[] key) {
        try (SnapshotReader rows = new SnapshotReader(store)) {
            return Objects.requireNonNull(rows.get(family, key));
        }
    }

    public List<byte[]> keys(Family family) {
        List<byte[]> keys = new ArrayList<>();
        try (RowScan scan = store.scan(family, Keys.FIRST, Keys.LAST, null, false)) {
            while (scan.next()) {
                keys.add(scan.key());
            }
        }
        return keys;
    }

    /** Returns all rows of all families as text. */
    public Map<String, List<String>> rows() {
        Map<String, List<String>> all = new TreeMap<>();
        for (Family family : Family.values()) {
            List<String> rows = new ArrayList<>();
            try (RowScan scan = store.scan(family, Keys.FIRST, Keys.LAST, null, false)) {
                while (scan.next()) {
                    rows.add(Arrays.toString(scan.key()) + Arrays.toString(scan.value()));
                }
            }
            all.put(family.id(), rows);
        }
        return all;
    }

    private void open(Path at) throws IOException {
        directory = Files.createDirectories(at);
        store = Store.open(at, MEMORY);
        state = RocksState.open(store);
    }

    private Path next() {
        generation++;
        return root.resolve(String.valueOf(generation));
    }

    private String manifest() throws IOException {
        String name = Files.readString(directory.resolve("CURRENT")).strip();
        return name + Files.size(directory.resolve(name));
    }

    private void copyTo(Path copy) throws IOException {
        Files.createDirectories(copy);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.copy(file, copy.resolve(directory.relativize(file).toString()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        state.close();
        DurableFiles.deleteTree(root);
    }
}
