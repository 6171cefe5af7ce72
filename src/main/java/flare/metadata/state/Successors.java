package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HandlerTable;
import flare.metadata.WorkerCursor;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BlobRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BlobIdValue;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import flare.model.DiskClass;
import flare.model.Fault;
import java.util.Set;

/**
 * The commands and the query of recoding (invariant E7). A rewritten blob first becomes the successor of the old blob,
 * and each version then switches to it. Slices keep their offsets and their encryption parameters, because both blobs
 * hold the same stored bytes.
 */
final class Successors {

    static final HandlerTable<Successors> HANDLERS = new HandlerTable<Successors>()
            .on(Command.AddSuccessor.class, Successors::add)
            .on(Command.ReplaceBlobs.class, Successors::replace);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final ObjectCommands objects;
    private final WorkerCommands workers;

    Successors(ApplyContext entry, ObjectCommands objects, WorkerCommands workers) {
        this.entry = entry;
        this.batch = entry.batch();
        this.objects = objects;
        this.workers = workers;
    }

    private Command.Done add(Command.AddSuccessor add) {
        entry.requireTerm(add.term());
        ApplyContext.require(
                entry.hasLevel(FeatureLevel.RECODING),
                Fault.CONFLICT,
                () -> "Recoding needs feature level " + FeatureLevel.RECODING);
        BlobRow old = batch.readOr(Family.BLOB, Keys.blob(add.blob()), BlobRow.getDefaultInstance());
        // Canceling a recode does not stop transitions, which are the only rewrites into another class.
        boolean changesClass = objects.content().classOf(add.successor()) != DiskClass.ofField(old.getDiskClass());
        ApplyContext.require(
                add.fromBackup() || changesClass || !workers.isPaused(WorkerCursor.RECODE),
                Fault.CONFLICT,
                () -> "Recoding was canceled");
        ApplyContext.require(old.getReferences() > 0, Fault.CONFLICT, () -> "Blob " + add.blob() + " no longer exists");
        ApplyContext.require(
                !old.hasSuccessor(), Fault.CONFLICT, () -> "Blob " + add.blob() + " already has a successor");
        ApplyContext.require(
                old.getSize() == add.successor().size(),
                Fault.INVALID_ARGUMENT,
                () -> "Blob " + add.blob() + " has " + old.getSize() + " bytes, but its successor has "
                        + add.successor().size());
        objects.content().createBlob(add.successor(), old.getSize(), 0);
        if (entry.hasLevel(FeatureLevel.STORE_BACKUPS)) {
            BlobId id = add.successor().id();
            BlobIdValue origin = ValueCodec.encode(BlobRows.origin(batch, add.blob(), old));
            batch.put(
                    Family.BLOB,
                    Keys.blob(id),
                    BlobRows.row(batch, id).toBuilder().setOrigin(origin).build());
        }
        batch.put(
                Family.BLOB,
                Keys.blob(add.blob()),
                old.toBuilder()
                        .setSuccessor(ValueCodec.encode(add.successor().id()))
                        .build());
        return new Command.Done();
    }

    private long replace(Command.ReplaceBlobs replace) {
        entry.requireTerm(replace.term());
        byte[] key = Keys.number(replace.version());
        ExtentsRow extents = batch.read(Family.EXTENTS, key, ExtentsRow.parser());
        if (extents == null) {
            return 0;
        }
        Set<BlobId> listed = Set.copyOf(replace.blobs());
        ExtentsRow.Builder changed = extents.toBuilder();
        ExtentsRow.Builder removed = ExtentsRow.newBuilder();
        ExtentsRow.Builder added = ExtentsRow.newBuilder();
        for (int index = 0; index < extents.getSlicesCount(); index++) {
            SliceRow slice = extents.getSlices(index);
            BlobId blob = BlobRows.blobOf(slice);
            BlobId latest = slice.hasInline() || !listed.contains(blob) ? blob : BlobRows.latest(batch, blob);
            if (!latest.equals(blob)) {
                SliceRow replacement = slice.toBuilder()
                        .setSession(latest.session())
                        .setCounter(latest.counter())
                        .build();
                changed.setSlices(index, replacement);
                removed.addSlices(slice);
                added.addSlices(replacement);
            }
        }
        if (added.getSlicesCount() > 0) {
            boolean counted = batch.space().isCounted(Family.EXTENTS, key);
            // No metadata backup refers to an unfetched blob, so its replacement outdates none.
            if (BlobRows.row(batch, BlobRows.blobOf(removed.getSlices(0))).getChunks() > 0) {
                workers.blobsReplaced();
            }
            objects.references().share(added.build(), counted);
            objects.references().release(removed.build(), counted);
            objects.references().put(replace.version(), changed.build());
        }
        return added.getSlicesCount();
    }
}
