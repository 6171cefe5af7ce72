package flare.metadata.fsck;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.StoreFlag;
import flare.metadata.backup.BackupException;
import flare.metadata.backup.BackupHeader;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BlobRows;
import flare.metadata.rows.DeclaredPrefix;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.StoredBytes;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.metadata.state.WorkerCommands;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.PositionRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import flare.model.BucketId;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the metadata of a store without disks from the segments of {@link PortableRows}. Each blob is
 * unfetched: it has its size and its references, but no chunks.
 */
public final class PortableState {

    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_ROWS = 1_000;
    private static final Map<String, Family> FAMILIES =
            Stream.of(Family.values()).collect(Collectors.toMap(Family::id, family -> family));

    private record Row(Family family, byte[] key, byte[] value) {}

    private final RocksState state;
    private final Position position;
    private final List<Row> pending = new ArrayList<>();
    private long pendingBytes;
    private CountersRow counters = CountersRow.getDefaultInstance();
    private long stampMillis;

    /** @param state an empty state */
    public PortableState(RocksState state, BackupHeader header) {
        this.state = state;
        this.position = new Position(header.term(), header.index());
    }

    /** Adds the rows of a segment. The order of the segments does not matter. */
    public void add(byte[] segment) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(segment));
        while (in.available() > 0) {
            String name = in.readUTF();
            Family family = FAMILIES.get(name);
            if (family == null) {
                throw new BackupException("the backup has rows of the unknown kind '" + name + "'");
            }
            byte[] key = in.readNBytes(in.readInt());
            byte[] value = in.readNBytes(in.readInt());
            // Every batch writes these two rows itself.
            if (family == Family.META && Arrays.equals(key, Keys.COUNTERS)) {
                counters = EntryBatch.parse(family, value, CountersRow.parser());
            } else if (family == Family.META && Arrays.equals(key, Keys.POSITION)) {
                stampMillis =
                        EntryBatch.parse(family, value, PositionRow.parser()).getStampMillis();
            } else {
                pending.add(new Row(family, key, value));
            }
        }
        pendingBytes += segment.length;
        if (pendingBytes >= BATCH_BYTES) {
            flush();
        }
    }

    private void flush() throws IOException {
        state.change(position, entry -> pending.forEach(row -> entry.batch().put(row.family, row.key, row.value)));
        pending.clear();
        pendingBytes = 0;
    }

    /**
     * Completes the state after the last segment.
     *
     * @param layout the settings with which a new store on the same disks would begin
     * @param flags the flags that such a store would set
     */
    public void finish(ClusterSettings layout, List<StoreFlag> flags) throws IOException {
        flush();
        state.change(position, stampMillis, entry -> {
            resetCounters(entry.batch());
            resetCluster(entry.batch(), layout);
            WorkerCommands workers = new WorkerCommands(entry);
            Stream.concat(flags.stream(), Stream.of(StoreFlag.FETCHING_DATA, StoreFlag.REHEARSAL))
                    .forEach(flag -> workers.control(flag.set()));
        });
        forEach(
                Family.BUCKET,
                (batch, row) -> batch.put(
                        Family.BUCKET,
                        row.key,
                        EntryBatch.parse(Family.BUCKET, row.value, BucketRow.parser()).toBuilder()
                                .clearUploads()
                                .clearUploadBytes()
                                .build()));
        forEach(
                Family.BUCKET,
                (batch, row) -> batch.prefixes(
                                new BucketId(ByteBuffer.wrap(row.key).getLong()))
                        .all()
                        .forEach(DeclaredPrefix::clearUploads));
        forEach(Family.EXTENTS, PortableState::countReferences);
    }

    private void resetCounters(EntryBatch batch) {
        batch.counters()
                .mergeFrom(counters)
                .clearLastNode()
                .clearBlobs()
                .clearChunks()
                .clearDeadBlobs()
                .clearFreed()
                .clearPending()
                .clearRepairs()
                .clearUploadBytes()
                .clearBlobBytes()
                .clearDeadBytes()
                .clearHeldBytes()
                .clearStripes();
    }

    private static void resetCluster(EntryBatch batch, ClusterSettings layout) {
        ClusterState old = ValueCodec.decode(MetaRows.cluster(batch));
        ClusterSettings settings = new ClusterSettings(
                layout.wantedCopies(), layout.chunkBytes(), old.settings().placementStrategy());
        batch.put(
                Family.META,
                Keys.CLUSTER,
                ValueCodec.encode(new ClusterState(old.clusterId(), old.featureLevel(), old.epoch(), settings)));
    }

    private static void countReferences(EntryBatch batch, Row extents) {
        boolean counted = batch.space().isCounted(Family.EXTENTS, extents.key);
        for (SliceRow slice : EntryBatch.parse(Family.EXTENTS, extents.value, ExtentsRow.parser())
                .getSlicesList()) {
            if (!slice.hasInline()) {
                BlobId id = BlobRows.blobOf(slice);
                BlobRow before = BlobRows.row(batch, id);
                BlobRow after = before.toBuilder()
                        .setReferences(before.getReferences() + 1)
                        .setReferredBytes(before.getReferredBytes() + (counted ? StoredBytes.length(slice) : 0))
                        .build();
                boolean isNew = before.getReferences() == 0;
                batch.put(Family.BLOB, Keys.blob(id), after);
                batch.space().blob(Keys.blob(id), isNew ? null : before, after);
                batch.counters().setBlobs(batch.counters().getBlobs() + (isNew ? 1 : 0));
            }
        }
    }

    /** Passes all rows of a family to a change, in batches of limited size. */
    private void forEach(Family family, BiConsumer<EntryBatch, Row> change) throws IOException {
        for (List<Row> page = page(family, Keys.FIRST);
                !page.isEmpty();
                page = page(family, Keys.after(page.getLast().key))) {
            List<Row> rows = page;
            state.change(position, entry -> rows.forEach(row -> change.accept(entry.batch(), row)));
        }
    }

    private List<Row> page(Family family, byte[] from) {
        return state.read(rows ->
                rows.list(family, from, Keys.LAST, BATCH_ROWS, scan -> new Row(family, scan.key(), scan.value())));
    }
}
