package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.LifecycleCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.LifecycleRows;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.LifecycleRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.ObjectKey;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Applies commands that set lifecycle rules and expire versions. The rules are never interpreted here, because two
 * releases that interpret them differently would end up with different states. Instead, each expiry lists the
 * conditions under which the version is due, and only those are checked.
 */
final class LifecycleCommands {

    static final HandlerTable<LifecycleCommands> HANDLERS = new HandlerTable<LifecycleCommands>()
            .on(Command.SetLifecycle.class, LifecycleCommands::set)
            .on(Command.IndexAges.class, LifecycleCommands::index)
            .on(Command.ExpireVersions.class, LifecycleCommands::expire)
            .on(Command.PassMidnight.class, LifecycleCommands::pass);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final BucketCommands buckets;
    private final ObjectCommands objects;
    private final AgeIndex ages;
    private final Transitions transitions;

    LifecycleCommands(ApplyContext entry, BucketCommands buckets, ObjectCommands objects) {
        this.entry = entry;
        this.batch = entry.batch();
        this.buckets = buckets;
        this.objects = objects;
        this.transitions = new Transitions(entry, objects.rows());
        this.ages = new AgeIndex(entry, objects.rows());
    }

    Command.Done set(Command.SetLifecycle set) {
        BucketRow.Builder bucket = buckets.get(set.bucket());
        byte[] document = Keys.document(set.bucket(), LifecycleRows.DOCUMENT);
        if (set.rules().isPresent()) {
            set.rules().get().transitions().findAny().ifPresent(_ -> transitions.requireHardDisks());
            LifecycleRow.Builder row = LifecycleRow.newBuilder().setRules(entry.version());
            if (bucket.getRules() != 0) {
                LifecycleRow before = row(set.bucket());
                row.setWalked(before.getWalked()).setPosition(before.getPosition());
            }
            if (bucket.getObjects() == 0 && bucket.getVersions() == 0) {
                row.setWalked(LifecycleRows.SCAN_ORDER.size()).clearPosition();
            }
            batch.put(
                    Family.DOCUMENT, document, LifecycleCodec.encode(set.rules().get()));
            put(set.bucket(), row);
            bucket.setRules(entry.version()).setAged(true);
        } else if (bucket.getRules() != 0) {
            batch.delete(Family.DOCUMENT, document);
            put(set.bucket(), LifecycleRow.newBuilder());
            bucket.clearRules();
        }
        return new Command.Done();
    }

    /**
     * Restarts lifecycle processing for every bucket after the log time was set back. While the log time was ahead,
     * future days were marked as processed. Object locks also appeared to have ended, so the rows that schedule another
     * check of the locked versions were removed. The restart rebuilds the age index, which restores those rows.
     */
    void restartAll() {
        Map<BucketId, Long> ruled = new LinkedHashMap<>();
        batch.forEach(Family.AGE, Keys.FIRST, Keys.number(1), scan -> {
            long rules = EntryBatch.parse(Family.AGE, scan.value(), LifecycleRow.parser())
                    .getRules();
            if (rules != 0) {
                ruled.put(Keys.bucketOfLifecycleState(scan.key()), rules);
            }
        });
        ruled.forEach((bucket, rules) -> put(bucket, LifecycleRow.newBuilder().setRules(rules)));
    }

    /** Removes the lifecycle rows of a bucket that is being deleted and therefore has no versions. */
    static void remove(EntryBatch batch, BucketRow.Builder bucket) {
        if (bucket.getAged()) {
            BucketId id = new BucketId(bucket.getId());
            batch.delete(Family.DOCUMENT, Keys.document(id, LifecycleRows.DOCUMENT));
            batch.delete(Family.AGE, Keys.lifecycleState(id));
        }
    }

    boolean index(Command.IndexAges index) {
        entry.requireTerm(index.term());
        BucketRow.Builder bucket = buckets.get(index.bucket());
        if (!bucket.getAged()) {
            return false;
        }
        return bucket.getRules() == 0 ? clearIndex(bucket, index.limit()) : buildIndex(bucket, index.limit());
    }

    private boolean clearIndex(BucketRow.Builder bucket, int limit) {
        BucketId id = new BucketId(bucket.getId());
        byte[] all = Keys.bucket(id);
        int cleared = batch.deleteFirst(Family.AGE, all, Keys.prefixEnd(all), limit);
        if (cleared < limit) {
            batch.delete(Family.AGE, Keys.lifecycleState(id));
            bucket.clearAged();
        }
        return cleared == limit;
    }

    private boolean buildIndex(BucketRow.Builder bucket, int limit) {
        BucketId id = new BucketId(bucket.getId());
        LifecycleRow.Builder row = row(id).toBuilder();
        int remaining = limit;
        while (remaining > 0 && row.getWalked() < LifecycleRows.SCAN_ORDER.size()) {
            remaining -= indexPage(bucket, row, remaining);
        }
        put(id, row);
        return row.getWalked() < LifecycleRows.SCAN_ORDER.size();
    }

