package flare.metadata.state;

import flare.metadata.FeatureLevel;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BlobRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Extents;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.StoredBytes;
import flare.metadata.rows.StripeTally;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.DeadRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;

/**
 * Blob reference counting. Each slice in the extents of a version or part is one reference to its blob, and a blob
 * holds one reference to its successor. A blob with no references is dead, and its count never rises again (invariant I2).
 */
final class References {

    private final EntryBatch batch;
    private final CopyRows copies;

    References(EntryBatch batch) {
        this.batch = batch;
        this.copies = new CopyRows(batch);
    }

    ExtentsRow extents(long version) {
        return Extents.read(batch, version);
    }

    void put(long version, ExtentsRow extents) {
        batch.put(Family.EXTENTS, Keys.number(version), extents);
    }

    /** Stores the extents under a version's new number. The reference counts do not change. */
    void move(long from, long to) {
        ExtentsRow extents = extents(from);
        boolean counted = batch.space().isCounted(Family.EXTENTS, Keys.number(to));
        if (batch.space().isCounted(Family.EXTENTS, Keys.number(from)) != counted) {
            recount(extents, counted);
        }
        batch.delete(Family.EXTENTS, Keys.number(from));
        put(to, extents);
    }

    /** Stores the extents of another version under a new number, and adds their references. */
    void putShared(long version, ExtentsRow extents) {
        share(extents, batch.space().isCounted(Family.EXTENTS, Keys.number(version)));
        put(version, extents);
    }

    /** Deletes the version's extents, and returns them. */
    ExtentsRow drop(long version) {
        ExtentsRow extents = extents(version);
        byte[] key = Keys.number(version);
        batch.delete(Family.EXTENTS, key);
        release(extents, batch.space().isCounted(Family.EXTENTS, key));
        return extents;
    }

    /** Adds a reference for each slice. {@code counted} is true if the new row is included in the byte totals. */
    void share(ExtentsRow extents, boolean counted) {
        countSlices(extents, 1, counted ? 1 : 0);
    }

    /** Releases each slice's reference. {@code counted} is true if the space usage totals include the slices' bytes. */
    void release(ExtentsRow extents, boolean counted) {
        countSlices(extents, -1, counted ? -1 : 0);
    }

    /**
     * Adds the slices' bytes to the space usage totals if {@code counted} is true, and subtracts them otherwise. Does
     * not change the reference counts.
     */
    void recount(ExtentsRow extents, boolean counted) {
        countSlices(extents, 0, counted ? 1 : -1);
    }

    /** Releases the reference that a dead blob holds to its successor. */
    void releaseSuccessor(BlobId id, BlobRow blob) {
        batch.put(Family.BLOB, Keys.blob(id), blob.toBuilder().clearSuccessor().build());
        count(ValueCodec.decode(blob.getSuccessor()), -1, 0);
    }

    /** Changes the references of each slice's blob, and its referred bytes by {@code sign} times the slice's length. */
    private void countSlices(ExtentsRow extents, int change, int sign) {
        for (SliceRow slice : extents.getSlicesList()) {
            if (!slice.hasInline()) {
                count(BlobRows.blobOf(slice), change, sign == 0 ? 0 : sign * StoredBytes.length(slice));
            }
        }
    }

    private void count(BlobId id, int change, long bytes) {
        BlobRow blob = copies.blob(id);
        if (blob == null || blob.getReferences() < 1) {
            throw new IllegalStateException("An extent refers to blob " + id + ", which "
                    + (blob == null ? "does not exist" : "has no references"));
        }
        long references = blob.getReferences() + change;
        byte[] key = Keys.blob(id);
        BlobRow.Builder row =
                blob.toBuilder().setReferences(references).setReferredBytes(blob.getReferredBytes() + bytes);
        if (references == 0 && blob.hasStripes()) {
            StripeTally.addTo(batch.counters(), blob.getStripes(), -1);
            row.clearStripes();
        }
        BlobRow changed = row.build();
        batch.put(Family.BLOB, key, changed);
        batch.space().blob(key, blob, changed);
        if (references == 0 && blob.getChunks() == 0 && MetaRows.featureLevel(batch) >= FeatureLevel.STORE_BACKUPS) {
            deleteUnfetched(key, changed);
        } else if (references == 0) {
            batch.put(Family.DEAD, key, DeadRow.getDefaultInstance());
            batch.counters().setDeadBlobs(batch.counters().getDeadBlobs() + 1);
        }
    }

    /** An unfetched blob has no copies, so nothing has to be reclaimed before its row is deleted. */
    private void deleteUnfetched(byte[] key, BlobRow blob) {
        batch.delete(Family.BLOB, key);
        batch.space().blob(key, blob, null);
        batch.counters().setBlobs(batch.counters().getBlobs() - 1);
        if (blob.hasSuccessor()) {
            count(ValueCodec.decode(blob.getSuccessor()), -1, 0);
        }
    }
}
