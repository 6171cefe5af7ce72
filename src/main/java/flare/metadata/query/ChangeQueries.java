package flare.metadata.query;

import flare.metadata.ChangeQuery;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ChangeCodec;
import flare.metadata.codec.EntryCodec;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.ChangeRow;
import flare.metadata.wire.OpenItemValue;
import flare.metadata.wire.PositionRow;
import flare.metadata.wire.SubscriptionRow;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.change.BucketChange;
import flare.model.change.ChangeLog;
import flare.model.change.OpenItem;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the {@link ChangeQuery} queries. */
public final class ChangeQueries {
    static final HandlerTable<ChangeQueries> HANDLERS = new HandlerTable<ChangeQueries>()
            .onQuery(ChangeQuery.ListTargets.class, (queries, query) -> queries.targets())
            .onQuery(ChangeQuery.GetTarget.class, (queries, query) -> queries.rows.target(query.name()))
            .onQuery(ChangeQuery.GetRules.class, ChangeQueries::rules)
            .onQuery(ChangeQuery.GetChangeLog.class, ChangeQueries::log)
            .onQuery(ChangeQuery.ListChangeLogs.class, ChangeQueries::logs)
            .onQuery(ChangeQuery.ListChanges.class, ChangeQueries::changes)
            .onQuery(ChangeQuery.ListSubscriptions.class, ChangeQueries::subscriptions)
            .onQuery(ChangeQuery.GetSubscriptions.class, ChangeQueries::bucketSubscriptions)
            .onQuery(ChangeQuery.CountDiscarded.class, (queries, query) -> queries.rows.discardedChanges())
            .onQuery(ChangeQuery.ListOpenItems.class, ChangeQueries::items)
            .onQuery(ChangeQuery.GetReplicationState.class, ChangeQueries::replicationState);

    private final RowReader reader;
    private final ChangeRows rows;

    public ChangeQueries(RowReader reader) {
        this.reader = reader;
        this.rows = new ChangeRows(reader);
    }

    private List<Target> targets() {
        return rows.targets().stream().map(ChangeCodec::decode).toList();
    }

    private Optional<ChangeQuery.StoredRules> rules(ChangeQuery.GetRules get) {
        return rows.rules(get.bucket(), get.purpose())
                .map(document -> new ChangeQuery.StoredRules(
                        ChangeRows.revision(rows.existingLog(get.bucket()), get.purpose()), document));
    }

    private Optional<ChangeLog> log(ChangeQuery.GetChangeLog get) {
        return rows.log(get.bucket()).map(this::describe);
    }

    private ChangeQuery.ChangeLogPage logs(ChangeQuery.ListChangeLogs list) {
        int limit = pageSize(list.limit());
        List<ChangeLogRow> found =
                rows.page(ChangeRows.LOGS, list.after().map(ChangeRows::logKey), limit + 1, ChangeLogRow.parser());
        List<ChangeLog> page = found.stream().limit(limit).map(this::describe).toList();
        return new ChangeQuery.ChangeLogPage(page, lastIfTruncated(page, found).map(ChangeLog::bucket));
    }

    private Optional<ChangeQuery.ChangePage> changes(ChangeQuery.ListChanges list) {
        int limit = pageSize(list.limit());
        return rows.log(list.bucket())
                .map(log -> new ChangeQuery.ChangePage(
                        describe(log), read(log, Math.max(list.from(), log.getFirst()), limit)));
    }

    private List<BucketChange> read(ChangeLogRow log, long from, int limit) {
        if (from >= log.getNext()) {
            return List.of();
        }
        List<BucketChange> page = new ArrayList<>();
        long bytes = 0;
        try (RowScan scan = rows.scanChanges(log, from)) {
            while (page.size() < limit
                    && bytes < ChangeQuery.ListChanges.MAX_PAGE_BYTES
                    && scan.next()
                    && ChangeRows.sequenceOf(scan.key()) == from + page.size()) {
                byte[] row = scan.value();
                bytes += row.length;
                page.add(ChangeCodec.decode(
                        from + page.size(), EntryBatch.parse(Family.CHANGE, row, ChangeRow.parser())));
            }
        }
        if (page.isEmpty()) {
            throw new FlareException(
                    Fault.INTERNAL,
                    "Change " + from + " of bucket " + log.getBucketName() + " is missing from the metadata");
        }
        return page;
    }

    private ChangeQuery.SubscriptionPage subscriptions(ChangeQuery.ListSubscriptions list) {
        int limit = pageSize(list.limit());
        List<SubscriptionRow> found = rows.page(
                ChangeRows.SUBSCRIPTIONS,
                list.after().map(ChangeRows::subscriptionKey),
                limit + 1,
                SubscriptionRow.parser());
        List<Subscription> page =
                found.stream().limit(limit).map(this::describe).toList();
        return new ChangeQuery.SubscriptionPage(
                page, lastIfTruncated(page, found).map(Subscription::id));
    }

    private List<Subscription> bucketSubscriptions(ChangeQuery.GetSubscriptions get) {
        return rows.subscriptions(get.bucket()).stream().map(this::describe).toList();
    }

