package flare.data.pack;

import flare.data.pack.PackRecord.Located;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps each packed chunk to its location. The index is only a cache of the packs: a crash may roll it back, and
 * recovery then reads the unindexed records from the packs. A pack's mark is the offset up to which it is indexed.
 *
 * <pre>
 * key                            value
 * 'c' chunk id                   generation:8  pack:8  offset:4  length:4
 * 'e' location of a dead record  (empty)
 * 'p' pack                       mark:4  state:1  liveCopies:4  liveBytes:8  deadBytes:8  damaged:1
 * </pre>
 */
final class PackIndex implements AutoCloseable {

    private static final byte COPY = 'c';
    private static final byte DEAD = 'e';
    private static final byte PACK = 'p';
    private static final int CHUNK_KEY_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES;
    private static final int LOCATION_KEY_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final int ROWS_PER_BATCH = 4_096;

    private final IndexRows rows;
    private final Map<Long, PackStats> packs = new ConcurrentHashMap<>();

    PackIndex(IndexRows rows) throws IOException {
        this.rows = rows;
        rows.scan(new byte[] {PACK}, new byte[] {PACK + 1}, (key, value) -> {
            packs.put(ByteBuffer.wrap(key).getLong(1), PackStats.decode(value));
            return true;
        });
    }

    /** The live copy of a chunk. */
    record Copy(long generation, PackLocation location, int length) {

        static Copy of(Located located) {
            return new Copy(
                    located.record().generation(),
                    located.location(),
                    located.record().length());
        }

        private static Copy decode(byte[] value) {
            ByteBuffer bytes = ByteBuffer.wrap(value);
            return new Copy(bytes.getLong(), new PackLocation(bytes.getLong(), bytes.getInt()), bytes.getInt());
        }

