package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.BucketRules;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Extents;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.Versioning;
import flare.model.Deletion;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.VersionMark;
import flare.model.WriteCondition;
import flare.model.history.EncryptionRules;
import flare.model.replica.Replica;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies commands that put, copy, rename, amend and delete objects, and checks their preconditions. */
final class ObjectCommands {

    static final HandlerTable<ObjectCommands> HANDLERS = new HandlerTable<ObjectCommands>()
            .on(Command.PutObject.class, ObjectCommands::put)
            .on(Command.CopyObject.class, ObjectCommands::copy)
            .on(Command.RenameObject.class, ObjectCommands::rename)
            .on(Command.AmendVersion.class, ObjectCommands::amend)
            .on(Command.DeleteObject.class, ObjectCommands::delete)
            .on(Command.DiscardVersion.class, ObjectCommands::discard)
            .onAll(ReplicaCommands.HANDLERS, objects -> objects.replicas);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final ContentWriter content;
    private final BucketCommands buckets;
    private final References references;
    private final VersionCommands versions;
    private final ReplicaCommands replicas;

    ObjectCommands(ApplyContext entry, ClusterCommands cluster, SessionCommands sessions, BucketCommands buckets) {
        this.entry = entry;
        this.batch = entry.batch();
        this.content = new ContentWriter(batch, cluster, sessions);
        this.buckets = buckets;
        this.references = new References(batch);
        this.versions = new VersionCommands(entry, references);
        this.replicas = new ReplicaCommands(entry, buckets, versions, references);
    }

    ContentWriter content() {
        return content;
    }

    References references() {
        return references;
    }

    VersionCommands versions() {
        return versions;
    }

    VersionRows rows() {
        return versions.rows();
    }

    ObjectInfo put(Command.PutObject put) {
        BucketRow.Builder bucket = buckets.get(put.bucket());
        KeyCommands.requireEnabled(batch, put.extras().encryption());
        checkCurrent(put.condition(), put.bucket(), put.key());
        buckets.requireLockable(bucket, put.extras().lock());
        BucketCommands.requireEncrypted(bucket, put.extras().encryption().isPresent());
        ObjectInfo created = describe(
                bucket,
                put.key(),
                new NewVersion(put.size(), put.etag(), put.attributes(), put.extras(), 0),
                put.replica());
        versions.checkHistoryLimit(bucket);
        versions.checkQuota(bucket, put.key(), created.versionId(), put.size());
        ExtentsRow extents =
                content.store(put.content(), put.size(), put.extras().encryption(), isCounted());
        return add(bucket, created, extents);
    }

    /** Returns true if the extents of a version written by the current command are included in the byte totals. */
    boolean isCounted() {
        return batch.space().isCounted(Family.EXTENTS, Keys.number(entry.version()));
    }

    record NewVersion(long size, String etag, ObjectAttributes attributes, ObjectExtras extras, int parts) {}

    /**
     * Returns the version that the current command will add, with its id, time and lock. Rejects a version that cannot
     * be added, so call this before the command's first write.
     */
    ObjectInfo describe(BucketRow.Builder bucket, ObjectKey key, NewVersion created, Optional<Replica> replica) {
        ObjectExtras extras = created.extras();
        ObjectInfo info = new ObjectInfo(
                key,
                entry.version(),
                created.size(),
                created.etag(),
                Instant.ofEpochMilli(entry.nowMillis()),
                created.attributes(),
                replica.isPresent() ? extras : extras.withLock(buckets.lockForNewVersion(bucket, extras.lock())),
                new VersionMark(versions.newId(bucket), true, false),
                created.parts());
        if (replica.isEmpty()) {
            return versions.tracker().orderAsNewest(bucket, info);
        }
        // A replicated version has already got the default retention, at every feature level.
        ObjectInfo admitted = replicas.admit(bucket, info, replica.get());
        return admitted.isReplicated() || !obeysBucketRules()
                ? admitted
                : admitted.withExtras(admitted.extras()
                        .withLock(buckets.lockForNewVersion(
                                bucket, admitted.extras().lock())));
    }

    /** Stores the extents as the key's newest version. The caller must already have added their blob references. */
    ObjectInfo add(BucketRow.Builder bucket, ObjectInfo created, ExtentsRow extents) {
        references.put(created.version(), extents);
        if (created.provenance().isPresent()) {
            replicas.add(bucket, created);
        } else {
            versions.add(bucket, created.key(), ValueCodec.encode(created));
        }
        return created.withRulesRevision(bucket.getRules());
    }

