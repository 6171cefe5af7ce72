package flare.metadata.query;

import flare.metadata.ClusterState;
import flare.metadata.Extent;
import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.StoredContent;
import flare.metadata.WorkerCursor;
import flare.metadata.codec.CommandCheck;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Extents;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SessionIds;
import flare.metadata.rows.SettingRows;
import flare.metadata.rows.StripeRows;
import flare.metadata.rows.UploadRows;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.NodeRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.PositionRow;
import flare.metadata.wire.SessionRow;
import flare.metadata.wire.UsageRow;
import flare.metadata.wire.WorkerRow;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.ObjectPart;
import flare.model.PartInfo;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.layout.ChunkRecord;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** Dispatches queries to their handlers on one snapshot. Contains the handlers for objects and the cluster. */
public final class StateQueries {

    public static final HandlerTable<StateQueries> HANDLERS = new HandlerTable<StateQueries>()
            .onAll(BucketQueries.HANDLERS, queries -> queries.buckets)
            .onAll(BucketRuleQueries.HANDLERS, queries -> new BucketRuleQueries(queries.rows))
            .onAll(ChangeQueries.HANDLERS, queries -> new ChangeQueries(queries.rows))
            .onAll(HistoryQueries.HANDLERS, queries -> new HistoryQueries(queries.rows))
            .onAll(CopyQueries.HANDLERS, queries -> queries.copies)
            .onAll(LifecycleQueries.HANDLERS, queries -> queries.lifecycles)
            .onAll(ClassQueries.HANDLERS, queries -> new ClassQueries(queries.rows))
            .onAll(SpaceQueries.HANDLERS, queries -> new SpaceQueries(queries.rows))
            .onAll(UploadQueries.HANDLERS, queries -> new UploadQueries(queries.rows, queries.lifecycles))
            .onAll(UserQueries.HANDLERS, queries -> new UserQueries(queries.rows))
            .onQuery(
                    Query.StatObject.class,
                    (queries, query) -> queries.object(query.bucket(), query.key(), query.version()))
            .onQuery(Query.OpenObject.class, StateQueries::open)
            .onQuery(Query.OpenPart.class, StateQueries::openPart)
            .onQuery(Query.ListObjects.class, StateQueries::listObjects)
            .onQuery(Query.ListVersions.class, StateQueries::listVersions)
            .onQuery(Query.ListObjectParts.class, StateQueries::parts)
            .onQuery(Query.ListContentKeys.class, StateQueries::contentKeys)
            .onQuery(Query.ScanSlices.class, (queries, query) -> SliceListing.scan(queries.rows, query))
            .onQuery(Query.CheckQuota.class, StateQueries::checkQuota)
            .onQuery(
                    Query.GetLifecycle.class,
                    (queries, query) -> queries.lifecycles.rules(queries.bucket(query.bucket())))
            .onQuery(
                    Query.GetSettingEtag.class,
                    (queries, query) -> SettingRows.ofSnapshot(queries.rows).etag(query.setting()))
            .onQuery(Query.GetCluster.class, (queries, query) -> queries.cluster())
            .onQuery(Query.GetTimeGaps.class, (queries, query) -> MetaRows.knownGaps(queries.rows))
            .onQuery(Query.GetProvisionalGap.class, (queries, query) -> MetaRows.provisionalGap(queries.rows))
            .onQuery(Query.GetTime.class, (queries, query) -> MetaRows.time(queries.rows))
            .onQuery(Query.GetMasterKeys.class, (queries, query) -> MetaRows.masterKeys(queries.rows))
            .onQuery(Query.GetCounts.class, (queries, query) -> queries.counts())
            .onQuery(Query.GetWorker.class, (queries, query) -> queries.worker(query.worker()))
            .onQuery(Query.ListNodes.class, (queries, query) -> queries.nodes())
            .onQuery(Query.ListSessions.class, (queries, query) -> queries.sessions());

    /** The number of chunks returned with an opened object, so that most reads need no second query. */
    static final int FIRST_CHUNKS = 64;

    private final RowReader rows;
    private final CopyQueries copies;
    private final BucketQueries buckets;
    private final VersionRows versions;
    private final LifecycleQueries lifecycles;

    public StateQueries(RowReader rows) {
        this.rows = rows;
        this.copies = new CopyQueries(rows);
        this.buckets = new BucketQueries(rows);
        this.versions = new VersionRows(rows);
        this.lifecycles = new LifecycleQueries(rows);
    }

