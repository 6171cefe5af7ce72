package flare.object.service;

import flare.data.DataNode;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.metadata.Query.ObjectPage;
import flare.metadata.Query.ObjectParts;
import flare.metadata.Query.VersionPage;
import flare.model.BucketId;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.Deletion;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.ObjectPart;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.replica.Replica;
import flare.object.EncryptionDefaults;
import flare.object.EncryptionKeys;
import flare.object.MultipartService;
import flare.object.ObjectService;
import flare.object.common.Buckets;
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.object.read.CopyDropper;
import flare.object.read.DamageReport;
import flare.object.read.ReadPath;
import flare.object.write.WritePath;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Implements {@link ObjectService} with the write path, the read path, and metadata commands and queries. */
public final class StreamingObjectService implements ObjectService {

    private final ObjectEnvironment environment;
    private final Buckets buckets;
    private final WritePath writes;
    private final ReadPath reads;
    private final DamageReport damage;
    private final KeyRing keys;
    private final Function<List<ObjectInfo>, CompletionStage<Void>> listingCheck;

    public StreamingObjectService(ObjectEnvironment environment) {
        this(environment, page -> CompletableFuture.completedFuture(null));
    }

    /** @param listingCheck receives each page of a listing, and fails if clients must not see that page */
    public StreamingObjectService(
            ObjectEnvironment environment, Function<List<ObjectInfo>, CompletionStage<Void>> listingCheck) {
        this.listingCheck = listingCheck;
        this.environment = environment;
        ObjectMetrics metrics = new ObjectMetrics(environment.meters());
        this.buckets = new Buckets(environment.metadata());
        this.keys = new KeyRing(environment.metadata(), environment.encryption(), Clock.systemUTC());
        TransferAdmission admission =
                new TransferAdmission(environment.heap(), environment.settings().downloadBudget());
        metrics.watch(admission);
        this.writes = new WritePath(environment, metrics, buckets, keys, admission);
        this.damage = new CopyDropper(environment, metrics, DataNode.RECHECK_DELAY);
        this.reads = new ReadPath(environment, metrics, buckets, damage, keys, admission);
    }

    @Override
    public boolean isUnderPressure() {
        return writes.isUnderPressure();
    }

    @Override
    public CompletionStage<ObjectInfo> put(PutRequest request, Source<ByteString, ?> body) {
        return writes.put(request, body);
    }

    @Override
    public CompletionStage<ObjectInfo> put(PutRequest request, ByteString body) {
        return writes.isSmall(request, body) ? writes.put(request, body) : ObjectService.super.put(request, body);
    }

    @Override
    public CompletionStage<ObjectRead> get(VersionRef object, Function<ObjectInfo, Optional<ByteRange>> range) {
        return reads.get(object, Optional.empty(), opened -> range.apply(opened.info()));
    }

    @Override
    public CompletionStage<ObjectRead> getPart(VersionRef object, int part, Consumer<ObjectInfo> check) {
        Queue<ObjectPart> found = new ConcurrentLinkedQueue<>();
        return reads.get(object, Optional.of(part), opened -> {
                    check.accept(opened.info());
                    ObjectPart requested = ObjectPart.of(
                            opened.info(), part, opened.part().stream().toList());
                    found.add(requested);
                    return requested.rangeIn(opened.info());
                })
                .thenApply(read -> read.withPart(found.stream().findFirst()));
    }

    @Override
    public CompletionStage<ObjectInfo> head(VersionRef object) {
        return Failures.converting(buckets.with(
                object.bucket(),
                id -> environment.metadata().read(new Query.StatObject(id, object.key(), object.version()))));
    }

    @Override
    public CompletionStage<ObjectParts> parts(VersionRef object, int after, int limit) {
        return Failures.converting(buckets.with(
                object.bucket(),
                id -> environment
                        .metadata()
                        .read(new Query.ListObjectParts(id, object.key(), object.version(), after, limit))));
    }

    @Override
    public CompletionStage<Deletion> deleteWithStamp(
            BucketRef bucket, ObjectKey key, WriteCondition condition, String sourceStamp) {
        return submit(
                bucket,
                id -> new Command.DeleteObject(id, key, Optional.empty(), condition, false, Optional.of(sourceStamp)));
    }

    @Override
    public CompletionStage<Deletion> delete(VersionRef object, WriteCondition condition, boolean bypass) {
        return submit(
                object.bucket(), id -> new Command.DeleteObject(id, object.key(), object.version(), condition, bypass));
    }

    @Override
    public CompletionStage<Copied> copy(CopyRequest request) {
        return Failures.converting(copier().copy(request));
    }

    @Override
    public CompletionStage<?> rename(RenameRequest request) {
        return submit(
                request.source().bucket(),
                id -> new Command.RenameObject(
                        new Command.CopySource(id, request.source().key(), Optional.empty(), request.expectedVersion()),
                        request.key(),
                        request.condition(),
                        request.token()));
    }