    private ChangeQuery.OpenItemPage items(ChangeQuery.ListOpenItems list) {
        int limit = pageSize(list.limit());
        List<OpenItemValue> found = rows.page(
                ChangeRows.itemPrefix(list.id()),
                list.after().map(item -> ChangeRows.itemKey(list.id(), item)),
                limit + 1,
                OpenItemValue.parser());
        List<OpenItem> page =
                found.stream().limit(limit).map(ChangeCodec::decode).toList();
        return new ChangeQuery.OpenItemPage(page, lastIfTruncated(page, found).map(OpenItem::id));
    }

    private List<ChangeQuery.DestinationState> replicationState(ChangeQuery.GetReplicationState get) {
        return rows.subscriptions(get.bucket()).stream()
                .filter(row -> !row.getId().getRemoteBucket().isEmpty())
                .map(this::describe)
                .map(subscription -> new ChangeQuery.DestinationState(
                        subscription,
                        rows.item(subscription.id(), get.version()).map(ChangeCodec::decode)))
                .toList();
    }

    public ChangeLog describe(ChangeLogRow log) {
        BucketId bucket = new BucketId(log.getBucket());
        long restored = MetaRows.counters(reader).getRestoredAt() * EntryCodec.MAX_COMMANDS;
        long lowestCursor = rows.subscriptions(bucket).stream()
                .mapToLong(SubscriptionRow::getCursor)
                .min()
                .orElse(log.getNext());
        return new ChangeLog(
                bucket,
                new BucketName(log.getBucketName()),
                log.getBucketDeleted(),
                Math.max(log.getCreated(), restored),
                log.getFirst(),
                log.getNext(),
                log.getBytes(),
                changeAt(log, log.getFirst()).map(ChangeQueries::time),
                lowestCursor,
                ChangeCodec.decodeRetention(log.getFeedRetentionMillis()),
                Instant.ofEpochMilli(log.getWatchedUntilMillis()),
                log.getNotificationRevision(),
                log.getReplicationRevision());
    }

    private Subscription describe(SubscriptionRow row) {
        SubscriptionId id = ChangeCodec.decode(row.getId());
        ChangeLogRow log = rows.existingLog(id.bucket());
        Optional<ChangeRow> unsent = changeAt(log, row.getCursor());
        long unsentBytes = unsent.map(change -> log.getObjectBytes() - change.getObjectBytesBefore())
                .orElse(0L);
        Optional<Instant> loss = row.hasUnresolvedLossMillis()
                ? Optional.of(Instant.ofEpochMilli(row.getUnresolvedLossMillis()))
                : Optional.empty();
        long nextNumber = nextNumber();
        return new Subscription(
                id,
                new BucketName(log.getBucketName()),
                log.getBucketOwner(),
                log.getBucketDeleted(),
                row.getCreated(),
                ChangeRows.revision(log, id.purpose()),
                row.getCursor(),
                unsent.map(ChangeRow::getNumber).orElse(nextNumber) - 1,
                endSequencer(nextNumber),
                row.getPaused(),
                new Subscription.Backlog(log.getNext() - row.getCursor(), unsentBytes, unsent.map(ChangeQueries::time)),
                new Subscription.Losses(row.getLost(), row.getSkipped(), loss),
                new Subscription.Items(row.getPendingItems(), row.getFailedItems(), row.getItemBytes()),
                row.hasScan() ? Optional.of(ChangeCodec.decode(row.getScan())) : Optional.empty(),
                row.getExistingScanned(),
                row.getLacksReplicas(),
                row.getDestinationId(),
                row.getUnlistedFailures(),
                row.getLastError());
    }

    /**
     * Returns the change with this sequence number, or empty at the end of the log. A row that is missing because of
     * damage appears as a very old change.
     */
    private Optional<ChangeRow> changeAt(ChangeLogRow log, long sequence) {
        return sequence < log.getNext()
                ? Optional.of(rows.change(log, sequence).orElse(ChangeRow.getDefaultInstance()))
                : Optional.empty();
    }

    /** Returns the lowest version number that a later entry can use. */
    private long nextNumber() {
        PositionRow position = reader.read(Family.META, Keys.POSITION, PositionRow.parser());
        return position == null ? 0 : (position.getIndex() + 1) * EntryCodec.MAX_COMMANDS;
    }

    private long endSequencer(long nextNumber) {
        long last = MetaRows.counters(reader).getLastSequencer();
        return last == 0 ? nextNumber - 1 : last + 1;
    }

    private static Instant time(ChangeRow change) {
        return Instant.ofEpochMilli(change.getTimeMillis());
    }

    private static int pageSize(int limit) {
        CopyQueries.checkLimit(limit);
        return Math.min(limit, ChangeQuery.MAX_PAGE_SIZE);
    }

    private static <T> Optional<T> lastIfTruncated(List<T> page, List<?> found) {
        return found.size() > page.size() ? Optional.of(page.getLast()) : Optional.empty();
    }
}
