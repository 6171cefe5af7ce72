package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HandlerTable;
import flare.metadata.codec.LockCodec;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.SpaceTally;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketLock;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionLock;
import flare.model.VersionLock.Retention;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Applies commands that create, delete and configure buckets. */
final class BucketCommands {

    static final HandlerTable<BucketCommands> HANDLERS = new HandlerTable<BucketCommands>()
            .on(Command.CreateBucket.class, BucketCommands::create)
            .on(Command.DeleteBucket.class, BucketCommands::delete)
            .on(Command.SetVersioning.class, BucketCommands::setVersioning)
            .on(Command.SetQuota.class, BucketCommands::setQuota)
            .on(Command.SetPrefixes.class, BucketCommands::setPrefixes)
            .on(Command.SetDocument.class, BucketCommands::setDocument);

    private final ApplyContext entry;
    private final EntryBatch batch;

    BucketCommands(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
    }

    BucketId create(Command.CreateBucket create) {
        BucketRow.Builder bucket = add(create);
        new HistoryRecorder(entry).startByDefault(bucket);
        return new BucketId(bucket.getId());
    }

    /** Creates a bucket without history. */
    BucketRow.Builder add(Command.CreateBucket create) {
        String name = create.name().value();
        byte[] existing = batch.get(Family.BUCKET_NAME, Keys.name(name));
        if (existing != null) {
            BucketRow.Builder other = get(new BucketId(ByteBuffer.wrap(existing).getLong()));
            throw new FlareException(
                    other.getOwner().equals(create.owner()) ? Fault.BUCKET_ALREADY_OWNED : Fault.BUCKET_ALREADY_EXISTS,
                    "Bucket " + name + " already exists");
        }
        BucketId id = new BucketId(batch.counters().getLastBucket() + 1);
        batch.counters().setLastBucket(id.value());
        TreeSet<String> kinds = new TreeSet<>();
        create.documents().forEach((kind, document) -> {
            kinds.add(kind.name());
            batch.put(Family.DOCUMENT, Keys.document(id, kind.name()), document.bytes());
        });
        BucketRow.Builder row = BucketRow.newBuilder()
                .setId(id.value())
                .setName(name)
                .setCreatedMillis(entry.nowMillis())
                .setOwner(create.owner())
                .addAllDocuments(kinds);
        if (create.objectLock()) {
            row.setVersioning(Versioning.ENABLED.name()).setLock(LockCodec.encode(new BucketLock(Optional.empty())));
        }
        batch.addBucket(row);
        return row;
    }

    /** Deletes a bucket. As in S3, open uploads do not prevent this; upload expiry aborts them later. */
    Command.Done delete(Command.DeleteBucket delete) {
        BucketRow.Builder bucket = get(delete.bucket());
        ApplyContext.require(
                bucket.getObjects() == 0 && bucket.getVersions() == 0,
                Fault.BUCKET_NOT_EMPTY,
                () -> "Bucket " + bucket.getName() + " is not empty (objects: " + bucket.getObjects()
                        + ", noncurrent versions and delete markers: " + bucket.getVersions() + ")");
        new HistoryRecorder(entry).recordBucketDeletion(delete.bucket());
        bucket.getDocumentsList().forEach(kind -> batch.delete(Family.DOCUMENT, Keys.document(delete.bucket(), kind)));
        LifecycleCommands.remove(batch, bucket);
        batch.prefixes(delete.bucket()).declare(batch, List.of());
        batch.removeBucket(bucket);
        if (bucket.getLogged()) {
            new ChangeLogCommands(entry, this).onBucketDeleted(delete.bucket());
        }
        return new Command.Done();
    }

    Command.Done setVersioning(Command.SetVersioning set) {
        Versioning versioning = set.enabled() ? Versioning.ENABLED : Versioning.SUSPENDED;
        BucketRow.Builder bucket = get(set.bucket());
        ApplyContext.require(
                set.enabled() || !bucket.hasLock(),
                Fault.INVALID_BUCKET_STATE,
                () -> "Cannot suspend versioning because bucket " + bucket.getName() + " has Object Lock enabled");
        ApplyContext.require(
                set.enabled() || bucket.getReplicationRules() == 0,
                Fault.INVALID_BUCKET_STATE,
                () -> "Cannot suspend versioning because bucket " + bucket.getName() + " has replication rules");
        bucket.setVersioning(versioning.name());
        return new Command.Done();
    }

