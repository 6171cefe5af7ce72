package flare.metadata.state;

import flare.metadata.HistoryCommand;
import flare.metadata.codec.HistoryCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.query.RestoreRules;
import flare.metadata.query.RestoreScan;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.BucketRules;
import flare.metadata.rows.ExtentsBudget;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.HistoryJobRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.Versioning;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.VersionMark;
import flare.model.history.RestoreAction;
import flare.model.history.RestoreTotals;
import flare.model.history.RestoredKey;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Writes one page of a restore or fork. Each object shares the blobs of its earlier version, so no chunk is written. A restore
 * goes through {@link VersionCommands} like a client's write, so locks, events, replication and the history apply to it. Both obey the
 * {@link RestoreRules}.
 */
final class RestoreStep {
    private static final int MAX_PROBLEMS = 20;
    private static final String UNREADABLE =
            "The data of the earlier object cannot be read. If a data node is down, start it and"
                    + " try again. Otherwise, run 'flare fsck --disks'";

    private final ApplyContext entry;
    private final ObjectCommands objects;
    private final HistoryRows history;
    private final HistoryJobRow.Builder job;
    private final BucketRow.Builder target;
    private final ExtentsBudget extents;
    private final RestoreRules rules;
    /** False at an earlier feature level, whose log entries must keep their results. */
    private final boolean obeysRules;

    private RestoreTotals totals;

    RestoreStep(
            ApplyContext entry,
            ObjectCommands objects,
            HistoryRows history,
            HistoryJobRow.Builder job,
            BucketRow.Builder target) {
        this.entry = entry;
        this.objects = objects;
        this.history = history;
        this.job = job;
        this.target = target;
        this.extents = new ExtentsBudget(entry.batch());
        this.rules = new RestoreRules(
                entry.batch(),
                BucketRules.of(entry.batch(), target, HistoryCodec.decodeRules(job.getEncryptionRules())),
                job.getDestination() != 0);
        this.obeysRules = objects.obeysBucketRules();
        this.totals = HistoryCodec.decode(job.getTotals());
    }

    /** Returns true if more keys may remain. */
    boolean run(HistoryCommand.ContinueCopy step) {
        if (entry.spareVersions() < step.limit()) {
            return true;
        }
        Set<Long> unreadable = Set.copyOf(step.unreadableVersions());
        RestoreScan.Scanned scanned = new RestoreScan(entry.batch(), history, job, extents, this::adapt)
                .forEach(step.limit(), step.checkedThrough(), difference -> {
                    entry.advanceVersion();
                    RestoredKey key = rules.describe(difference, write(difference, unreadable));
                    totals = totals.plus(obeysRules ? key : key.unrestricted());
                });
        job.setTotals(HistoryCodec.encode(totals)).setExamined(job.getExamined() + scanned.examined());
        scanned.next().ifPresent(cursor -> job.setCursor(ByteString.copyFrom(cursor)));
        return scanned.next().isPresent();
    }

    private RestoreAction write(RestoreScan.Difference difference, Set<Long> unreadable) {
        Optional<String> rejection = Optional.ofNullable(difference.earlier())
                .filter(earlier -> obeysRules)
                .flatMap(earlier -> unreadable.contains(earlier.getVersion())
                        ? Optional.of(UNREADABLE)
                        : rules.findViolation(earlier));
        if (rejection.isPresent()) {
            report(difference.key(), rejection.get());
            return RestoreAction.REJECT;
        }
        return rules.isFork() ? addToFork(difference) : restore(difference);
    }

    private RestoreAction addToFork(RestoreScan.Difference difference) {
        ObjectRow earlier = Objects.requireNonNull(difference.earlier());
        ObjectRow.Builder row = RestoreScan.restorable(adapt(earlier)).toBuilder()
                .setVersion(entry.version())
                .setModifiedMillis(earlier.getModifiedMillis());

        row.getExtrasBuilder().clearOwner().clearAcl();
        if (!target.getOwner().isEmpty()) {
            row.getExtrasBuilder().setOwner(target.getOwner());
        }
        add(difference.key(), row.build(), earlier);
        return difference.action();
    }

    private RestoreAction restore(RestoreScan.Difference difference) {
        ObjectKey key = difference.key();
        if (difference.action() == RestoreAction.KEEP) {
            return RestoreAction.KEEP;
        }
        if (difference.conflict().isPresent()) {
            report(key, difference.conflict().get());
            return RestoreAction.SKIP;
        }
        if (history.firstChange(key.bytes(), job.getStartSequence()).isPresent()) {
            report(key, "The key changed after the restore began");
            return RestoreAction.SKIP;
        }
        try {
            ObjectRow earlier = difference.earlier();
            if (earlier != null) {
                add(key, describe(key, earlier), earlier);
            } else if (BucketRows.versioning(target) == Versioning.UNVERSIONED) {
                objects.deleteKey(target, key);
            } else {
                objects.addMarker(target, key, newId(key), ObjectAttributes.NONE);
            }
            return difference.action();
        } catch (FlareException rejection) {
            report(key, String.valueOf(rejection.getMessage()));
            return RestoreAction.REJECT;
        }
    }

    /** Returns the new version with the current time and the bucket's default retention, or rejects it. */
    private ObjectRow describe(ObjectKey key, ObjectRow earlier) {
        VersionId id = newId(key);
        objects.versions().checkQuota(target, key, id, earlier.getSize());
        ObjectInfo from = ValueCodec.decode(key, RestoreScan.restorable(adapt(earlier)), true);
        var created =
                new ObjectCommands.NewVersion(from.size(), from.etag(), from.attributes(), from.extras(), from.parts());
        return ValueCodec.encode(
                objects.describe(target, key, created, Optional.empty()).withMark(new VersionMark(id, true, false)));
    }

    /**
     * Returns the id that a client's write would get, unless that write would replace a noncurrent null version. Undoing the
     * restore could not bring that version back.
     */
    private VersionId newId(ObjectKey key) {
        ObjectRow hidden = BucketRows.versioning(target) == Versioning.SUSPENDED
                ? objects.rows().olderNull(new BucketId(target.getId()), key)
                : null;
        return hidden == null || hidden.getDeleteMarker()
                ? objects.versions().newId(target)
                : VersionRows.localId(target, entry.version());
    }

    private ObjectRow adapt(ObjectRow earlier) {
        return obeysRules ? rules.bucket().adapt(earlier) : earlier;
    }

    private void add(ObjectKey key, ObjectRow row, ObjectRow earlier) {
        objects.references().putShared(row.getVersion(), extents.read(earlier.getVersion()));
        objects.versions().add(target, key, row);
    }

    private void report(ObjectKey key, String reason) {
        if (job.getProblemsCount() < MAX_PROBLEMS) {
            job.addProblemsBuilder().setKey(key.text()).setReason(reason);
        }
    }
}
