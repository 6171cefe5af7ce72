package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionMark;
import flare.model.VersionTracking;
import flare.model.replica.Replica;
import flare.model.replica.ReplicaMerge;
import java.time.Duration;
import java.time.Instant;

/**
 * The rules for replica writes from another site's replication (decision 0082). They may arrive in any order and more
 * than once (invariant RP1). A new version never replaces another one.
 */
final class ReplicatedWrites implements ReplicaRules {

    private static final Duration MAX_ORDER_AHEAD = Duration.ofDays(1);

    private final ApplyContext entry;
    private final BucketCommands buckets;
    private final VersionCommands versions;
    private final Renumbering renumbering;

    ReplicatedWrites(ApplyContext entry, BucketCommands buckets, VersionCommands versions, References references) {
        this.entry = entry;
        this.buckets = buckets;
        this.versions = versions;
        this.renumbering = new Renumbering(entry, versions, references);
    }

    @Override
    public void checkBucket(BucketRow.Builder bucket) {
        ApplyContext.require(
                BucketRows.versioning(bucket) == Versioning.ENABLED,
                Fault.INVALID_BUCKET_STATE,
                () -> "Bucket " + bucket.getName() + " accepts no replicated versions. Enable its versioning first.");
    }

    @Override
    public ObjectInfo admit(BucketRow.Builder bucket, ObjectInfo version, Replica replica) {
        requirePlausible(version.key(), replica);
        BucketId id = new BucketId(bucket.getId());
        boolean marker = version.mark().deleteMarker();
        ObjectRow existing = versions.rows().find(id, version.key(), replica.id());
        if (existing != null) {
            requireSameTime(version.key(), existing, replica);
            throw ReplicaRules.hasSameContent(existing, version)
                    ? new FlareException(
                            Fault.REPLICA_EXISTS,
                            ReplicaRules.describe(version.key(), replica.id()) + " already exists")
                    : collision(version.key(), existing);
        }
        boolean late = renumbering.checkLate(id, version);
        return version.withMark(new VersionMark(replica.id(), !late, marker))
                .withExtras(
                        marker
                                ? version.extras()
                                : version.extras().withLock(buckets.lockForNewVersion(bucket, replica.lock())))
                .withTracking(new VersionTracking(
                        0, replica.stamps(), 0, replica.lock().hasLegalHold()));
    }

    @Override
    public void add(BucketRow.Builder bucket, ObjectInfo admitted) {
        VersionTracker.track(entry.batch(), bucket);
        ObjectRow row = ValueCodec.encode(admitted);
        if (admitted.mark().latest()) {
            versions.add(bucket, admitted.key(), row);
        } else {
            renumbering.insert(bucket, admitted, row);
        }
    }

    @Override
    public ObjectInfo amend(BucketRow.Builder bucket, ObjectRow row, ObjectInfo stored, Command.AmendReplica amend) {
        requirePlausible(amend.key(), amend.replica());
        requireSameTime(amend.key(), row, amend.replica());
        VersionTracker.track(entry.batch(), bucket);
        ObjectInfo merged = ReplicaMerge.merge(stored, amend.replica(), amend.tags(), entry.lockTime(row));
        if (!merged.equals(stored)) {
            // Only the cluster that wrote the version forwards the change, whose tags can match another rule.
            if (!stored.isReplicated()) {
                merged = merged.withTracking(merged.tracking().withChanged(entry.version()));
            }
            versions.replace(bucket, amend.key(), ValueCodec.encode(merged));
        }
        return merged;
    }

    /**
     * Checks that the row has the replica's modification time. The sender may omit the time, except for a version with
     * a null or hex id that was not replicated to this cluster. Such an id could belong to an unrelated version.
     */
    @Override
    public void checkRemoval(ObjectKey key, ObjectRow row, Replica replica) {
        boolean idSuffices = !replica.id().text().isEmpty()
                || ValueCodec.decode(key, row, false).isReplicated();
        if (!idSuffices || !replica.modified().equals(Instant.EPOCH)) {
            requireSameTime(key, row, replica);
        }
    }

    /** Rejects an order or stamp that is far in the future, because it would override later changes on other sites. */
    private void requirePlausible(ObjectKey key, Replica replica) {
        long latest = Math.max(
                replica.provenance().orderMillis(),
                Math.max(replica.stamps().tagsMillis(), replica.stamps().holdMillis()));
        ApplyContext.require(
                latest <= entry.nowMillis() + MAX_ORDER_AHEAD.toMillis(),
                Fault.INVALID_ARGUMENT,
                () -> ReplicaRules.describe(key, replica.id()) + " is ordered or changed at "
                        + Instant.ofEpochMilli(latest) + ", more than " + MAX_ORDER_AHEAD.toHours()
                        + " hours in the future. Check the clocks of both servers.");
    }

    private static void requireSameTime(ObjectKey key, ObjectRow row, Replica replica) {
        if (row.getModifiedMillis() != replica.modified().toEpochMilli()) {
            throw collision(key, row);
        }
    }

    private static FlareException collision(ObjectKey key, ObjectRow row) {
        return new FlareException(
                Fault.REPLICA_CONFLICT,
                "The destination has a different version with the id " + ValueCodec.id(row) + ", from "
                        + Instant.ofEpochMilli(row.getModifiedMillis())
                        + ". Replication never replaces a version. Delete one of the two versions of " + key + ".");
    }
}