    ObjectInfo copy(Command.CopyObject copy) {
        BucketRow.Builder bucket = buckets.get(copy.bucket());
        KeyCommands.requireEnabled(batch, copy.keys().flatMap(Command.NewKeys::own));
        ObjectRow source = source(copy.source());
        checkCurrent(copy.condition(), copy.bucket(), copy.key());
        buckets.requireLockable(bucket, copy.lock());
        versions.checkHistoryLimit(bucket);
        versions.checkQuota(bucket, copy.key(), versions.newId(bucket), source.getSize());
        ObjectInfo from = ValueCodec.decode(copy.source().key(), source, true);
        ExtentsRow shared = references.extents(source.getVersion());
        ExtentsRow extents = copy.keys()
                .map(keys -> Extents.withKeys(shared, keys.content()))
                .orElse(shared);
        ApplyContext.require(
                copy.keys().flatMap(Command.NewKeys::own).isEmpty() || Extents.isFullyEncrypted(extents),
                Fault.INVALID_REQUEST,
                () -> "Cannot mark the copy as encrypted: " + copy.source().key() + " contains unencrypted data");
        ObjectExtras extras = new ObjectExtras(
                copy.tags().orElse(from.extras().tags()),
                copy.checksum().or(() -> from.extras().checksum()),
                copy.owner(),
                copy.acl(),
                copy.lock(),
                copy.keys().map(Command.NewKeys::own).orElse(from.extras().encryption()));
        NewVersion created = new NewVersion(
                from.size(), from.etag(), copy.attributes().orElse(from.attributes()), extras, from.parts());
        ObjectInfo described = describe(bucket, copy.key(), created, Optional.empty());
        references.share(extents, isCounted());
        return add(bucket, described, extents);
    }

    /** The bucket cannot grow, but a prefix can. So can the history, because it keeps the source's content row. */
    Command.Done rename(Command.RenameObject rename) {
        BucketRow.Builder bucket = buckets.get(rename.source().bucket());
        ApplyContext.require(
                BucketRows.versioning(bucket) == Versioning.UNVERSIONED,
                Fault.NOT_IMPLEMENTED,
                () -> "Cannot rename in bucket " + bucket.getName()
                        + ", because it has or had versioning. Copy and delete the object");
        ObjectRow replaced = rows().current(rename.source().bucket(), rename.key());
        if (replaced != null && rename.token() != 0 && replaced.getRenameToken() == rename.token()) {
            return new Command.Done();
        }
        ObjectRow source = source(rename.source());
        checkCondition(rename.condition(), replaced, rename.key());
        if (!rename.key().equals(rename.source().key())) {
            versions.checkHistoryLimit(bucket);
            batch.prefixes(rename.source().bucket())
                    .checkMove(
                            bucket,
                            rename.source().key(),
                            rename.key(),
                            source.getSize() - (replaced == null ? 0 : replaced.getSize()),
                            replaced == null ? 1 : 0);
            ObjectRow moved = obeysBucketRules()
                    ? BucketRules.of(batch, bucket, EncryptionRules.BUCKET).admitRenamed(source)
                    : source;
            references.putShared(entry.version(), references.extents(source.getVersion()));
            versions.addBackdated(
                    bucket,
                    rename.key(),
                    moved.toBuilder()
                            .setVersion(entry.version())
                            .clearProvenance()
                            .clearTracking()
                            .setRenameToken(rename.token())
                            .build());
            versions.remove(bucket, rename.source().key(), source, false);
        }
        return new Command.Done();
    }

    boolean obeysBucketRules() {
        return entry.hasLevel(FeatureLevel.DESTINATION_RULES);
    }

    /** Returns the source of a copy. Fails with CONFLICT if it is no longer the expected version. */
    ObjectRow source(Command.CopySource source) {
        ObjectRow row = versions.rows().readable(buckets.get(source.bucket()), source.key(), source.version());
        ApplyContext.require(
                row.getVersion() == source.expectedVersion(),
                Fault.CONFLICT,
                () -> "The source object " + source.key() + " changed from version " + source.expectedVersion() + " to "
                        + row.getVersion() + " during the request");
        KeyCommands.requireEnabled(batch, ValueCodec.decode(row.getExtras()).encryption());
        return row;
    }

    ObjectInfo amend(Command.AmendVersion amend) {
        BucketRow.Builder bucket = buckets.get(amend.bucket());
        VersionRows rows = versions.rows();
        ObjectRow row = rows.readable(bucket, amend.key(), amend.version());
        ObjectInfo old = ValueCodec.decode(amend.key(), row, rows.isLatest(amend.bucket(), amend.key(), row));
        ObjectExtras extras = amend.tags().map(old.extras()::withTags).orElse(old.extras());
        extras = amend.acl().map(extras::withAcl).orElse(extras);
        ObjectInfo info = old.withExtras(extras);
        if (amend.tags().isPresent()) {
            info = versions.tracker().stamp(bucket, info, VersionTracker.Amended.TAGS);
        }
        versions.replace(bucket, amend.key(), ValueCodec.encode(info));
        return info;
    }