    @Override
    public CompletionStage<ObjectInfo> setTags(VersionRef object, Map<String, String> tags) {
        return submit(
                object.bucket(),
                id -> new Command.AmendVersion(
                        id, object.key(), object.version(), Optional.of(tags), Optional.empty()));
    }

    @Override
    public CompletionStage<ObjectInfo> setAcl(VersionRef object, String acl) {
        return submit(
                object.bucket(),
                id -> new Command.AmendVersion(id, object.key(), object.version(), Optional.empty(), Optional.of(acl)));
    }

    @Override
    public CompletionStage<ObjectInfo> setRetention(VersionRef object, Optional<Retention> retention, boolean bypass) {
        return submit(
                object.bucket(), id -> new Command.SetRetention(id, object.key(), object.version(), retention, bypass));
    }

    @Override
    public CompletionStage<ObjectInfo> setLegalHold(VersionRef object, boolean on) {
        return submit(object.bucket(), id -> new Command.SetLegalHold(id, object.key(), object.version(), on));
    }

    @Override
    public CompletionStage<Deletion> deleteAsReplica(VersionRef object, Replica replica) {
        return submit(
                object.bucket(),
                id -> object.version().isEmpty()
                        ? new Command.PutReplicaMarker(id, object.key(), replica)
                        : new Command.RemoveReplica(id, object.key(), replica));
    }

    @Override
    public CompletionStage<ObjectInfo> amendReplica(VersionRef object, Replica replica, Map<String, String> tags) {
        return submit(object.bucket(), id -> new Command.AmendReplica(id, object.key(), replica, tags));
    }

    @Override
    public CompletionStage<VersionPage> listVersions(VersionsRequest request) {
        Query.VersionsMarker after = new Query.VersionsMarker(request.keyMarker(), request.versionMarker());
        int limit = Math.max(1, request.limit());
        return Failures.converting(buckets.with(
                        request.bucket(),
                        id -> environment
                                .metadata()
                                .read(new Query.ListVersions(id, request.prefix(), request.delimiter(), after, limit))
                                .thenCompose(page ->
                                        listingCheck.apply(page.versions()).thenApply(checked -> page))))
                .thenApply(
                        page -> request.limit() == 0 ? new VersionPage(List.of(), List.of(), Optional.empty()) : page);
    }

    /** Returns the multipart service, which shares this service's upload limits. */
    public MultipartService multipart() {
        return multipart(environment.settings().minPartSize().bytes());
    }

    MultipartService multipart(long minPartBytes) {
        return new StreamingMultipartService(environment, copier(), reads, writes, keys, minPartBytes);
    }

    private ServerSideCopy copier() {
        return new ServerSideCopy(environment, buckets, reads, writes, keys);
    }

    @Override
    public EncryptionDefaults encryptionDefaults() {
        return keys.defaults();
    }

    @Override
    public CompletionStage<Integer> epoch() {
        return Failures.converting(environment.metadata().read(new Query.GetCluster()))
                .thenApply(cluster -> cluster.orElseThrow().epoch());
    }

    public EncryptionKeys keys() {
        return keys;
    }

    public BlobRewriter rewriter() {
        return new BlobRewriter(environment.metadata(), reads, writes);
    }

    public ObjectLocator locator() {
        return new ObjectLocator(
                environment.metadata(), environment.dataNodes(), buckets, damage, ObjectLocator.CHECK_TIMEOUT);
    }

    /** Returns a chunk that made a download fail and is still unreadable. */
    public CompletionStage<Optional<ChunkId>> findUnreadableChunk() {
        return reads.failedReads().findUnreadable();
    }

    private <T> CompletionStage<T> submit(BucketRef bucket, Function<BucketId, Command<T>> command) {
        CommitLimit limit =
                CommitLimit.begin(environment.metadata(), environment.settings().commitTimeout());
        return Failures.converting(limit.withTimeout(buckets.with(
                bucket, id -> limit.submit(environment.metadata().withCause(bucket.cause(), command.apply(id))))));
    }

    @Override
    public CompletionStage<ObjectPage> list(ListRequest request) {
        if (request.limit() == 0) {
            // Return an empty page, but still check that the bucket exists.
            return list(new ListRequest(request.bucket(), request.prefix(), request.delimiter(), request.after(), 1))
                    .thenApply(page -> new ObjectPage(List.of(), List.of(), Optional.empty()));
        }
        return Failures.converting(buckets.with(
                request.bucket(),
                id -> environment
                        .metadata()
                        .read(new Query.ListObjects(
                                id, request.prefix(), request.delimiter(), request.after(), request.limit()))
                        .thenCompose(page -> listingCheck.apply(page.objects()).thenApply(checked -> page))));
    }
}
