package flare.object.read;

import flare.metadata.Query;
import flare.metadata.Query.Content;
import flare.metadata.Query.OpenedObject;
import flare.model.ByteRange;
import flare.model.ChunkRecord;
import flare.model.CiphertextSize;
import flare.model.ObjectInfo;
import flare.model.WrappedKey;
import flare.object.CustomerKey;
import flare.object.ObjectService.CopySource;
import flare.object.ObjectService.ObjectRead;
import flare.object.ObjectService.VersionRef;
import flare.object.common.Buckets;
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.object.crypto.CipherFlows;
import flare.object.crypto.EncryptedRange;
import flare.object.crypto.SecretKey256;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Downloads: pin, record, first chunk open and its table checked; then the caller gets the rest as a stream. So damage
 * that is there from the start is a clean refusal and not a broken connection.
 *
 * <pre>
 *  parts ──► opened ahead ──► FailoverRead of one after the other ──► ReadGuard ──►
 * </pre>
 */
public final class ReadPath {

    private static final int ASIDE_FROM_BYTES = 1024 * 1024;
    private static final int PIECES_BETWEEN = 4;
    /** Before and behind the decrypting, which holds two itself. */
    private static final long BYTES_BETWEEN = (2 * PIECES_BETWEEN + 2) * (long) CiphertextSize.FRAME_BYTES;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final Buckets buckets;
    private final CopyReader reader;
    private final DamageReport damage;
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
        this.damage = damage;
        this.admission = admission;
        this.reader = new CopyReader(environment, new Hedging(environment, metrics));
    }

    /** @param part the number of that which is to be found with it */
    public CompletionStage<ObjectRead> get(
            VersionRef object, Optional<Integer> part, Function<OpenedObject, Optional<ByteRange>> range) {
        return leased(
                lease -> buckets.with(
                        object.bucket(),
                        id -> environment
                                .metadata()
                                .read(new Query.OpenObject(id, object.key(), object.version(), part, lease.session()))),
                range,
                object.customerKey());
    }

    public CompletionStage<ObjectRead> get(CopySource object, Function<OpenedObject, Optional<ByteRange>> range) {
        return leased(
                lease -> environment
                        .metadata()
                        .read(new Query.OpenObject(
                                object.bucket(), object.key(), object.version(), Optional.empty(), lease.session())),
                range,
                object.customerKey());
    }

    private CompletionStage<ObjectRead> leased(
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
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(Failures.named(failure)));
    }

    private CompletionStage<ObjectRead> open(
            OpenedObject opened, Optional<ByteRange> range, ReadLease lease, Optional<CustomerKey> customerKey) {
        ObjectInfo info = opened.info();
        CustomerKey.require(info.extras().encryption(), customerKey);
        if (opened.content() instanceof Content.Inline inline) {
            lease.close();
            metrics.downloaded(range.map(ByteRange::length).orElse(info.size()));
            return CompletableFuture.completedFuture(atHand(info, range, inline));
        }
        ByteRange wanted = range.orElseGet(() -> new ByteRange(0, info.size()));
        Content.Extents content = (Content.Extents) opened.content();
        boolean aside = wanted.length() >= ASIDE_FROM_BYTES
                && info.extras().encryption().isPresent();
        lease.hold(admission.admitDownload(wanted.length(), aside ? BYTES_BETWEEN : 0));
        List<Segment> segments = Segment.of(content.extents(), wanted);
        return begun(segments.get(0), content, lease, customerKey).thenApply(first -> {
            if (segments.size() == 1 && first.atHand().isPresent()) {
                lease.close();
                metrics.downloaded(wanted.length());
                return new ObjectRead(info, range, first.bytes(), first.atHand());
            }
            // One after the other: an object may have tens of thousands.
            Source<ByteString, NotUsed> rest = Source.from(segments.subList(1, segments.size()))
                    .flatMapConcat(later -> later(later, lease, customerKey));
            Source<ByteString, NotUsed> bytes =
                    segments.size() == 1 ? first.bytes() : first.bytes().concatLazy(rest);
            ReadGuard guard = new ReadGuard(
                    lease,
                    environment.session(),
                    metrics,
                    admission::areDownloadsUnderPressure,
                    ReadGuard.RATE_INTERVAL);
            lease.expireWith(expiry(lease));
            return new ObjectRead(info, range, bytes.via(guard));
        });
    }

    /** @param atHand the same bytes where they are in memory already, as those of small objects are */
    private record Begun(Source<ByteString, NotUsed> bytes, Optional<ByteString> atHand) {

        static Begun atHand(ByteString bytes) {
            return new Begun(Source.single(bytes), Optional.of(bytes));
        }
    }

    /** What comes first is open and known to be good before the caller hears of it. */
    private CompletionStage<Begun> begun(
            Segment segment, Content.Extents content, ReadLease lease, Optional<CustomerKey> customerKey) {
        if (segment instanceof Segment.Inline here) {
            return CompletableFuture.completedFuture(Begun.atHand(here.bytes()));
        } else if (segment instanceof Segment.SealedHere here) {
            return opened(here, customerKey).thenApply(Begun::atHand);
        } else if (segment instanceof Segment.SealedChunks sealed) {
            // The key first: without it no chunk need be opened.
            return runs(sealed.runs(), customerKey)
                    .thenCompose(runs -> begun(sealed.slices(), content.firstChunks(), lease)
                            .thenApply(pieces -> pieces.atHand()
                                    .map(all -> Begun.atHand(CipherFlows.open(runs, all)))
                                    .orElseGet(() -> new Begun(
                                            pieces.bytes().via(decrypting(sealed, runs)), Optional.empty()))));
        }
        List<ChunkRecord> known = content.extents().get(0) instanceof Query.Slice ? content.firstChunks() : List.of();
        return begun(((Segment.Chunks) segment).slices(), known, lease);
    }

    /** Beside the reading and the sending, each of which takes about as long, but for what is short. */
    private static Flow<ByteString, ByteString, NotUsed> decrypting(
            Segment.SealedChunks sealed, Iterable<EncryptedRange> runs) {
        Flow<ByteString, ByteString, NotUsed> decrypting = CipherFlows.opening(runs);
        long bytes =
                sealed.runs().stream().mapToLong(Query.EncryptedSlice::length).sum();
        return bytes < ASIDE_FROM_BYTES
                ? decrypting
                : decrypting
                        .addAttributes(Attributes.inputBuffer(PIECES_BETWEEN / 2, PIECES_BETWEEN))
                        .async();
    }

    private CompletionStage<ByteString> opened(Segment.SealedHere here, Optional<CustomerKey> customerKey) {
        return runs(List.of(here.run()), customerKey).thenApply(runs -> CipherFlows.open(runs, here.pieces()));
    }

    /** What opens them, each made when it is its turn: there may be tens of thousands. */
    private CompletionStage<Iterable<EncryptedRange>> runs(
            List<Query.EncryptedSlice> runs, Optional<CustomerKey> customerKey) {
        Set<WrappedKey> wrapped = new HashSet<>();
        runs.forEach(run -> wrapped.add(run.key()));
        return keys.opening(wrapped, customerKey).thenApply(opening -> {
            Map<WrappedKey, SecretKey256> opened = new HashMap<>();
            wrapped.forEach(key -> opened.put(key, opening.open(key)));
            return () -> runs.stream()
                    .map(run -> new EncryptedRange(
                            Objects.requireNonNull(opened.get(run.key())).pieces(run.salt()),
                            run.size(),
                            new ByteRange(run.offset(), run.length())))
                    .iterator();
        });
    }

    private CompletionStage<Begun> begun(List<Query.Slice> slices, List<ChunkRecord> known, ReadLease lease) {
        ChunkPages pages = ChunkPages.of(environment.metadata(), slices, known);
        return pages.page(ChunkPages.start()).thenCompose(page -> {
            ChunkRangeRead first = lease.openAhead(partRead(page.parts().get(0)));
            return first.open().thenApply(open -> {
                boolean onePart = page.parts().size() == 1 && pages.isEnd(page.next());
                if (onePart && open.atHand().isPresent()) {
                    lease.take(first).completed(open.node());
                    return Begun.atHand(open.atHand().get());
                }
                return new Begun(
                        onePart ? source(first, lease) : manyParts(pages, page, first, lease), Optional.empty());
            });
        });
    }

    private Source<ByteString, NotUsed> later(Segment segment, ReadLease lease, Optional<CustomerKey> customerKey) {
        if (segment instanceof Segment.Inline here) {
            return Source.single(here.bytes());
        } else if (segment instanceof Segment.SealedHere here) {
            return Source.completionStage(opened(here, customerKey));
        } else if (segment instanceof Segment.SealedChunks sealed) {
            return Source.completionStage(runs(sealed.runs(), customerKey))
                    .flatMapConcat(runs -> later(sealed.slices(), lease).via(decrypting(sealed, runs)));
        }
        return later(((Segment.Chunks) segment).slices(), lease);
    }

    private Source<ByteString, NotUsed> later(List<Query.Slice> slices, ReadLease lease) {
        ChunkPages pages = ChunkPages.of(environment.metadata(), slices, List.of());
        return Source.unfoldAsync(ChunkPages.start(), pages::unfold)
                .mapConcat(parts -> parts)
                .map(this::partRead)
                .flatMapConcat(part -> source(part, lease));
    }

    private Cancellable expiry(ReadLease lease) {
        ActorSystem system = environment.materializer().system();
        return system.scheduler()
                .scheduleOnce(environment.settings().readStallTimeout(), lease::closeUnlessBegun, system.dispatcher());
    }

    private static ObjectRead atHand(ObjectInfo info, Optional<ByteRange> range, Content.Inline inline) {
        ByteString all = ByteString.fromArrayUnsafe(inline.bytes());
        ByteString wanted = range.map(part -> all.slice((int) part.offset(), (int) part.end()))
                .orElse(all);
        Source<ByteString, NotUsed> bytes = wanted.isEmpty() ? Source.empty() : Source.single(wanted);
        return new ObjectRead(info, range, bytes, Optional.of(wanted));
    }

    private Source<ByteString, NotUsed> manyParts(
            ChunkPages pages, ChunkPages.Page page, ChunkRangeRead first, ReadLease lease) {
        List<ChunkRange> restOfPage = page.parts().subList(1, page.parts().size());
        Source<ChunkRange, NotUsed> laterPages =
                Source.unfoldAsync(page.next(), pages::unfold).mapConcat(parts -> parts);
        Source<ChunkRangeRead, NotUsed> rest =
                Source.from(restOfPage).concatLazy(laterPages).map(this::partRead);
        int readAhead = environment.settings().readAhead();
        Source<ChunkRangeRead, NotUsed> parts = readAhead == 0
                ? Source.single(first).concatLazy(rest)
                : Source.single(first)
                        .concatLazy(rest.map(lease::openAhead))
                        .buffer(readAhead, OverflowStrategy.backpressure());
        return parts.flatMapConcat(part -> source(part, lease));
    }

    private ChunkRangeRead partRead(ChunkRange part) {
        return new ChunkRangeRead(reader, damage, metrics, part);
    }

    private Source<ByteString, NotUsed> source(ChunkRangeRead part, ReadLease lease) {
        return FailoverRead.of(part, environment).mapMaterializedValue(started -> {
            lease.take(part);
            return started;
        });
    }
}