    Deletion delete(Command.DeleteObject delete) {
        BucketRow.Builder bucket = buckets.get(delete.bucket());
        return delete.version().isPresent()
                ? deleteVersion(bucket, delete, delete.version().get())
                : deleteKey(bucket, delete);
    }

    private Deletion deleteVersion(BucketRow.Builder bucket, Command.DeleteObject delete, VersionId id) {
        ObjectRow row = versions.rows().find(delete.bucket(), delete.key(), id);
        if (row == null) {
            return new Deletion(false, Optional.of(id), false);
        }
        checkCondition(delete.condition(), row.getDeleteMarker() ? null : row, delete.key());
        versions.remove(bucket, delete.key(), row, delete.bypass());
        return new Deletion(true, Optional.of(id), row.getDeleteMarker());
    }

    private Deletion deleteKey(BucketRow.Builder bucket, Command.DeleteObject delete) {
        checkCurrent(delete.condition(), delete.bucket(), delete.key());
        return deleteKey(bucket, delete.key(), ObjectAttributes.ofDeleteMarker(delete.sourceStamp()));
    }

    /** Deletes the object, or adds a delete marker if the bucket is versioned. */
    Deletion deleteKey(BucketRow.Builder bucket, ObjectKey key) {
        return deleteKey(bucket, key, ObjectAttributes.NONE);
    }

    private Deletion deleteKey(BucketRow.Builder bucket, ObjectKey key, ObjectAttributes ofMarker) {
        ObjectRow current = versions.rows().current(new BucketId(bucket.getId()), key);
        if (BucketRows.versioning(bucket) == Versioning.UNVERSIONED) {
            if (current != null) {
                versions.remove(bucket, key, current, false);
            }
            return new Deletion(current != null, Optional.empty(), false);
        }
        VersionId id = versions.newId(bucket);
        addMarker(bucket, key, id, ofMarker);
        return new Deletion(current != null, Optional.of(id), true);
    }

    void addMarker(BucketRow.Builder bucket, ObjectKey key, VersionId id, ObjectAttributes attributes) {
        ObjectInfo marker = new ObjectInfo(
                        key, entry.version(), 0, "", Instant.ofEpochMilli(entry.nowMillis()), attributes)
                .withMark(new VersionMark(id, true, true));
        versions.add(bucket, key, ValueCodec.encode(versions.tracker().orderAsNewest(bucket, marker)));
    }

    /** Checks the condition against the key's current version. Skips the lookup if there is no condition. */
    void checkCurrent(WriteCondition condition, BucketId bucket, ObjectKey key) {
        if (!condition.isNone()) {
            checkCondition(condition, versions.rows().current(bucket, key), key);
        }
    }

    private static void checkCondition(WriteCondition condition, @Nullable ObjectRow current, ObjectKey key) {
        if (condition.isNone()) {
            return;
        }
        boolean match = condition.ifMatch().isEmpty() || (current != null && matches(condition.ifMatch(), current));
        boolean noneMatch =
                condition.ifNoneMatch().isEmpty() || current == null || !matches(condition.ifNoneMatch(), current);
        ApplyContext.require(
                match && noneMatch,
                match || current != null ? Fault.PRECONDITION_FAILED : Fault.NO_SUCH_KEY,
                () -> "The precondition failed for key " + key
                        + (current == null ? ", which does not exist" : " with ETag " + current.getEtag()));
    }

    private static boolean matches(List<String> etags, ObjectRow current) {
        return etags.contains("*") || etags.contains(current.getEtag());
    }

    /** The bucket may have been deleted, because its history outlives it. */
    private boolean discard(Command.DiscardVersion discard) {
        HistoryRow.Builder history = batch.history(discard.bucket().value());
        if (history != null) {
            HistoryJobs.requireIdle(history);
        }
        ObjectRow row = rows().byNumber(discard.bucket(), discard.key(), discard.version());
        if (row != null && row.getDeleteMarker()) {
            return false;
        } else if (row != null) {
            versions().discard(buckets.get(discard.bucket()), discard.key(), row);
        }
        boolean wasInHistory =
                history != null && new HistoryEraser(batch, history).discard(discard.key(), discard.version());
        return row != null || wasInHistory;
    }
}
