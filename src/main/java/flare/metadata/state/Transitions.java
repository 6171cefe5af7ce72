package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.lifecycle.StorageClasses;
import java.util.HashMap;
import java.util.Map;

/**
 * Applies lifecycle transitions. A transition changes the version's storage class, and marks its extents for the worker that
 * moves the data. It is no write of a client, so it reaches neither the history nor the change log, and locks do not prevent it.
 */
final class Transitions {

    private final EntryBatch batch;
    private final VersionRows versions;
    private final WorkerCommands workers;

    Transitions(ApplyContext entry, VersionRows versions) {
        this.batch = entry.batch();
        this.versions = versions;
        this.workers = new WorkerCommands(entry);
    }

    /** Fails unless the store has a class of hard disks that is large enough. */
    void requireHardDisks() {
        ClassRows classes = new ClassRows(batch);
        ApplyContext.require(
                classes.settings().declared().isPresent(),
                Fault.NOT_IMPLEMENTED,
                () ->
                        "Lifecycle transitions move objects to hard disks, but this store has no disk classes. Declare them"
                                + " with flare.hdd-disks, or remove the transitions from the rule");
        classes.require(DiskClass.HDD);
    }

    /**
     * Returns false if nothing changes. A version can have the storage class but still be on the SSDs, if it was written
     * before the store had hard disks.
     */
    boolean apply(BucketId bucket, ObjectKey key, ObjectRow row, String storageClass) {
        if (row.getDeleteMarker()) {
            return false;
        }
        ObjectAttributes old = ValueCodec.decode(row.getAttributes());
        if (StorageClasses.isColder(storageClass, StorageClasses.of(old))) {
            Map<String, String> headers = new HashMap<>(old.headers());
            headers.put(StorageClasses.HEADER, storageClass);
            ObjectAttributes changed = new ObjectAttributes(old.contentType(), headers, old.userMetadata());
            put(
                    bucket,
                    key,
                    row.toBuilder().setAttributes(ValueCodec.encode(changed)).build());
        } else if (!new ClassRows(batch).needsMove(row.getVersion())) {
            return false;
        }
        ExtentsRow extents =
                batch.readOr(Family.EXTENTS, Keys.number(row.getVersion()), ExtentsRow.getDefaultInstance());
        if (extents.getSlicesCount() > 0) {
            batch.put(
                    Family.EXTENTS,
                    Keys.number(row.getVersion()),
                    extents.toBuilder().setTransitioned(true).build());
            workers.control(new Command.ControlWorker(WorkerCursor.TRANSITION, Command.WorkerAction.START));
        }
        return true;
    }

    private void put(BucketId bucket, ObjectKey key, ObjectRow row) {
        ObjectRow current = versions.current(bucket, key);
        if (current != null && current.getVersion() == row.getVersion()) {
            batch.put(Family.OBJECT, Keys.object(bucket, key), row);
        } else {
            batch.put(Family.VERSION, Keys.version(bucket, key.bytes(), row.getVersion()), row);
        }
    }
}
