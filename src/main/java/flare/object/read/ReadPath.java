package flare.object.read;

import flare.data.DataNodeException;
import flare.metadata.Extent;
import flare.metadata.Query;
import flare.metadata.Query.OpenedObject;
import flare.metadata.StoredContent;
import flare.model.BlobId;
import flare.model.ByteRange;
import flare.model.FlareException;
import flare.model.KmsErrors;
import flare.model.ObjectInfo;
import flare.model.layout.ChunkRecord;
import flare.object.CustomerKey;
import flare.object.ObjectService.CopySource;
import flare.object.ObjectService.ObjectRead;
import flare.object.ObjectService.VersionRef;
import flare.object.common.Buckets;
import flare.object.common.CodingQueue;
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.util.Futures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Entry point for downloads. A read pins its data against reclaim ({@link ReadLease}), loads the object's metadata,
 * splits the requested range into {@link Segment}s, and opens and verifies the first chunk. Only then does the caller
 * get the stream, so that existing damage causes a proper error response instead of a broken connection.
 *
 * <pre>
 *  segments ──► SegmentReader, one segment at a time ──► ReadGuard ──► client
 * </pre>
 */
public final class ReadPath {

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final Buckets buckets;
    private final ReadContext context;
    private final TransferAdmission admission;
    private final KeyRing keys;

    public ReadPath(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            Buckets buckets,
            DamageReport damage,
            KeyRing keys,
            TransferAdmission admission) {
        this.keys = keys;
        this.environment = environment;
        this.metrics = metrics;
        this.buckets = buckets;
        this.admission = admission;
        CopyReader reader = new CopyReader(environment, new Hedging(environment, metrics));
        CodingQueue memory = new CodingQueue(
                admission.coding().reconstructions(),
                environment.materializer().system(),
                environment.nanos(),
                message -> new DataNodeException(DataNodeException.Kind.BUSY, message));
        this.context = new ReadContext(environment, metrics, reader, damage, memory, new FailedReads(environment));
    }

    public FailedReads failedReads() {
        return context.failedReads();
    }

    /** Opens an object. If {@code part} is given, that part's position is looked up in the same query. */
    public CompletionStage<ObjectRead> get(
            VersionRef object, Optional<Integer> part, Function<OpenedObject, Optional<ByteRange>> range) {
        return openWithLease(
                lease -> buckets.with(
                        object.bucket(),
                        id -> environment
                                .metadata()
                                .read(new Query.OpenObject(id, object.key(), object.version(), part, lease.session()))),
                range,
                object.customerKey());
    }

    public CompletionStage<ObjectRead> get(CopySource object, Function<OpenedObject, Optional<ByteRange>> range) {
        return openWithLease(
                lease -> environment
                        .metadata()
                        .read(new Query.OpenObject(
                                object.bucket(), object.key(), object.version(), Optional.empty(), lease.session())),
                range,
                object.customerKey());
    }

    /** Opens a part of an upload that is in progress. The part must not be empty. */
    public CompletionStage<ObjectRead> get(Query.OpenPart part, Optional<CustomerKey> customerKey) {
        return openWithLease(lease -> environment.metadata().read(part), opened -> Optional.empty(), customerKey);
    }

    /**
     * Passes the stored bytes of a whole blob to {@code consumer}, without decrypting them. The blob stays pinned until the
     * consumer's stage completes. No chunk is opened before the source is run (invariant E11).
     */
    public <T> CompletionStage<T> withStoredBytes(
            BlobId blob, long size, Function<Source<ByteString, NotUsed>, CompletionStage<T>> consumer) {
        ReadLease lease = new ReadLease(environment.metadata().session().pin(), metrics);
        Segment whole = new Segment.Chunks(List.of(new Extent.Slice(blob, 0, size)), List.of());
        return CompletableFuture.completedFuture(whole)
                .thenCompose(segment -> {
                    admit(lease, size, List.of());
                    SegmentReader reader = new SegmentReader(context, keys, lease, Optional.empty());
                    return consumer.apply(Source.lazyCompletionStageSource(
                                    () -> reader.open(segment, List.of(), true).thenApply(SegmentReader.Opened::bytes))
                            .mapError(CompletionException.class, FlareException::unwrap)
                            .mapMaterializedValue(opened -> NotUsed.getInstance()));
                })
                .whenComplete((result, failure) -> lease.close());
    }

    /** Reads a range of a blob's stored bytes into memory, without decrypting them. */
    public CompletionStage<ByteString> readStored(Extent.Slice range) {
        ReadLease lease = new ReadLease(environment.metadata().session().pin(), metrics);
        return Futures.attempt(() -> {
                    admit(lease, range.length(), List.of());
                    return new SegmentReader(context, keys, lease, Optional.empty())
                            .open(new Segment.Chunks(List.of(range), List.of()), List.of(), true);
                })
                .thenCompose(opened -> opened.buffered().isPresent()
                        ? CompletableFuture.completedStage(opened.buffered().get())
                        : opened.bytes()
                                .runFold(ByteString.emptyByteString(), ByteString::concat, environment.materializer()))
                .whenComplete((_, _) -> lease.close());
    }