    @SuppressWarnings(
            "unchecked") // The cast is safe, because each handler in the table returns the result type of its query.
    public <R> R execute(Query<R> query) {
        return (R) HANDLERS.handle(query, this);
    }

    private Query.ObjectPage listObjects(Query.ListObjects list) {
        bucket(list.bucket());
        CopyQueries.checkLimit(list.limit());
        return new ObjectListing(rows, list).page();
    }

    private Query.VersionPage listVersions(Query.ListVersions list) {
        BucketRow bucket = bucket(list.bucket());
        CopyQueries.checkLimit(list.limit());
        return new VersionListing(rows, bucket, list).page();
    }

    private Query.ContentKeys contentKeys(Query.ListContentKeys list) {
        ObjectInfo info = object(list.bucket(), list.key(), list.version());
        return new Query.ContentKeys(info.version(), Extents.keys(extents(info)));
    }

    private Optional<ClusterState> cluster() {
        return Optional.ofNullable(rows.read(Family.META, Keys.CLUSTER, ClusterValue.parser()))
                .map(ValueCodec::decode);
    }

    private BucketRow bucket(BucketId id) {
        return BucketRows.requireUsable(id, BucketRows.find(rows, id));
    }

    /** Checks the quota, optimistically assuming that the write replaces the key's current version. */
    private boolean checkQuota(Query.CheckQuota check) {
        BucketRow bucket = bucket(check.bucket());
        if (bucket.getRecorded()) {
            HistoryRows.checkLimit(bucket, Objects.requireNonNull(HistoryRows.find(rows, bucket.getId())));
        }
        BucketPrefixes prefixes = new BucketPrefixes(rows, check.bucket());
        if (bucket.hasQuota() || prefixes.hasQuota()) {
            ObjectRow replaced = versions.current(check.bucket(), check.key());
            prefixes.checkQuotas(bucket, check.key(), check.bytes() - (replaced == null ? 0 : replaced.getSize()), 0);
        }
        return true;
    }

    private ObjectInfo object(BucketId bucket, ObjectKey key, Optional<VersionId> version) {
        BucketRow bucketRow = bucket(bucket);
        ObjectRow row = versions.readable(bucketRow, key, version);
        boolean latest = version.isEmpty() || versions.isLatest(bucket, key, row);
        ObjectInfo info = ValueCodec.decode(key, row, latest)
                .withRulesRevision(latest ? bucketRow.getRules() : 0)
                .withReplicationRevision(bucketRow.getReplicationRules());
        return bucketRow.getVersioning().isEmpty() ? info : info.withVisibleId();
    }

    private Query.OpenedObject open(Query.OpenObject open) {
        SessionRow session = rows.read(Family.SESSION, Keys.number(open.session()), SessionRow.parser());
        if (session == null || session.getClosed()) {
            throw SessionIds.notLive(open.session());
        }
        ObjectInfo info = object(open.bucket(), open.key(), open.version());
        return opened(info, extents(info), open.part());
    }

    private Query.OpenedObject openPart(Query.OpenPart open) {
        UploadRows uploads = new UploadRows(rows);
        UploadRef upload = open.upload();
        UploadInfo info = UploadRows.info(upload.id(), upload.key(), uploads.open(upload));
        PartInfo part = open.part();
        try (RowScan scan = uploads.parts(upload.id(), part.number() - 1)) {
            PartRow row = scan.next() ? UploadRows.part(scan) : null;
            if (row == null || row.getInfo().getVersion() != part.version()) {
                throw new FlareException(Fault.INVALID_PART, "Part " + part.number() + " has been uploaded again");
            }
            return opened(part.asObjectOf(info), row.getExtents(), Optional.empty());
        }
    }

    private Query.OpenedObject opened(ObjectInfo info, ExtentsRow extents, Optional<Integer> part) {
        return new Query.OpenedObject(
                info,
                content(extents),
                part.flatMap(number -> Extents.part(extents, number)),
                MetaRows.position(rows).getIndex(),
                MetaRows.disabledKey(rows, info.extras().encryption()));
    }

    private Query.ObjectParts parts(Query.ListObjectParts list) {
        CopyQueries.checkLimit(list.limit());
        ObjectInfo info = object(list.bucket(), list.key(), list.version());
        if (info.parts() == 0) {
            return new Query.ObjectParts(info, List.of(), false);
        }
        List<ObjectPart> remaining = Extents.parts(extents(info)).stream()
                .filter(part -> part.number() > list.after())
                .toList();
        boolean truncated = remaining.size() > list.limit();
        return new Query.ObjectParts(info, truncated ? remaining.subList(0, list.limit()) : remaining, truncated);
    }

