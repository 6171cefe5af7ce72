package flare.metadata.state;

import flare.metadata.ChangeCommand;
import flare.metadata.ChangeQuery;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ChangeRows;
import flare.metadata.wire.ChangeRow;
import flare.model.BucketInfo.Versioning;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.VersionId;
import flare.model.change.BucketChange;
import flare.model.change.ChangeKind;
import flare.model.change.ChangeLog;
import flare.model.change.OpenItem;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A change log in the model. It keeps trimmed changes, so a sequence number is a position in its list. */
final class ModelChangeLog {
    private static final Comparator<OpenItem.Id> ITEM_ORDER = Comparator.comparing(OpenItem.Id::key)
            .thenComparing(id -> id.versionId().toString());
    static final Comparator<SubscriptionId> ORDER = Comparator.<SubscriptionId>comparingLong(
                    id -> id.bucket().value())
            .thenComparing(id -> id.target().value())
            .thenComparing(id -> id.remoteBucket().map(BucketName::value).orElse(""));

    final ModelBucket bucket;
    final Map<Purpose, ChangeQuery.StoredRules> rules = new EnumMap<>(Purpose.class);
    final TreeMap<SubscriptionId, Reader> readers = new TreeMap<>(ORDER);
    long first = 1;
    boolean deleted;
    Optional<Duration> retention = Optional.empty();
    Instant watchedUntil = Instant.EPOCH;

    private final ModelEntry entry;
    private final long epoch;
    private final List<BucketChange> changes = new ArrayList<>();
    private final List<Long> storedBytesBefore = new ArrayList<>(List.of(0L));
    private long objectBytes;

    ModelChangeLog(ModelEntry entry, ModelBucket bucket) {
        this.entry = entry;
        this.bucket = bucket;
        this.epoch = entry.version();
    }

    void added(ObjectInfo info) {
        append(entry.origin.kindOfAddition(info.mark().deleteMarker()), info);
    }

    void updated(ObjectInfo info) {
        entry.origin.kindOfUpdate().ifPresent(kind -> append(kind, info));
    }

    void append(ChangeKind kind, ObjectInfo info) {
        Optional<VersionId> id =
                Optional.of(info.versionId()).filter(any -> bucket.versioning != Versioning.UNVERSIONED);
        ChangeRow stored = ChangeRecorder.describe(
                        entry.origin, kind, info.key(), ValueCodec.encode(info), entry.nowMillis())
                .setVersionId(id.map(VersionId::toString).orElse(""))
                .setNumber(entry.version())
                .setSequencer(entry.issueSequencer())
                .setObjectBytesBefore(objectBytes)
                .build();
        storedBytesBefore.add(storedBytesBefore.get(changes.size()) + ChangeRows.storedBytes(stored));
        objectBytes += kind.createsObject() ? info.size() : 0;
        changes.add(new BucketChange(
                next(),
                kind,
                entry.origin.source(),
                info.key(),
                id,
                entry.version(),
                Math.max(entry.sequencer, entry.version()),
                entry.now(),
                info.lastModified(),
                info.mark().deleteMarker(),
                info.size(),
                info.etag(),
                BucketChange.Details.of(info),
                entry.origin.cause()));
    }

    long next() {
        return changes.size() + 1L;
    }

    Stream<BucketChange> from(long sequence) {
        return changes.subList((int) Math.min(Math.max(sequence, first), next()) - 1, changes.size()).stream();
    }

    long revision(Purpose purpose) {
        return Optional.ofNullable(rules.get(purpose))
                .map(ChangeQuery.StoredRules::revision)
                .orElse(0L);
    }

    ChangeLog describe() {
        return new ChangeLog(
                bucket.id,
                bucket.name,
                deleted,
                epoch,
                first,
                next(),
                storedBytesBefore.get(changes.size()) - storedBytesBefore.get((int) first - 1),
                from(first).findFirst().map(BucketChange::time),
                readers.values().stream()
                        .mapToLong(reader -> reader.cursor)
                        .min()
                        .orElse(next()),
                retention,
                watchedUntil,
                revision(Purpose.NOTIFICATION),
                revision(Purpose.REPLICATION));
    }

    void removeFinished() {
        if (deleted) {
            retention = Optional.empty();
            readers.values().forEach(reader -> reader.scan = Optional.empty());
            readers.values()
                    .removeIf(reader -> reader.cursor == next()
                            && reader.items.isEmpty()
                            && (reader.loss.isEmpty() || reader.id.purpose() == Purpose.REPLICATION));
            rules.keySet()
                    .retainAll(readers.keySet().stream()
                            .map(SubscriptionId::purpose)
                            .toList());
        }
    }

