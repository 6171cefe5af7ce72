package flare.metadata.state;

import flare.metadata.ChangeQuery;
import flare.metadata.Command;
import flare.metadata.Extent;
import flare.metadata.Query;
import flare.metadata.StoredContent;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectPart;
import flare.model.PartInfo;
import flare.model.TimeGaps;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs queries on {@link ModelState} by brute force. */
final class ModelQueries {

    private static final int FIRST_CHUNKS = 64;
    private static final Comparator<Query.RepairItem> FEWEST_COPIES_FIRST = Comparator.comparingInt(
                    Query.RepairItem::rank)
            .thenComparing(item -> item.chunk().id());

    private final ModelState state;
    private final ModelListings listings;

    ModelQueries(ModelState state) {
        this.state = state;
        this.listings = new ModelListings(state);
    }

    @SuppressWarnings("unchecked")
    <R> R execute(Query<R> query) {
        return (R) run(query);
    }

    private Object run(Query<?> query) {
        return switch (query) {
            case ChangeQuery<?> change -> state.changes.query(change);
            case Query.GetCluster _ -> Optional.ofNullable(state.cluster.state);
            case Query.GetTime _ -> state.entry.now();
            // The model's entries report no running time.
            case Query.GetTimeGaps _ -> TimeGaps.NONE;
            case Query.ListNodes _ -> nodes();
            case Query.ListSessions _ -> sessions();
            case Query.GetCounts _ -> counts();
            case Query.GetSpace _ -> state.space.totals();
            case Query.ListBucketSpace list -> state.space.buckets(list);
            case Query.GetMasterKeys _ -> state.keys.masterKeys();
            case Query.ListContentKeys list -> {
                ModelBucket.Version version = state.buckets.get(list.bucket()).read(list.key(), list.version());
                yield new Query.ContentKeys(version.info().version(), ModelKeys.of(version.content()));
            }
            case Query.GetWorker get -> state.workers.find(get.worker());
            case Query.FindBucket find -> state.buckets.named(find.name()).map(bucket -> bucket.id);
            case Query.HasUncountedPrefixes _ -> false;
            case Query.ListPrefixUsage list ->
                list.buckets().stream()
                        .flatMap(name -> state.buckets.named(name).stream())
                        .flatMap(bucket -> state.space.prefixes(bucket).stream())
                        .toList();
            // The query may accept everything, because the command makes the final check.
            case Query.CheckQuota _ -> true;
            case Query.FindWriteTarget find ->
                state.buckets
                        .named(find.name())
                        .map(bucket -> new Query.WriteTarget(
                                bucket.id, Optional.ofNullable(bucket.documents.get(DocumentKind.ENCRYPTION))));
            case Query.GetBucket get -> state.buckets.named(get.name()).map(bucket -> bucket.info(true));
            case Query.ListBuckets list -> buckets(list, false);
            case Query.ListBucketDocuments list ->
                buckets(new Query.ListBuckets(Set.of(), "", list.after(), list.limit()), true);
            case Query.GetSettingEtag get -> state.buckets.etag(get.setting());
            case Query.ListVersions list -> listings.versions(list);
            case Query.StatUpload stat -> {
                ModelUploads.Upload upload = state.uploads.find(stat.upload());
                yield new Query.UploadState(
                        upload.completed == null ? Optional.of(upload.info) : Optional.empty(),
                        Optional.ofNullable(upload.completed));
            }
            case Query.OpenPart open -> openPart(open);
            case Query.ListParts list -> {
                ModelUploads.Upload upload = state.uploads.open(list.upload());
                List<PartInfo> parts = upload.parts.tailMap(list.after(), false).values().stream()
                        .map(ModelUploads.Part::info)
                        .toList();
                yield new Query.PartPage(
                        upload.info, parts.stream().limit(list.limit()).toList(), parts.size() > list.limit());
            }
            case Query.ListUploads list -> listings.uploads(list);
            case Query.ListOldUploads list ->
                new Query.OldUploads(
                        state.uploads.all.values().stream()
                                .filter(upload -> upload.completed == null
                                        && (upload.info.created().toEpochMilli()
                                                        < state.entry.nowMillis()
                                                                - list.maxAge().toMillis()
                                                || !state.buckets.all.containsKey(
                                                        upload.ref.bucket().value())))
                                .filter(upload -> !state.lifecycle.isCoveredByRule(upload))
                                .map(upload -> new Query.OldUpload(
                                        upload.info.id(),
                                        Optional.ofNullable(state.buckets.all.get(
                                                        upload.ref.bucket().value()))
                                                .map(bucket -> bucket.lifecycle.number)
                                                .orElse(0L)))
                                .toList(),
                        state.entry.nowMillis() - list.maxAge().toMillis(),
                        Optional.empty());
            case Query.ListObjectParts list -> {
                ModelBucket.Version version = state.buckets.get(list.bucket()).read(list.key(), list.version());
                List<ObjectPart> following = version.content().parts().stream()
                        .filter(part -> part.number() > list.after())
                        .toList();
                yield new Query.ObjectParts(
                        version.info(),
                        following.stream().limit(list.limit()).toList(),
                        following.size() > list.limit());
            }
            case Query.GetLifecycle get -> state.lifecycle.rules(get.bucket());
            case Query.ListLifecycleBuckets list -> state.lifecycle.aged(list);
            case Query.StatObject stat ->
                state.buckets
                        .get(stat.bucket())
                        .read(stat.key(), stat.version())
                        .info();
            case Query.OpenObject open -> open(open);
            case Query.ListObjects list -> listings.list(list);
            default -> ModelUsers.handles(query) ? state.users.query(query) : runCopyQuery(query);
        };
    }

