package flare.metadata.query;

import flare.metadata.HandlerTable;
import flare.metadata.HistoryQuery;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.HistoryCodec;
import flare.metadata.rows.BucketRules;
import flare.metadata.rows.ExtentsBudget;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.StoredBytes;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.HistoryJobRow;
import flare.metadata.wire.HistoryJobRowOrBuilder;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.PositionRow;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.history.Author;
import flare.model.history.BucketHistory;
import flare.model.history.HistoryChange;
import flare.model.history.HistoryJob;
import flare.model.history.Moment;
import flare.model.history.RestoredKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Runs queries about bucket history on one snapshot. */
final class HistoryQueries {
    static final HandlerTable<HistoryQueries> HANDLERS = new HandlerTable<HistoryQueries>()
            .onQuery(HistoryQuery.FindVersionData.class, HistoryQueries::versionData)
            .onQuery(HistoryQuery.FindPartData.class, HistoryQueries::partData)
            .onQuery(HistoryQuery.ListHistories.class, HistoryQueries::list)
            .onQuery(
                    HistoryQuery.GetHistory.class,
                    (queries, query) -> queries.find(query.bucket()).map(HistoryRows::describe))
            .onQuery(
                    HistoryQuery.GetDefaultHistory.class,
                    (queries, query) -> Duration.ofMillis(HistoryRows.defaultKeepMillis(queries.rows)))
            .onQuery(HistoryQuery.ListJobs.class, HistoryQueries::jobs)
            .onQuery(HistoryQuery.FindPoint.class, HistoryQueries::point)
            .onQuery(HistoryQuery.ListRecords.class, HistoryQueries::records)
            .onQuery(HistoryQuery.PreviewRestore.class, HistoryQueries::preview)
            .onQuery(HistoryQuery.PreviewFork.class, HistoryQueries::previewFork)
            .onQuery(HistoryQuery.PreviewStep.class, HistoryQueries::previewStep);

    private final RowReader rows;

    HistoryQueries(RowReader rows) {
        this.rows = rows;
    }

    private HistoryQuery.HistoryPage list(HistoryQuery.ListHistories query) {
        List<BucketHistory> found = new ArrayList<>();
        HistoryRows.forEach(
                rows,
                query.after().map(BucketId::value).orElse(0L),
                HistoryQuery.PAGE_SIZE,
                state -> found.add(new HistoryRows(rows, state).describe()));
        return new HistoryQuery.HistoryPage(
                found,
                found.size() < HistoryQuery.PAGE_SIZE
                        ? Optional.empty()
                        : Optional.of(found.getLast().id()));
    }

    private List<HistoryJob> jobs(HistoryQuery.ListJobs query) {
        return find(query.bucket()).map(HistoryRows::jobs).orElse(List.of()).stream()
                .map(HistoryCodec::decode)
                .toList();
    }

    private long point(HistoryQuery.FindPoint query) {
        return new HistoryRows(rows, state(query.bucket())).pointAt(query.time(), currentPoint());
    }

    private HistoryQuery.RecordPage records(HistoryQuery.ListRecords query) {
        HistoryRow state = state(query.bucket());
        HistoryRows history = new HistoryRows(rows, state);
        long to = Math.min(query.below(), history.sequenceAfter(query.point()));
        long from = Math.max(state.getFirstValid(), to - HistoryQuery.PAGE_SIZE);
        List<HistoryChange> changes = new ArrayList<>();
        history.forEachRecord(from, to, (record, sequence) -> {
            String key = record.getKey().toStringUtf8();
            Optional<Author> author = HistoryCodec.decode(record.getAuthor());
            if (!key.isEmpty()
                    && query.keys().contains(key)
                    && query.author()
                            .map(wanted -> author.filter(wanted::selects).isPresent())
                            .orElse(true)
                    && !record.getKind().equals(HistoryChange.Kind.INTERNAL.name())) {
                changes.add(new HistoryChange(
                        sequence,
                        new Moment(record.getPoint(), Instant.ofEpochMilli(history.millis(record, sequence))),
                        key,
                        HistoryChange.Kind.valueOf(record.getKind()),
                        HistoryChange.Source.valueOf(record.getSource()),
                        author,
                        record.getSize()));
            }
        });
        Collections.reverse(changes);
        return new HistoryQuery.RecordPage(
                changes, from > state.getFirstValid() ? Optional.of(from) : Optional.empty());
    }

    private HistoryQuery.PreviewPage preview(HistoryQuery.PreviewRestore query) {
        HistoryRow state = state(query.bucket());
        HistoryRows history = new HistoryRows(rows, state);
        history.requireValid(query.point(), currentPoint());
        HistoryJobRow.Builder job = HistoryJobRow.newBuilder()
                .setBucket(state.getBucket())
                .setKeys(HistoryCodec.encode(query.keys()))
                .setPointSequence(history.sequenceAfter(query.point()))
                .setStartSequence(state.getNext())
                .setDeleteNewer(query.deleteNewer())
                .setCursor(ByteString.copyFrom(query.after()));
        query.author().ifPresent(author -> job.setAuthor(HistoryCodec.encode(author)));
        return preview(state, job.setEncryptionRules(HistoryCodec.encode(query.rules())), HistoryQuery.PAGE_SIZE);
    }