    /** Indexes up to {@code limit} rows of the current column family, and returns the number of rows indexed. */
    private int indexPage(BucketRow.Builder bucket, LifecycleRow.Builder row, int limit) {
        Family family = LifecycleRows.SCAN_ORDER.get(row.getWalked());
        byte[] all = Keys.number(bucket.getId());
        byte[] position = row.getPosition().toByteArray();
        int rows = 0;
        try (RowScan scan =
                batch.scan(family, position.length == 0 ? all : Keys.after(position), Keys.prefixEnd(all))) {
            while (rows < limit && scan.next()) {
                position = scan.key();
                byte[] key = family == Family.OBJECT ? Keys.keyOfObject(position) : Keys.keyOfVersion(position);
                ages.add(bucket, ObjectKey.of(key), EntryBatch.parse(family, scan.value(), ObjectRow.parser()));
                rows++;
            }
        }
        boolean more = rows == limit;
        row.setWalked(row.getWalked() + (more ? 0 : 1))
                .setPosition(more ? ByteString.copyFrom(position) : ByteString.EMPTY);
        return rows;
    }

    Command.Expired expire(Command.ExpireVersions expire) {
        entry.requireTerm(expire.term());
        BucketRow.Builder bucket = buckets.get(expire.bucket());
        ApplyContext.require(
                bucket.getRules() != 0 && bucket.getRules() == expire.rules(),
                Fault.CONFLICT,
                () -> "The lifecycle rules of bucket " + bucket.getName() + " have changed");
        requirePassed(expire.midnight());
        List<Integer> indexes = new ArrayList<>();
        for (int index = 0; index < expire.expiries().size(); index++) {
            if (expireIfDue(bucket, expire.expiries().get(index))) {
                indexes.add(index);
            }
        }
        expire.rechecks().forEach(recheck -> removeRecheck(expire.bucket(), recheck));
        if (expire.last()) {
            markProcessed(expire.bucket(), expire.midnight());
        }
        return new Command.Expired(indexes);
    }

    Command.Done pass(Command.PassMidnight pass) {
        entry.requireTerm(pass.term());
        requirePassed(pass.midnight());
        for (Command.BucketRules one : pass.buckets()) {
            BucketRow.Builder bucket = batch.bucket(one.bucket());
            if (bucket != null && bucket.getRules() != 0 && bucket.getRules() == one.rules()) {
                markProcessed(one.bucket(), pass.midnight());
            }
        }
        return new Command.Done();
    }

    private void requirePassed(Instant midnight) {
        ApplyContext.require(
                !midnight.isAfter(entry.runningNow()),
                Fault.UNAVAILABLE,
                () -> "Lifecycle expiration is postponed until " + midnight
                        + " has certainly passed, because a clock jumped ahead. Check the clocks with 'flare doctor'.");
    }

    private void markProcessed(BucketId bucket, Instant midnight) {
        LifecycleRow row = row(bucket);
        put(bucket, row.toBuilder().setHandledMillis(Math.max(row.getHandledMillis(), midnight.toEpochMilli())));
    }

    /** Expires the version if all conditions of the expiry still hold. Returns true if it did. */
    private boolean expireIfDue(BucketRow.Builder bucket, Command.Expiry expiry) {
        BucketId id = new BucketId(bucket.getId());
        ObjectKey key = expiry.key();
        VersionRows rows = objects.rows();
        ObjectRow row = rows.byNumber(id, key, expiry.version());
        if (row == null
                || !ValueCodec.decode(row.getExtras())
                        .tags()
                        .entrySet()
                        .containsAll(expiry.tags().entrySet())) {
            return false;
        }
        if (expiry.successor() == 0 && !row.getDeleteMarker()) {
            ObjectRow current = rows.current(id, key);
            if (current == null || current.getVersion() != row.getVersion()) {
                return false;
            }
            if (expiry.storageClass().isPresent()) {
                return transitions.apply(id, key, row, expiry.storageClass().get());
            }
            objects.deleteKey(bucket, key);
            return true;
        }
        boolean due = expiry.successor() == 0
                ? rows.isAlone(id, key, row)
                : expiry.successor() > row.getVersion()
                        && rows.byNumber(id, key, expiry.successor()) != null
                        && rows.countNewerNoncurrent(id, key, row.getVersion(), expiry.newerKept())
                                >= expiry.newerKept();
        if (expiry.storageClass().isPresent()) {
            return due && transitions.apply(id, key, row, expiry.storageClass().get());
        }
        if (!due || objects.versions().isLocked(row, false)) {
            return false;
        }
        objects.versions().remove(bucket, key, row, false);
        return true;
    }

    private void removeRecheck(BucketId bucket, Command.Recheck recheck) {
        byte[] index = Keys.recheck(
                bucket, recheck.millis(), recheck.version(), recheck.key().bytes());
        byte[] requestedAt = batch.get(Family.AGE, index);
        if (requestedAt != null
                && ByteBuffer.wrap(requestedAt).getLong() == recheck.requestedAt()
                && !isDelayed(bucket, recheck)) {
            batch.delete(Family.AGE, index);
        }
    }

    /** Returns true if the recheck is for the end of a retention that gaps in the log time have postponed. */
    private boolean isDelayed(BucketId bucket, Command.Recheck recheck) {
        ObjectRow row = entry.timeGaps().gaps().isEmpty() && !entry.timeGaps().isSetBack()
                ? null
                : objects.rows().byNumber(bucket, recheck.key(), recheck.version());
        return row != null && entry.lockTime(row).toEpochMilli() < recheck.millis();
    }

    private LifecycleRow row(BucketId bucket) {
        return batch.existing(
                Family.AGE,
                Keys.lifecycleState(bucket),
                LifecycleRow.parser(),
                () -> "Bucket " + bucket.value() + " has lifecycle rules but no lifecycle state row");
    }

    private void put(BucketId bucket, LifecycleRow.Builder row) {
        batch.put(Family.AGE, Keys.lifecycleState(bucket), row.build());
    }
}
