package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.Provenance;
import flare.model.VersionLock;
import flare.model.replica.Replica;
import java.time.Instant;

/**
 * The rules for the replica writes of an import (decision 0074). A version is only ever added as the newest version of
 * its key, and only imported versions are changed or removed (invariant RP2).
 */
final class ImportedWrites implements ReplicaRules {

    private final ApplyContext entry;
    private final VersionCommands versions;
    private final VersionRows rows;

    ImportedWrites(ApplyContext entry, VersionCommands versions) {
        this.entry = entry;
        this.versions = versions;
        this.rows = versions.rows();
    }

    @Override
    public void checkBucket(BucketRow.Builder bucket) {
        ApplyContext.require(
                bucket.getDocumentsList().contains(DocumentKind.IMPORT.name()),
                Fault.INVALID_BUCKET_STATE,
                () -> "Bucket " + bucket.getName() + " accepts no imported versions, because it is not being imported");
    }

    @Override
    public ObjectInfo admit(BucketRow.Builder bucket, ObjectInfo info, Replica replica) {
        BucketId id = new BucketId(bucket.getId());
        ObjectRow existing = rows.find(id, info.key(), replica.id());
        if (existing != null) {
            requireReplaceable(existing, info);
        }
        requireNewest(id, info.key(), replica);
        return info;
    }

    @Override
    public void add(BucketRow.Builder bucket, ObjectInfo admitted) {
        if (!admitted.versionId().isNull()) {
            VersionTracker.useGlobalIds(entry.batch(), bucket);
        }
        versions.add(bucket, admitted.key(), ValueCodec.encode(admitted));
    }

    /**
     * Replaces the tags and strengthens the lock. Replication treats this as a change that was made in this cluster.
     */
    @Override
    public ObjectInfo amend(BucketRow.Builder bucket, ObjectRow row, ObjectInfo stored, Command.AmendReplica amend) {
        requireSameImport(amend.key(), row, amend.replica());
        VersionLock old = stored.extras().lock();
        VersionLock lock = old.strengthenedBy(amend.replica().lock(), entry.lockTime(row));
        ObjectInfo info =
                stored.withExtras(stored.extras().withTags(amend.tags()).withLock(lock));
        info = versions.tracker().stamp(bucket, info, VersionTracker.Amended.TAGS);
        if (!lock.legalHold().equals(old.legalHold())) {
            info = versions.tracker().stamp(bucket, info, VersionTracker.Amended.LEGAL_HOLD);
        }
        versions.replace(bucket, amend.key(), ValueCodec.encode(info));
        return info;
    }

    @Override
    public void checkRemoval(ObjectKey key, ObjectRow row, Replica replica) {
        requireSameImport(key, row, replica);
    }

    /** Rejects a replica whose id is in use, unless it may replace an imported null version. */
    private void requireReplaceable(ObjectRow existing, ObjectInfo replica) {
        boolean isNull = replica.versionId().isNull();
        String name = ReplicaRules.describe(replica.key(), replica.versionId());
        ApplyContext.require(
                isImported(existing) || !isNull,
                Fault.REPLICA_CONFLICT,
                () -> name + (existing.hasProvenance() ? " was replicated" : " was written in this cluster")
                        + ", so an imported version cannot replace it");
        // All null versions have the same id, so only the time distinguishes two writes of the same bytes.
        boolean same = ReplicaRules.hasSameContent(existing, replica)
                && (!isNull
                        || existing.getModifiedMillis()
                                == replica.lastModified().toEpochMilli());
        ApplyContext.require(!same, Fault.REPLICA_EXISTS, () -> name + " already exists");
        ApplyContext.require(isNull, Fault.REPLICA_CONFLICT, () -> name + " already exists with other content");
        versions.requireUnlocked(replica.key(), existing, false);
    }

    private void requireNewest(BucketId bucket, ObjectKey key, Replica replica) {
        ObjectRow newest = rows.newest(bucket, key);
        if (newest != null) {
            long order = VersionRows.order(newest).millis();
            ApplyContext.require(
                    replica.provenance().orderMillis() > order,
                    Fault.REPLICA_CONFLICT,
                    () -> ReplicaRules.describe(key, replica.id()) + " is not newer than version "
                            + ValueCodec.id(newest) + " from " + Instant.ofEpochMilli(order)
                            + ". The versions of a key must be imported oldest first.");
        }
    }

    /**
     * Rejects the command unless the row is an imported version with the replica's time. This protects a null version
     * that an application has written since the sender listed the key.
     */
    private static void requireSameImport(ObjectKey key, ObjectRow row, Replica replica) {
        ApplyContext.require(
                isImported(row) && row.getModifiedMillis() == replica.modified().toEpochMilli(),
                Fault.REPLICA_CONFLICT,
                () -> ReplicaRules.describe(key, replica.id()) + " is not the imported version from "
                        + replica.modified());
    }

    private static boolean isImported(ObjectRow row) {
        return row.getProvenance().getKind().equals(Provenance.Kind.IMPORTED.name());
    }
}
