package flare.metadata.query;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.ObjectKey;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.LifecycleRules.Due;
import flare.model.lifecycle.LifecycleWindows;
import flare.model.lifecycle.LifecycleWindows.Window;
import flare.model.lifecycle.StorageClasses;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Uses the age index to find one page of versions that are due under a bucket's lifecycle rules. */
final class DueVersions {

    private record VersionKey(ObjectKey key, long version) {}

    private record Range(byte[] from, byte[] to) {}

    private final RowReader rows;
    private final VersionRows versions;
    private final Query.ListDueVersions list;
    private final BucketId bucket;
    private final Optional<Query.NumberedRules> numbered;
    private final LifecycleDays days;
    private final Optional<Instant> processedUntil;
    private final boolean hasOlderVersions;
    private final boolean hasTransitions;
    private final Map<VersionKey, Query.DueVersion> due = new LinkedHashMap<>();
    private final List<Command.Recheck> rechecks = new ArrayList<>();
    private int read;

    DueVersions(RowReader rows, LifecycleQueries lifecycles, Query.ListDueVersions list) {
        CopyQueries.checkLimit(list.limit());
        this.rows = rows;
        this.versions = new VersionRows(rows);
        this.list = list;
        this.bucket = list.bucket();
        this.numbered = lifecycles.rules(bucket);
        this.days = list.days()
                .excluding(
                        MetaRows.timeGaps(rows),
                        numbered.map(Query.NumberedRules::number).orElse(0L));
        this.processedUntil = lifecycles.processedUntil(bucket);
        this.hasTransitions =
                numbered.filter(known -> known.rules().hasTransitions()).isPresent();
        this.hasOlderVersions = lifecycles.hasOlderVersions(bucket);
    }

    Query.DueVersions page() {
        if (numbered.isEmpty()) {
            return toPage(0, Optional.empty());
        }
        for (Range range : ranges(numbered.get().rules())) {
            Optional<byte[]> next = read(range, numbered.get().rules());
            if (next.isPresent()) {
                return toPage(numbered.get().number(), next);
            }
        }
        return toPage(numbered.get().number(), Optional.empty());
    }

    /** Builds the page, oldest version first, because the expiry command skips a version whose successor is gone. */
    private Query.DueVersions toPage(long rules, Optional<byte[]> next) {
        List<Query.DueVersion> oldestFirst = due.values().stream()
                .sorted(Comparator.comparingLong(match -> match.expiry().version()))
                .toList();
        boolean uploads =
                numbered.filter(known -> known.rules().abortsUploads()).isPresent();
        return new Query.DueVersions(rules, oldestFirst, rechecks, read, uploads, next);
    }

    private List<Range> ranges(LifecycleRules rules) {
        List<Range> ranges = new ArrayList<>();
        byte[] noKey = {};
        ranges.add(new Range(
                Keys.recheck(bucket, 0, 0, noKey),
                Keys.recheck(bucket, list.midnight().toEpochMilli() + 1, 0, noKey)));
        for (Window window : LifecycleWindows.of(rules, processedUntil, list.midnight(), days)) {
            ranges.add(new Range(Keys.ages(bucket, window.fromMillis()), Keys.ages(bucket, window.toMillis())));
        }
        return ranges;
    }

    /** Reads one range of the index. Returns the key to continue after if the page is full. */
    private Optional<byte[]> read(Range range, LifecycleRules rules) {
        byte[] from = list.after()
                .map(Keys::after)
                .filter(after -> Arrays.compareUnsigned(after, range.from) > 0)
                .orElse(range.from);
        if (Arrays.compareUnsigned(from, range.to) >= 0) {
            return Optional.empty();
        }
        try (RowScan scan = rows.scan(Family.AGE, from, range.to)) {
            while (scan.next()) {
                byte[] rowKey = scan.key();
                ObjectKey key = ObjectKey.of(Keys.keyOfAge(rowKey));
                long version = Keys.versionOfAge(rowKey);
                if (Keys.isRecheck(rowKey)) {
                    long requestedAt = ByteBuffer.wrap(scan.value()).getLong();
                    rechecks.add(new Command.Recheck(key, Keys.millisOfAge(rowKey), version, requestedAt));
                }
                evaluate(key, version, Keys.isRecheck(rowKey), rules);
                read++;
                if (read >= list.limit() || due.size() >= list.limit()) {
                    return Optional.of(rowKey);
                }
            }
        }
        return Optional.empty();
    }