    private ExtentsRow extents(ObjectInfo info) {
        return rows.existing(
                Family.EXTENTS,
                Keys.number(info.version()),
                ExtentsRow.parser(),
                () -> "Version " + info.version() + " of " + info.key() + " has no extents");
    }

    private StoredContent content(ExtentsRow row) {
        if (row.hasInline()) {
            return new StoredContent.Inline(row.getInline().toByteArray());
        }
        List<Extent> extents = Extents.of(row);
        return new StoredContent.Extents(
                extents,
                !extents.isEmpty() && stored(extents.get(0)) instanceof Extent.Slice first
                        ? firstChunks(first.blob())
                        : List.of());
    }

    private static Extent stored(Extent extent) {
        return extent instanceof Extent.EncryptedSlice encrypted ? encrypted.stored() : extent;
    }

    /** Returns a blob's first chunks. Tries point reads first, because most blobs have one chunk and need no scan. */
    private List<ChunkRecord> firstChunks(BlobId blob) {
        ChunkId first = new ChunkId(blob, 0);
        ChunkRow row = rows.existing(
                Family.CHUNK,
                Keys.chunk(first),
                ChunkRow.parser(),
                () -> "Chunk " + first + " has no row, although an object refers to it");
        if (rows.read(Family.CHUNK, Keys.chunk(blob, 1), ChunkRow.parser()) == null) {
            return List.of(StripeRows.record(first, row));
        }
        return copies.chunks(blob, 0, FIRST_CHUNKS);
    }

    private List<Query.NodeUsage> nodes() {
        return rows.list(Family.NODE, scan -> {
            NodeRow node = EntryBatch.parse(Family.NODE, scan.value(), NodeRow.parser());
            UsageRow usage = rows.readOr(Family.USAGE, scan.key(), UsageRow.getDefaultInstance());
            NodeInfo info = new NodeInfo(
                    Keys.nodeOf(scan.key()),
                    new UUID(node.getUuidHigh(), node.getUuidLow()),
                    URI.create(node.getUrl()),
                    node.getZone(),
                    node.getWeight(),
                    node.getIncarnation(),
                    NodeState.valueOf(node.getState()),
                    DiskClass.ofField(node.getDiskClass()));
            return new Query.NodeUsage(
                    info, usage.getCopies(), usage.getBytes(), usage.getLeftBehind(), node.hasLostInTerm());
        });
    }

    private Query.Sessions sessions() {
        List<Query.SessionInfo> live = new ArrayList<>();
        PositionRow position = rows.read(Family.META, Keys.POSITION, PositionRow.parser());
        // Find the lowest log index that any session's reads may depend on. Start with the last applied index + 1,
        // because sessions that are opened later cannot depend on anything older.
        long lowest = position == null ? 0 : position.getIndex() + 1;
        try (RowScan scan = rows.scan(Family.SESSION, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                SessionRow session = EntryBatch.parse(Family.SESSION, scan.value(), SessionRow.parser());
                if (!session.getClosed()) {
                    lowest = Math.min(lowest, session.getReadMark());
                    live.add(new Query.SessionInfo(
                            ByteBuffer.wrap(scan.key()).getLong(),
                            session.getProcess(),
                            session.getUrl().isEmpty() ? Optional.empty() : Optional.of(URI.create(session.getUrl())),
                            session.getFeatureLevel(),
                            session.getWriteMark(),
                            session.getReadMark(),
                            Instant.ofEpochMilli(session.getRenewedMillis())));
                }
            }
        }
        return new Query.Sessions(live, lowest);
    }

    private Query.WorkerState worker(String name) {
        CommandCheck.worker(name);
        WorkerRow row = rows.read(Family.META, Keys.worker(name), WorkerRow.parser());
        return row == null
                ? new Query.WorkerState(WorkerCursor.NONE, 0, false)
                : new Query.WorkerState(ValueCodec.decode(row.getCursor()), row.getStarted(), row.getPaused());
    }

    private Query.Counts counts() {
        CountersRow counters = MetaRows.counters(rows);
        return new Query.Counts(
                counters.getObjects(),
                counters.getBlobs(),
                counters.getChunks(),
                counters.getDeadBlobs(),
                counters.getFreed(),
                counters.getPending(),
                counters.getRepairs());
    }
}