    private HistoryQuery.PreviewPage previewFork(HistoryQuery.PreviewFork query) {
        // A fork of the present objects needs no history.
        HistoryRow state = Optional.ofNullable(
                        HistoryRows.find(rows, query.bucket().value()))
                .orElseGet(() -> HistoryRow.newBuilder()
                        .setBucket(query.bucket().value())
                        .build());
        HistoryRows history = new HistoryRows(rows, state);
        query.point().ifPresent(point -> history.requireValid(point, currentPoint()));
        HistoryJobRow.Builder job = HistoryJobRow.newBuilder()
                .setBucket(state.getBucket())
                .setDestination(Long.MAX_VALUE)
                .setKeys(HistoryCodec.encode(query.keys()))
                .setPointSequence(query.point().map(history::sequenceAfter).orElse(state.getNext()))
                .setCursor(ByteString.copyFrom(query.after()));
        return preview(state, job.setEncryptionRules(HistoryCodec.encode(query.rules())), HistoryQuery.PAGE_SIZE);
    }

    private HistoryQuery.PreviewPage previewStep(HistoryQuery.PreviewStep query) {
        return find(query.bucket())
                .flatMap(HistoryRows::runningJob)
                .map(job -> preview(state(query.bucket()), job, query.limit()))
                .orElse(new HistoryQuery.PreviewPage(List.of(), List.of(), false, Optional.empty()));
    }

    private HistoryQuery.PreviewPage preview(HistoryRow state, HistoryJobRowOrBuilder job, int limit) {
        BucketRules rules = BucketRules.of(rows, state, HistoryCodec.decodeRules(job.getEncryptionRules()));
        RestoreRules restore = new RestoreRules(rows, rules, job.getDestination() != 0 || state.hasDeleted());
        ExtentsBudget extents = new ExtentsBudget(rows);
        List<RestoredKey> keys = new ArrayList<>();
        List<HistoryQuery.EarlierData> data = new ArrayList<>();
        AtomicBoolean adapts = new AtomicBoolean();
        RestoreScan.Scanned scanned = new RestoreScan(rows, new HistoryRows(rows, state), job, extents, rules::adapt)
                .forEach(limit, new byte[0], difference -> {
                    RestoredKey key = restore.describe(difference, difference.action());
                    ObjectRow earlier = difference.earlier();
                    keys.add(earlier != null && restore.findViolation(earlier).isPresent() ? key.rejected() : key);
                    if (earlier != null && restore.mustAdapt(earlier)) {
                        adapts.set(true);
                    }
                    if (earlier != null && difference.hasChanged()) {
                        List<HistoryQuery.BlobRange> ranges = blobRanges(extents.read(earlier.getVersion()));
                        if (!ranges.isEmpty()) {
                            data.add(new HistoryQuery.EarlierData(key.key(), earlier.getVersion(), ranges));
                        }
                    }
                });
        return new HistoryQuery.PreviewPage(keys, data, adapts.get(), scanned.next());
    }

    private List<HistoryQuery.BlobRange> versionData(HistoryQuery.FindVersionData find) {
        return blobRanges(rows.readOr(Family.EXTENTS, Keys.number(find.version()), ExtentsRow.getDefaultInstance()));
    }

    private List<HistoryQuery.BlobRange> partData(HistoryQuery.FindPartData find) {
        byte[] key = Keys.part(find.upload(), find.number());
        return blobRanges(
                rows.readOr(Family.PART, key, PartRow.getDefaultInstance()).getExtents());
    }

    private static List<HistoryQuery.BlobRange> blobRanges(ExtentsRow extents) {
        return extents.getSlicesList().stream()
                .filter(slice -> !slice.hasInline())
                .map(slice -> new HistoryQuery.BlobRange(
                        new BlobId(slice.getSession(), slice.getCounter()),
                        StoredBytes.offset(slice),
                        StoredBytes.end(slice)))
                .toList();
    }

    private Optional<HistoryRows> find(BucketId bucket) {
        return Optional.ofNullable(HistoryRows.find(rows, bucket.value())).map(state -> new HistoryRows(rows, state));
    }

    private HistoryRow state(BucketId bucket) {
        return Optional.ofNullable(HistoryRows.find(rows, bucket.value()))
                .orElseThrow(() -> HistoryRows.notFound(bucket));
    }

    /** Returns the highest number that a command of the last applied entry can have. */
    private long currentPoint() {
        PositionRow position = Objects.requireNonNull(rows.read(Family.META, Keys.POSITION, PositionRow.parser()));
        return (position.getIndex() + 1) * EntryCodec.MAX_COMMANDS - 1;
    }
}