    private void evaluate(ObjectKey key, long version, boolean isRecheck, LifecycleRules rules) {
        ObjectRow newest = hasOlderVersions ? versions.newest(bucket, key) : versions.current(bucket, key);
        if (newest == null) {
            return;
        }
        boolean isNewest = newest.getVersion() == version;
        ObjectRow row = isNewest ? newest : hasOlderVersions ? versions.older(bucket, key, version) : null;
        if (isNewest) {
            evaluateNewest(key, newest, rules);
        } else if (isRecheck && row != null) {
            evaluateNoncurrent(key, row, versions.successor(bucket, key, version), rules);
        }
        if (!hasOlderVersions || row == null) {
            return;
        }
        if (isNewest && rules.maxNewerKept() > 0) {
            evaluateAllNoncurrent(key, newest, rules);
        }
        ObjectRow before = isRecheck ? null : versions.predecessor(bucket, key, version);
        if (before != null) {
            evaluateNoncurrent(key, before, row, rules);
        }
    }

    private void evaluateNewest(ObjectKey key, ObjectRow row, LifecycleRules rules) {
        if (!row.getDeleteMarker()) {
            addTransition(key, row, null, 0, rules);
            rules.ofCurrent(version(key, row), days).ifPresent(match -> add(key, row, 0, match));
        } else if (versions.isAlone(bucket, key, row)) {
            rules.ofExpiredMarker(key, written(row), days).ifPresent(match -> add(key, row, 0, match));
        }
    }

    /**
     * Evaluates all noncurrent versions of the key. A rule may keep only the newest N noncurrent versions, so writing a
     * new version can make an older version due.
     */
    private void evaluateAllNoncurrent(ObjectKey key, ObjectRow newest, LifecycleRules rules) {
        ObjectRow successor = newest;
        int newer = 0;
        for (ObjectRow row : versions.olderThan(bucket, key, newest.getVersion())) {
            evaluateNoncurrent(key, row, successor, newer, rules);
            newer += row.getDeleteMarker() ? 0 : 1;
            successor = row;
        }
    }

    private void evaluateNoncurrent(ObjectKey key, ObjectRow row, @Nullable ObjectRow successor, LifecycleRules rules) {
        if (successor != null) {
            int newer = versions.countNewerNoncurrent(bucket, key, row.getVersion(), rules.maxNewerKept());
            evaluateNoncurrent(key, row, successor, newer, rules);
        }
    }

    private void evaluateNoncurrent(
            ObjectKey key, ObjectRow row, ObjectRow successor, int newer, LifecycleRules rules) {
        addTransition(key, row, successor, newer, rules);
        rules.ofNoncurrent(version(key, row), written(successor), newer, days)
                .filter(match -> !hasUncertainDate(successor))
                .ifPresent(match -> add(key, row, successor.getVersion(), match));
    }

    /** An expiration that is also due replaces the transition, because it is added later under the same key. */
    private void addTransition(
            ObjectKey key, ObjectRow row, @Nullable ObjectRow successor, int newer, LifecycleRules rules) {
        if (!hasTransitions || row.getDeleteMarker()) {
            return;
        }
        String stored = StorageClasses.of(ValueCodec.decode(row.getAttributes()));
        Optional<Instant> since = Optional.ofNullable(successor).map(DueVersions::written);
        rules.transitionOf(version(key, row), since, newer, list.midnight(), days)
                .filter(match -> StorageClasses.isColder(match.action().storageClass(), stored)
                        || new ClassRows(rows).needsMove(row.getVersion()))
                .ifPresent(match -> put(
                        row,
                        match.rule(),
                        new Command.Expiry(
                                key,
                                row.getVersion(),
                                successor == null ? 0 : successor.getVersion(),
                                match.action().newerKept().orElse(0),
                                match.rule().filter().tags(),
                                Optional.of(match.action().storageClass()))));
    }

    private void add(ObjectKey key, ObjectRow row, long successor, Due match) {
        if (match.at().isAfter(list.midnight()) || hasUncertainDate(row)) {
            return;
        }
        int kept = successor == 0
                ? 0
                : match.rule().noncurrent().flatMap(Noncurrent::newerKept).orElse(0);
        put(
                row,
                match.rule(),
                new Command.Expiry(
                        key,
                        row.getVersion(),
                        successor,
                        kept,
                        match.rule().filter().tags()));
    }

    private void put(ObjectRow row, LifecycleRule rule, Command.Expiry expiry) {
        due.put(
                new VersionKey(expiry.key(), row.getVersion()),
                new Query.DueVersion(expiry, ValueCodec.id(row), row.getDeleteMarker(), rule.id()));
    }

    /** The date of a replica comes from another store's clock, which may agree with the clocks and not with the log time. */
    private boolean hasUncertainDate(ObjectRow row) {
        return row.hasProvenance() && days.gaps().isDuringSetback(row.getVersion());
    }

    private static LifecycleRules.Version version(ObjectKey key, ObjectRow row) {
        return new LifecycleRules.Version(
                key, row.getSize(), ValueCodec.decode(row.getExtras()).tags(), written(row));
    }

    private static Instant written(ObjectRow row) {
        return Instant.ofEpochMilli(row.getModifiedMillis());
    }
}