        private byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES)
                    .putLong(generation)
                    .putLong(location.pack())
                    .putInt(location.offset())
                    .putInt(length)
                    .array();
        }

        /** Returns true if this copy takes precedence over another one when neither has a tombstone. */
        private boolean isGreaterThan(Copy other) {
            return generation == other.generation
                    ? location.compareTo(other.location) > 0
                    : generation > other.generation;
        }
    }

    /** The state of a pack: still being written, complete without a table of contents, or complete with one. */
    enum State {
        OPEN(0),
        UNFINISHED(1),
        CLOSED(2);

        private final byte code;

        State(int code) {
            this.code = (byte) code;
        }

        private static State of(byte code) {
            return code == CLOSED.code ? CLOSED : code == UNFINISHED.code ? UNFINISHED : OPEN;
        }
    }

    /**
     * Statistics of one pack.
     *
     * @param mark the offset up to which records are indexed; later bytes are ignored unless the pack is open
     * @param liveBytes the size of the live copies
     * @param deadBytes the size of the deleted and replaced copies
     * @param isDamaged true if a copy was unreadable; the pack must then be kept for an operator to inspect
     */
    record PackStats(int mark, State state, int liveCopies, long liveBytes, long deadBytes, boolean isDamaged) {

        static final PackStats NEW = new PackStats(PackFile.HEADER_BYTES, State.OPEN, 0, 0, 0, false);

        private static PackStats decode(byte[] value) {
            ByteBuffer bytes = ByteBuffer.wrap(value);
            return new PackStats(
                    bytes.getInt(),
                    State.of(bytes.get()),
                    bytes.getInt(),
                    bytes.getLong(),
                    bytes.getLong(),
                    bytes.get() != 0);
        }

        private byte[] encode() {
            return ByteBuffer.allocate(2 * Integer.BYTES + 2 + 2 * Long.BYTES)
                    .putInt(mark)
                    .put(state.code)
                    .putInt(liveCopies)
                    .putLong(liveBytes)
                    .putLong(deadBytes)
                    .put((byte) (isDamaged ? 1 : 0))
                    .array();
        }

        private PackStats plus(Copy copy) {
            return new PackStats(
                    mark, state, liveCopies + 1, liveBytes + PackFile.copyBytes(copy.length), deadBytes, isDamaged);
        }

        private PackStats minus(Copy copy) {
            int bytes = PackFile.copyBytes(copy.length);
            return new PackStats(mark, state, liveCopies - 1, liveBytes - bytes, deadBytes + bytes, isDamaged);
        }

        private PackStats at(int newMark, State newState) {
            return new PackStats(newMark, newState, liveCopies, liveBytes, deadBytes, isDamaged);
        }

        private PackStats damaged() {
            return new PackStats(mark, state, liveCopies, liveBytes, deadBytes, true);
        }
    }

    Optional<Copy> find(ChunkId chunk) throws IOException {
        byte[] value = rows.get(key(chunk));
        return value == null ? Optional.empty() : Optional.of(Copy.decode(value));
    }

    boolean isDead(PackLocation location) throws IOException {
        return rows.get(key(location)) != null;
    }

    Map<Long, PackStats> packs() {
        return packs;
    }

    /** Indexes records that have just become durable, up to offset {@code mark} of their pack. */
    synchronized void apply(long pack, List<Located> records, int mark) throws IOException {
        Batch batch = new Batch();
        for (Located located : records) {
            batch.applyTombstone(located);
        }
        for (Located located : records) {
            batch.applyCopy(located);
        }
        batch.changedStats.put(pack, batch.stats(pack).at(mark, State.OPEN));
        batch.write();
    }

    /** Applies the tombstones of the records. This is the first pass of recovery; both passes are idempotent. */
    synchronized void applyTombstones(Collection<Located> records) throws IOException {
        Batch batch = new Batch();
        for (Located located : records) {
            batch.applyTombstone(located);
            batch.writeIfLarge();
        }
        batch.write();
    }

    /** Indexes the copies in the records. This is the second pass of recovery, after all tombstones are applied. */
    synchronized void applyCopies(Collection<Located> records) throws IOException {
        Batch batch = new Batch();
        for (Located located : records) {
            batch.applyCopy(located);
            batch.writeIfLarge();
        }
        batch.write();
    }

    /** Records that nothing more will be written to the pack. */
    synchronized void markComplete(long pack, int mark, State state) throws IOException {
        Batch batch = new Batch();
        batch.changedStats.put(pack, batch.stats(pack).at(mark, state));
        batch.write();
    }

    /** Records that a copy in the pack is unreadable, so that compaction quarantines the pack. */
    synchronized void markDamaged(long pack) throws IOException {
        Batch batch = new Batch();
        batch.changedStats.put(pack, batch.stats(pack).damaged());
        batch.write();
        rows.flush();
    }

    /** Removes all index rows of a deleted pack. No lock is needed, because the pack is no longer in use. */
    void removePack(long pack) throws IOException {
        List<byte[]> dead = new ArrayList<>();
        rows.scan(key(new PackLocation(pack, 0)), key(new PackLocation(pack + 1, 0)), (key, value) -> dead.add(key));
        SortedMap<byte[], byte @Nullable []> gone = new TreeMap<>(IndexRows.ORDER);
        for (byte[] key : dead) {
            gone.put(key, null);
            if (gone.size() == ROWS_PER_BATCH) {
                rows.write(gone);
                gone.clear();
            }
        }
        gone.put(key(pack), null);
        rows.write(gone);
        packs.remove(pack);
    }

    List<ChunkId> page(Optional<ChunkId> after, int limit) throws IOException {
        List<ChunkId> page = new ArrayList<>();
        byte[] from = after.map(PackIndex::key).orElse(new byte[] {COPY});
        if (limit > 0) {
            rows.scan(from, new byte[] {COPY + 1}, (key, value) -> {
                ChunkId chunk = chunk(key);
                if (after.filter(chunk::equals).isEmpty()) {
                    page.add(chunk);
                }
                return page.size() < limit;
            });
        }
        return page;
    }

    /** Returns the chunks whose live copy is in the given pack. Scans the whole index. */
    List<ChunkId> chunksIn(long pack) throws IOException {
        List<ChunkId> chunks = new ArrayList<>();
        rows.scan(new byte[] {COPY}, new byte[] {COPY + 1}, (key, value) -> {
            if (Copy.decode(value).location.pack() == pack) {
                chunks.add(chunk(key));
            }
            return true;
        });
        return chunks;
    }

    long count() {
        return packs.values().stream().mapToLong(PackStats::liveCopies).sum();
    }

    void flush() throws IOException {
        rows.flush();
    }

    @Override
    public void close() {
        rows.close();
    }

    private static byte[] key(ChunkId chunk) {
        return ByteBuffer.allocate(CHUNK_KEY_BYTES)
                .put(COPY)
                .putLong(chunk.blob().session())
                .putLong(chunk.blob().counter())
                .putInt(chunk.ordinal())
                .array();
    }

    private static ChunkId chunk(byte[] key) {
        ByteBuffer bytes = ByteBuffer.wrap(key, 1, key.length - 1);
        return new ChunkId(new BlobId(bytes.getLong(), bytes.getLong()), bytes.getInt());
    }

    private static byte[] key(PackLocation location) {
        return ByteBuffer.allocate(LOCATION_KEY_BYTES)
                .put(DEAD)
                .putLong(location.pack())
                .putInt(location.offset())
                .array();
    }

    private static byte[] key(long pack) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(PACK).putLong(pack).array();
    }

    /** A batch of changes that is written atomically. Reads through the batch see its pending changes. */
    private final class Batch {

        private final SortedMap<byte[], byte @Nullable []> changes = new TreeMap<>(IndexRows.ORDER);
        private final Map<Long, PackStats> changedStats = new HashMap<>();

        void applyTombstone(Located located) throws IOException {
            if (located.record().deletes().isEmpty()) {
                return;
            }
            PackLocation dead = located.record().deletes().get();
            changes.put(key(dead), new byte[0]);
            byte[] key = key(located.chunk());
            byte[] live = get(key);
            if (live != null && Copy.decode(live).location.equals(dead)) {
                changes.put(key, null);
                markDead(Copy.decode(live));
            }
        }

        void applyCopy(Located located) throws IOException {
            if (!located.record().isCopy() || get(key(located.location())) != null) {
                return;
            }
            Copy copy = Copy.of(located);
            byte[] key = key(located.chunk());
            byte[] value = get(key);
            Copy live = value == null ? null : Copy.decode(value);
            if (live != null && live.location.equals(copy.location)) {
                return;
            }
            if (live != null && live.isGreaterThan(copy)) {
                changes.put(key(copy.location), new byte[0]);
                return;
            }
            if (live != null) {
                changes.put(key(live.location), new byte[0]);
                markDead(live);
            }
            changes.put(key, copy.encode());
            changedStats.put(copy.location.pack(), stats(copy.location.pack()).plus(copy));
        }

        private byte @Nullable [] get(byte[] key) throws IOException {
            return changes.containsKey(key) ? changes.get(key) : rows.get(key);
        }

        PackStats stats(long pack) {
            return changedStats.getOrDefault(pack, packs.getOrDefault(pack, PackStats.NEW));
        }

        private void markDead(Copy copy) {
            changedStats.put(copy.location.pack(), stats(copy.location.pack()).minus(copy));
        }

        void writeIfLarge() throws IOException {
            if (changes.size() >= ROWS_PER_BATCH) {
                write();
            }
        }

        void write() throws IOException {
            changedStats.forEach((pack, stats) -> changes.put(key(pack), stats.encode()));
            rows.write(changes);
            packs.putAll(changedStats);
            changes.clear();
            changedStats.clear();
        }
    }
}