    /** A subscription to the log. */
    final class Reader {
        final SubscriptionId id;
        final TreeMap<OpenItem.Id, OpenItem> items = new TreeMap<>(ITEM_ORDER);
        boolean paused;
        Optional<Instant> loss = Optional.empty();
        Optional<Subscription.Scan> scan = Optional.empty();
        private final long created = entry.version();
        private long cursor = next();
        private long lost;
        private long skipped;
        private boolean existingScanned;
        private boolean lacksReplicas;
        private String destinationId = "";
        private boolean unlistedFailures;
        private String lastError = "";

        Reader(SubscriptionId id) {
            this.id = id;
        }

        void restartScan(boolean existing) {
            lacksReplicas = false;
            scan = Optional.of(new Subscription.Scan(
                    entry.version(),
                    existing || scan.filter(Subscription.Scan::existing).isPresent(),
                    scan.map(Subscription.Scan::options).orElse(""),
                    Optional.empty(),
                    0));
        }

        void requestScan(String options) {
            ModelEntry.require(!deleted, Fault.NO_SUCH_BUCKET, "deleted");
            entry.issueSequencer();
            lacksReplicas = false;
            unlistedFailures = false;
            scan = Optional.of(new Subscription.Scan(entry.version(), true, options, Optional.empty(), 0));
        }

        long skip(long before) {
            long passed = pass(before);
            skipped += passed;
            return passed;
        }

        void loseTrimmed() {
            if (cursor < first) {
                lost += pass(first);
                loss = Optional.of(entry.now());
            }
        }

        private long pass(long before) {
            long passed = Math.max(0, Math.min(before, next()) - cursor);
            cursor += passed;
            if (passed > 0 && id.purpose() == Purpose.REPLICATION) {
                restartScan(false);
            }
            return passed;
        }

        void advance(ChangeCommand.Progress progress) {
            if (progress.rulesRevision() == revision(id.purpose())) {
                cursor = Math.min(next(), Math.max(cursor, progress.cursor()));
                lastError = progress.lastError();
                unlistedFailures |= progress.unlistedFailures();
                String previous = destinationId;
                destinationId = progress.destinationId().isEmpty() ? previous : progress.destinationId();
                if (!previous.isEmpty() && !previous.equals(destinationId)) {
                    restartScan(false);
                }
                progress.removeItems().forEach(items::remove);
                progress.putItems().forEach(item -> items.put(item.id(), item));
                progress.scan()
                        .ifPresent(reported -> scan.filter(running -> running.request() == reported.request())
                                .ifPresent(running -> advanceScan(running, reported)));
                removeFinished();
            }
        }

        private void advanceScan(Subscription.Scan running, ChangeCommand.ScanProgress reported) {
            lacksReplicas |= reported.lacksReplicas();
            if (reported.finished()) {
                scan = Optional.empty();
                existingScanned |= running.existing();
                loss = loss.filter(any -> id.purpose() == Purpose.NOTIFICATION);
            } else {
                scan = Optional.of(new Subscription.Scan(
                        running.request(),
                        running.existing(),
                        running.options(),
                        reported.after(),
                        reported.scanned()));
            }
        }

        Subscription toSubscription() {
            Optional<BucketChange> unsent = from(cursor).findFirst();
            long bytes = from(cursor)
                    .filter(change -> change.kind().createsObject())
                    .mapToLong(BucketChange::size)
                    .sum();
            long failed = items.values().stream().filter(OpenItem::failed).count();
            long nextNumber = (entry.index() + 1) * 65536;
            return new Subscription(
                    id,
                    bucket.name,
                    bucket.owner,
                    deleted,
                    created,
                    revision(id.purpose()),
                    cursor,
                    unsent.map(BucketChange::number).orElse(nextNumber) - 1,
                    entry.sequencer == 0 ? nextNumber - 1 : entry.sequencer + 1,
                    paused,
                    new Subscription.Backlog(from(cursor).count(), bytes, unsent.map(BucketChange::time)),
                    new Subscription.Losses(lost, skipped, loss),
                    new Subscription.Items(
                            items.size() - failed,
                            failed,
                            items.values().stream().mapToLong(OpenItem::size).sum()),
                    scan,
                    existingScanned,
                    lacksReplicas,
                    destinationId,
                    unlistedFailures,
                    lastError);
        }
    }
}
