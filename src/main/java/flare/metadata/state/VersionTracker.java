package flare.metadata.state;

import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.ChangeStamps;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.VersionMark;
import flare.model.VersionTracking;
import flare.model.change.ChangeSource;
import java.util.Optional;

/**
 * Orders and stamps the changes that are made in this cluster, so that each one supersedes everything that this cluster
 * has seen, even if another site's clock is ahead.
 *
 * <p>A bucket is tracked from its first replication rules or replicated write, or from its first announced version id,
 * which contains no order. All need at least feature level 11, so older log entries apply as they always did.
 */
final class VersionTracker {

    enum Amended {
        TAGS,
        LEGAL_HOLD,
        RETENTION
    }

    private final ApplyContext entry;
    private final VersionRows rows;

    VersionTracker(ApplyContext entry, VersionRows rows) {
        this.entry = entry;
        this.rows = rows;
    }

    /** Starts to track the bucket. Tracking never ends, because the stored orders and stamps remain. */
    static void track(RowReader rows, BucketRow.Builder bucket) {
        useGlobalIds(rows, bucket);
        bucket.setTracked(true);
    }

    /** Switches the bucket to UUIDs for new version ids, because another Flare cluster can issue the same hex ids. */
    static void useGlobalIds(RowReader rows, BucketRow.Builder bucket) {
        if (!bucket.hasSite()) {
            bucket.setSite(MetaRows.cluster(rows).getClusterId().getLow());
        }
    }

    /** Returns the new version with its announced id, if any, and with an order after that of its key's newest version. */
    ObjectInfo orderAsNewest(BucketRow.Builder bucket, ObjectInfo created) {
        Optional<VersionId> announced = entry.origin().announcedVersion();
        if (announced.isEmpty()) {
            return withOrder(bucket, created);
        }
        ApplyContext.require(
                !created.versionId().isNull(),
                Fault.CONFLICT,
                () -> "The versioning of bucket " + bucket.getName() + " changed during the request. Try again");
        track(entry.batch(), bucket);
        return withOrder(bucket, created.withMark(new VersionMark(announced.get(), true, false)));
    }

    private ObjectInfo withOrder(BucketRow.Builder bucket, ObjectInfo created) {
        ObjectRow newest = bucket.getTracked() ? rows.newest(new BucketId(bucket.getId()), created.key()) : null;
        if (newest == null) {
            return created;
        }
        // A lifecycle marker must hide only the expired version, and not a newer one that is still in transit.
        boolean lifecycle = entry.origin().source() == ChangeSource.LIFECYCLE;
        long previous = VersionRows.order(newest).millis();
        long offset = (lifecycle ? previous + 1 : after(previous)) - entry.nowMillis();
        return created.withTracking(new VersionTracking(offset, ChangeStamps.NONE, 0, false, lifecycle, 0));
    }

    /**
     * Returns the version with the current command recorded as its last change. A change of the tags or the legal hold
     * also gets a new stamp.
     */
    ObjectInfo stamp(BucketRow.Builder bucket, ObjectInfo version, Amended amended) {
        if (!bucket.getTracked()) {
            return version;
        }
        VersionTracking old = version.tracking();
        long tags = old.stamps().tagsMillis();
        long hold = old.stamps().holdMillis();
        ChangeStamps stamps = switch (amended) {
            case TAGS -> new ChangeStamps(after(tags), hold);
            case LEGAL_HOLD -> new ChangeStamps(tags, after(hold));
            case RETENTION -> old.stamps();
        };
        boolean holdReplicated = old.holdReplicated() && amended != Amended.LEGAL_HOLD;
        return version.withTracking(
                new VersionTracking(old.orderOffsetMillis(), stamps, entry.version(), holdReplicated));
    }

    /** Records that the version is current again, because another S3 store may never have received it (RP4). */
    ObjectRow markRestored(BucketRow.Builder bucket, ObjectRow row) {
        return bucket.getReplicationRules() == 0
                ? row
                : row.toBuilder()
                        .setTracking(row.getTracking().toBuilder().setRestored(entry.version()))
                        .build();
    }

    private long after(long millis) {
        return Math.max(entry.nowMillis(), millis + 1);
    }
}