    private Object runCopyQuery(Query<?> query) {
        return switch (query) {
            case Query.ListChunks list -> {
                ModelBlobs.Blob blob = state.blobs.all.get(list.blob());
                yield blob == null
                        ? List.of()
                        : page(blob, list.fromOrdinal(), list.limit()).stream()
                                .map(chunk -> blob.beforeFreed.getOrDefault(chunk.id(), chunk))
                                .toList();
            }
            case Query.ListDeadBlobs list ->
                state.blobs.all.entrySet().stream()
                        .filter(entry -> isDead(entry.getValue()))
                        .map(Map.Entry::getKey)
                        .limit(list.limit())
                        .toList();
            case Query.FindDeadBlobs find ->
                state.blobs.all.entrySet().stream()
                        .filter(entry ->
                                isDead(entry.getValue()) && (entry.getValue().successor != null) == find.replaced())
                        .map(Map.Entry::getKey)
                        .limit(find.limit())
                        .toList();
            case Query.ListFreed list ->
                state.copies.freed.entrySet().stream()
                        .filter(entry -> entry.getKey().node().equals(list.node()))
                        .filter(entry -> isAfter(list.after(), entry.getKey().chunk()))
                        .map(entry -> new Command.FreedCopy(
                                entry.getKey().node(),
                                entry.getKey().chunk(),
                                entry.getValue().index()))
                        .limit(list.limit())
                        .toList();
            case Query.FindFreed find ->
                state.copies.freed.entrySet().stream()
                        .filter(entry -> entry.getKey().node().equals(find.node())
                                && entry.getKey().chunk().equals(find.chunk()))
                        .map(entry -> new Command.FreedCopy(
                                find.node(), find.chunk(), entry.getValue().index()))
                        .findFirst();
            case Query.ListPending list ->
                state.copies.pending.entrySet().stream()
                        .filter(entry -> entry.getKey().node().compareTo(list.from()) >= 0)
                        .map(entry -> new Query.PendingCopy(
                                entry.getKey().node(), entry.getKey().chunk(), entry.getValue()))
                        .limit(list.limit())
                        .toList();
            case Query.ListRepairs list ->
                repairQueue()
                        .map(item -> blob(item).count > 0 ? item : new Query.RepairItem(item.chunk(), 0, item.rank()))
                        .filter(item -> list.after().isEmpty()
                                || FEWEST_COPIES_FIRST.compare(
                                                item, list.after().get())
                                        > 0)
                        .sorted(FEWEST_COPIES_FIRST)
                        .limit(list.limit())
                        .toList();
            case Query.FindUnderReplicated find -> {
                Set<ChunkId> lacking = repairQueue()
                        .filter(item ->
                                blob(item).count > 0 && item.chunk().nodes().size() < item.wanted())
                        .map(item -> item.chunk().id())
                        .collect(Collectors.toSet());
                yield find.chunks().stream().filter(lacking::contains).toList();
            }
            case Query.ExplainCopies explain ->
                explain.chunks().stream()
                        .map(chunk -> state.copies.reportedStatus(new ModelCopies.Copy(explain.node(), chunk)))
                        .toList();
            case Query.ScanChunks scan ->
                ModelStripes.wholeStripes(
                        chunks(),
                        chunks().filter(chunk -> isAfter(scan.after(), chunk.id()))
                                .limit(scan.limit())
                                .toList());
            case Query.GetStripe get ->
                ModelStripes.of(state.blobs, get.shard()).filter(stripe -> state.blobs.isLive(get.shard()));
            case Query.ScanSlices scan -> new ModelSuccessors(state).scan(scan);
            case Query.GetStripeCounts _ -> ModelStripes.counts(state.blobs);
            default -> throw new AssertionError(query);
        };
    }

    private static List<ChunkRecord> page(ModelBlobs.Blob blob, int fromOrdinal, int limit) {
        return ModelStripes.wholeStripes(
                blob.chunks.stream(),
                blob.chunks.stream().skip(fromOrdinal).limit(limit).toList());
    }

    private static boolean isAfter(Optional<ChunkId> after, ChunkId chunk) {
        return after.map(mark -> chunk.compareTo(mark) > 0).orElse(true);
    }

    private static boolean isDead(ModelBlobs.Blob blob) {
        return blob.count == 0
                && blob.chunks.stream().anyMatch(chunk -> !chunk.nodes().isEmpty());
    }

    private Stream<ChunkRecord> chunks() {
        return state.blobs.all.values().stream().flatMap(blob -> blob.chunks.stream());
    }