    private CompletionStage<ObjectRead> openWithLease(
            Function<ReadLease, CompletionStage<OpenedObject>> record,
            Function<OpenedObject, Optional<ByteRange>> range,
            Optional<CustomerKey> customerKey) {
        return CompletableFuture.completedFuture(environment.metadata())
                .thenApply(metadata -> new ReadLease(metadata.session().pin(), metrics))
                .thenCompose(lease -> record.apply(lease)
                        .thenCompose(opened -> open(opened, range.apply(opened), lease, customerKey))
                        .whenComplete((read, failure) -> {
                            if (failure != null) {
                                lease.close();
                            }
                        }))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(Failures.convert(failure)));
    }

    private CompletionStage<ObjectRead> open(
            OpenedObject opened, Optional<ByteRange> range, ReadLease lease, Optional<CustomerKey> customerKey) {
        if (opened.disabledKey().isPresent()) {
            throw KmsErrors.disabled(opened.disabledKey().get());
        }
        ObjectInfo info = opened.info();
        CustomerKey.require(info.extras().encryption(), customerKey);
        if (opened.content() instanceof StoredContent.Inline inline) {
            lease.close();
            metrics.downloaded(range.map(ByteRange::length).orElse(info.size()));
            return CompletableFuture.completedFuture(readInline(info, range, inline));
        }
        ByteRange wanted = range.orElseGet(() -> new ByteRange(0, info.size()));
        StoredContent.Extents content = (StoredContent.Extents) opened.content();
        admit(lease, wanted.length(), content.firstChunks());
        List<Segment> segments = Segment.of(content.extents(), wanted);
        SegmentReader segmentReader = new SegmentReader(context, keys, lease, customerKey);
        return segmentReader.open(segments.get(0), content.firstChunks(), true).thenApply(first -> {
            if (segments.size() == 1 && first.buffered().isPresent()) {
                lease.close();
                metrics.downloaded(wanted.length());
                return new ObjectRead(info, range, first.bytes(), first.buffered());
            }
            // Open the segments one at a time, because an object may have tens of thousands.
            Source<ByteString, NotUsed> rest = Source.from(segments.subList(1, segments.size()))
                    .flatMapConcat(next -> Source.completionStage(segmentReader.open(next, List.of(), false))
                            .flatMapConcat(SegmentReader.Opened::bytes));
            Source<ByteString, NotUsed> bytes =
                    segments.size() == 1 ? first.bytes() : first.bytes().concatLazy(rest);
            ReadGuard guard = new ReadGuard(
                    lease, environment.session(), metrics, this::isUnderPressure, ReadGuard.RATE_INTERVAL);
            lease.expireWith(scheduleExpiry(lease));
            return new ObjectRead(info, range, bytes.via(guard), Optional.empty());
        });
    }

    /** Reserves the download's memory, or throws SLOW_DOWN. That covers one chunk ahead; more are optional. */
    private void admit(ReadLease lease, long length, List<ChunkRecord> firstChunks) {
        lease.hold(admission.admitDownload(length));
        int chunks = environment.settings().readAhead();
        if (chunks > 1 && length > SegmentReader.MAX_BUFFERED_BYTES) {
            lease.hold(admission.reserveReadAhead(chunks, areLocal(firstChunks)));
        }
    }

    /** Judges the whole download by its first chunks. A cluster spreads those over its machines. */
    private boolean areLocal(List<ChunkRecord> chunks) {
        return !chunks.isEmpty()
                && chunks.stream().flatMap(chunk -> chunk.nodes().stream()).allMatch(environment.dataNodes()::isLocal);
    }

    private boolean isUnderPressure() {
        return admission.areDownloadsUnderPressure() || context.memory().hasWaiters();
    }

    private Cancellable scheduleExpiry(ReadLease lease) {
        ActorSystem system = environment.materializer().system();
        return system.scheduler()
                .scheduleOnce(
                        environment.settings().readStallTimeout(), lease::closeUnlessStarted, system.dispatcher());
    }

    private static ObjectRead readInline(ObjectInfo info, Optional<ByteRange> range, StoredContent.Inline inline) {
        ByteString all = ByteString.fromArrayUnsafe(inline.bytes());
        ByteString wanted = range.map(part -> all.slice((int) part.offset(), (int) part.end()))
                .orElse(all);
        Source<ByteString, NotUsed> bytes = wanted.isEmpty() ? Source.empty() : Source.single(wanted);
        return new ObjectRead(info, range, bytes, Optional.of(wanted));
    }
}