    Command.Done setQuota(Command.SetQuota set) {
        BucketRow.Builder bucket = get(set.bucket());
        if (set.quota().isNone()) {
            bucket.clearQuota();
            return new Command.Done();
        }
        ApplyContext.require(
                SpaceTally.isComplete(batch.counters()),
                Fault.UNAVAILABLE,
                () -> "Space usage is still being calculated after an upgrade. Try again later.");
        bucket.setQuota(ValueCodec.encode(set.quota()));
        return new Command.Done();
    }

    private Command.Done setPrefixes(Command.SetPrefixes set) {
        get(set.bucket());
        BucketPrefixes prefixes = batch.prefixes(set.bucket());
        prefixes.declare(batch, set.rules());
        prefixes.count(batch, set.limit());
        return new Command.Done();
    }

    Command.Done setDocument(Command.SetDocument set) {
        BucketRow.Builder bucket = get(set.bucket());
        String kind = set.kind().name();
        byte[] key = Keys.document(set.bucket(), kind);
        TreeSet<String> kinds = new TreeSet<>(bucket.getDocumentsList());
        if (set.document().isPresent()) {
            if (set.kind() == DocumentKind.DISK_CLASS) {
                new ClassRows(batch)
                        .require(DiskClass.ofDocument(set.document().get().bytes()));
            }
            kinds.add(kind);
            batch.put(Family.DOCUMENT, key, set.document().get().bytes());
        } else {
            kinds.remove(kind);
            batch.delete(Family.DOCUMENT, key);
        }
        bucket.clearDocuments().addAllDocuments(kinds);
        return new Command.Done();
    }

    /**
     * Returns the bucket's row. Fails with NO_SUCH_BUCKET if no bucket has this id, even if a new bucket has the same
     * name (invariant I5).
     */
    BucketRow.Builder get(BucketId id) {
        return BucketRows.requireUsable(id, batch.bucket(id));
    }

    /** Rejects a plaintext object if the bucket encrypts by default, which may have been enabled during the upload. */
    static void requireEncrypted(BucketRowOrBuilder bucket, boolean encrypted) {
        ApplyContext.require(
                encrypted || !BucketRows.encrypts(bucket),
                Fault.ENCRYPTION_WANTED,
                () -> "Default encryption was enabled on bucket " + bucket.getName()
                        + " while this unencrypted object was being written. Retry the request.");
    }

    static void requireLock(BucketRowOrBuilder bucket) {
        ApplyContext.require(
                bucket.hasLock(),
                Fault.INVALID_REQUEST,
                () -> "Bucket " + bucket.getName() + " does not have Object Lock enabled");
    }

    /** Rejects a lock that cannot be set on a new version in this bucket. */
    void requireLockable(BucketRowOrBuilder bucket, VersionLock requested) {
        if (!requested.isNone()) {
            requireLock(bucket);
        }
        requested.retention().ifPresent(retention -> requireFuture(retention, entry.earliestNow()));
    }

    static void requireFuture(Retention retention, Instant now) {
        ApplyContext.require(
                retention.until().isAfter(now),
                Fault.INVALID_ARGUMENT,
                () -> "The retain-until date must be in the future, but is " + retention.until());
    }

    /** Returns the requested lock, with the bucket's default retention if none was requested. May reject the command. */
    VersionLock lockForNewVersion(BucketRowOrBuilder bucket, VersionLock requested) {
        if (!bucket.hasLock() || requested.retention().isPresent()) {
            return requested;
        }
        return requested.withRetention(LockCodec.decode(bucket.getLock())
                .defaultRetention()
                .map(retention -> retention.from(retentionStart())));
    }

    /**
     * Returns the start of a default retention, which is the log time. Below the feature level, it is the lower bound on
     * the real time, as in older versions. That bound shortens the retention if a clock is or was behind.
     *
     * <p>If the clock is far behind the log time or another clock, either may be wrong. A guess could end the lock early
     * or extend it by years, and neither can be undone.
     */
    private Instant retentionStart() {
        if (!entry.hasLevel(FeatureLevel.RETENTION_FROM_LOG_TIME)) {
            return entry.earliestNow();
        }
        ApplyContext.require(
                !entry.isTimeDisputed(),
                Fault.INVALID_BUCKET_STATE,
                () -> "Cannot apply the bucket's default retention, because the clocks of the servers"
                        + " differ by more than a day. Correct the wrong clock.");
        Instant now = Instant.ofEpochMilli(entry.nowMillis());
        ApplyContext.require(
                !entry.clock().plus(LogTime.MAX_DISAGREEMENT).isBefore(now),
                Fault.INVALID_BUCKET_STATE,
                () -> "Cannot apply the bucket's default retention, because the server's clock (" + entry.clock()
                        + ") is behind the metadata time (" + now
                        + "). Correct the clock. If it is correct, run 'flare metadata reset-time'.");
        return now;
    }
}