    private List<Query.NodeUsage> nodes() {
        Map<NodeId, LongSummaryStatistics> held = new HashMap<>();
        chunks().forEach(chunk -> chunk.nodes()
                .forEach(node -> held.computeIfAbsent(node, any -> new LongSummaryStatistics())
                        .accept(chunk.length())));
        return state.nodes.all.values().stream()
                .map(node -> {
                    LongSummaryStatistics lengths = held.getOrDefault(node.id(), new LongSummaryStatistics());
                    return new Query.NodeUsage(
                            node,
                            lengths.getCount(),
                            lengths.getSum(),
                            state.copies.leftBehind.getOrDefault(node.id(), 0L),
                            state.nodes.lostByCoordinator.contains(node.id()));
                })
                .toList();
    }

    private ModelBlobs.Blob blob(Query.RepairItem item) {
        ModelBlobs.Blob blob = state.blobs.all.get(item.chunk().id().blob());
        if (blob == null) {
            throw new AssertionError(item);
        }
        return blob;
    }

    /** Includes the chunks of dead blobs, which only leave the repair queue when they are freed. */
    private Stream<Query.RepairItem> repairQueue() {
        return state.blobs.all.values().stream()
                .flatMap(blob -> blob.isCoded()
                        ? ModelStripes.repairs(blob)
                        : blob.chunks.stream()
                                .filter(chunk -> !chunk.nodes().isEmpty()
                                        && chunk.nodes().size() != blob.wanted)
                                .map(chunk -> new Query.RepairItem(
                                        chunk, blob.wanted, chunk.nodes().size())));
    }

    private Query.Sessions sessions() {
        List<Query.SessionInfo> live = new ArrayList<>();
        state.sessions.all.forEach((id, session) -> {
            if (session.live) {
                live.add(new Query.SessionInfo(
                        id,
                        session.process,
                        session.url,
                        session.level,
                        session.writeMark,
                        session.readMark,
                        session.renewed));
            }
        });
        return new Query.Sessions(
                live, live.stream().mapToLong(Query.SessionInfo::readMark).reduce(state.entry.index() + 1, Math::min));
    }

    private Query.Counts counts() {
        return new Query.Counts(
                state.buckets.all.values().stream()
                        .mapToLong(bucket -> bucket.objects().size())
                        .sum(),
                state.blobs.all.size(),
                chunks().count(),
                state.blobs.all.values().stream().filter(ModelQueries::isDead).count(),
                state.copies.freed.size(),
                state.copies.pending.size(),
                repairQueue().count());
    }

    private Query.BucketPage buckets(Query.ListBuckets list, boolean withDocuments) {
        List<BucketInfo> following = state.buckets.all.values().stream()
                .filter(bucket -> list.owners().isEmpty() || list.owners().contains(bucket.owner))
                .filter(bucket -> bucket.name.value().startsWith(list.prefix()))
                .filter(bucket -> bucket.name.value().compareTo(list.after()) > 0)
                .map(bucket -> bucket.info(withDocuments))
                .sorted(Comparator.comparing(bucket -> bucket.name().value()))
                .toList();
        List<BucketInfo> page = following.stream().limit(list.limit()).toList();
        return new Query.BucketPage(
                page,
                following.size() > page.size()
                        ? Optional.of(page.getLast().name().value())
                        : Optional.empty());
    }

    private Query.OpenedObject open(Query.OpenObject open) {
        state.sessions.live(open.session());
        ModelBucket.Version version = state.buckets.get(open.bucket()).read(open.key(), open.version());
        return new Query.OpenedObject(
                version.info(),
                content(version.content()),
                version.content().parts().stream()
                        .filter(part -> open.part()
                                .filter(number -> number == part.number())
                                .isPresent())
                        .findFirst(),
                state.entry.index(),
                state.keys.disabledKey(version.info().extras().encryption()));
    }

    private Query.OpenedObject openPart(Query.OpenPart open) {
        ModelUploads.Upload upload = state.uploads.open(open.upload());
        ModelUploads.Part part = upload.parts.get(open.part().number());
        if (part == null || part.info().version() != open.part().version()) {
            throw new FlareException(Fault.INVALID_PART, "replaced");
        }
        return new Query.OpenedObject(
                part.info().asObjectOf(upload.info),
                content(part.content()),
                Optional.empty(),
                state.entry.index(),
                state.keys.disabledKey(upload.info.extras().encryption()));
    }

    private StoredContent content(ModelBucket.Content content) {
        byte[] inline = content.inline();
        if (inline != null) {
            return new StoredContent.Inline(inline);
        }
        Optional<Extent.Slice> first =
                content.extents().stream().findFirst().flatMap(extent -> ModelKeys.slice(extent));
        if (first.isEmpty()) {
            return new StoredContent.Extents(content.extents(), List.of());
        }
        ModelBlobs.Blob blob = state.blobs.all.get(first.get().blob());
        if (blob == null) {
            throw new AssertionError(content);
        }
        return new StoredContent.Extents(content.extents(), page(blob, 0, FIRST_CHUNKS));
    }
}
