package flare.object.read;

import flare.metadata.Extent;
import flare.model.ByteRange;
import flare.model.encryption.WrappedKey;
import flare.model.layout.ChunkRecord;
import flare.object.CustomerKey;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.crypto.CipherFlows;
import flare.object.crypto.EncryptedRange;
import flare.object.crypto.SecretKey256;
import flare.util.memory.BufferPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reads the {@link Segment}s of one download in two steps: it fetches the stored bytes, and decrypts them if necessary.
 *
 * <pre>
 *  ChunkPages ──► ChunkRangeRead (opened ahead) ──► FailoverRead, chunk by chunk ──► decryption ──►
 * </pre>
 */
final class SegmentReader {

    static final int MAX_BUFFERED_BYTES = 1024 * 1024;
    private static final int MAX_BUFFERED_RANGES = 8;
    /** The size limit for a result without a stream. Only a stream keeps memory reserved while a slow client reads. */
    private static final int MAX_UNRESERVED_BYTES = 256 * 1024;

    private final ObjectEnvironment environment;
    private final KeyRing keys;
    private final ReadContext context;
    private final ReadLease lease;
    private final Optional<CustomerKey> customerKey;

    SegmentReader(ReadContext context, KeyRing keys, ReadLease lease, Optional<CustomerKey> customerKey) {
        this.environment = context.environment();
        this.keys = keys;
        this.context = context;
        this.lease = lease;
        this.customerKey = customerKey;
    }

    /** The bytes of a segment. If they are all in memory, as for small objects, {@code buffered} holds them too. */
    record Opened(Source<ByteString, NotUsed> bytes, Optional<ByteString> buffered) {

        static Opened of(ByteString bytes) {
            return new Opened(Source.single(bytes), Optional.of(bytes));
        }

        static Opened of(Source<ByteString, NotUsed> bytes) {
            return new Opened(bytes, Optional.empty());
        }
    }

    /**
     * Opens a segment.
     *
     * @param knownChunks chunk records that came with the object's metadata and need no lookup
     * @param first true for the first segment of a download, whose first chunk is opened and verified before the stage completes. Later segments open their chunks on demand.
     */
    CompletionStage<Opened> open(Segment segment, List<ChunkRecord> knownChunks, boolean first) {
        if (segment.encrypted().isEmpty()) {
            return openStored(segment, knownChunks, first);
        }
        // Unwrap the keys first, so that no chunk is opened if that fails.
        return unwrapKeys(segment.encrypted())
                .thenCompose(
                        ranges -> openStored(segment, knownChunks, first).thenApply(stored -> decrypt(stored, ranges)));
    }

    private CompletionStage<Opened> openStored(Segment segment, List<ChunkRecord> knownChunks, boolean first) {
        if (segment instanceof Segment.Inline inline) {
            return CompletableFuture.completedFuture(Opened.of(inline.bytes()));
        }
        ChunkPages pages = ChunkPages.of(environment.metadata(), ((Segment.Chunks) segment).slices(), knownChunks);
        return first
                ? openNow(pages)
                : CompletableFuture.completedFuture(Opened.of(
                        plan(pages, ChunkPages.start()).map(Supplier::get).flatMapConcat(this::source)));
    }

    private CompletionStage<Opened> openNow(ChunkPages pages) {
        return pages.page(ChunkPages.start()).thenCompose(page -> {
            List<Supplier<ChunkRangeRead>> planned = StripeRead.plan(context, lease, page.ranges());
            if (pages.isEnd(page.next()) && isBufferable(page.ranges())) {
                List<ChunkRangeRead> reads = planned.stream()
                        .map(Supplier::get)
                        .map(lease::openAhead)
                        .toList();
                return collect(new ArrayList<>(), reads);
            }
            ChunkRangeRead first = lease.openAhead(planned.get(0).get());
            Source<ChunkRangeRead, NotUsed> rest = Source.from(planned.subList(1, planned.size()))
                    .concatLazy(plan(pages, page.next()))
                    .map(Supplier::get);
            return first.open().thenApply(copy -> Opened.of(withReadAhead(first, rest)));
        });
    }

    /** Returns true for a single range, and for short shards that all fit into the download's memory reservation. */
    private static boolean isBufferable(List<ChunkRange> ranges) {
        long length =
                ranges.stream().mapToLong(range -> range.wanted().length()).sum();
        boolean areShards = ranges.stream().allMatch(range -> range.stripe().isPresent());
        return ranges.size() == 1
                || (areShards && ranges.size() <= MAX_BUFFERED_RANGES && length <= MAX_BUFFERED_BYTES);
    }

    /**
     * Collects ranges for as long as their nodes return them in memory, which avoids a stream for each short chunk.
     * The first range that is not in memory, and all ranges after it, are streamed.
     */
    private CompletionStage<Opened> collect(List<ByteString> collected, List<ChunkRangeRead> reads) {
        if (reads.isEmpty()) {
            ByteString all = collected.stream().reduce(ByteString::concat).orElseThrow();
            return CompletableFuture.completedFuture(
                    all.size() <= MAX_UNRESERVED_BYTES ? Opened.of(all) : Opened.of(Source.from(collected)));
        }
        ChunkRangeRead next = reads.get(0);
        return next.open().thenCompose(copy -> {
            if (copy.buffered().isPresent()) {
                lease.take(next).recordCompletion(copy.origin());
                collected.add(copy.buffered().get());
                return collect(collected, reads.subList(1, reads.size()));
            }
            Source<ByteString, NotUsed> rest =
                    reads.size() == 1 ? source(next) : Source.from(reads).flatMapConcat(this::source);
            return CompletableFuture.completedFuture(Opened.of(
                    collected.isEmpty() ? rest : Source.from(collected).concatLazy(rest)));
        });
    }

    private Source<ByteString, NotUsed> withReadAhead(ChunkRangeRead first, Source<ChunkRangeRead, NotUsed> rest) {
        int readAhead = Math.min(environment.settings().readAhead(), lease.readAhead());
        Source<ChunkRangeRead, NotUsed> reads = readAhead == 0
                ? Source.single(first).concatLazy(rest)
                : Source.single(first)
                        .concatLazy(rest.map(lease::openAhead))
                        .buffer(readAhead, OverflowStrategy.backpressure());
        return reads.flatMapConcat(this::source);
    }

    private Source<Supplier<ChunkRangeRead>, NotUsed> plan(ChunkPages pages, ChunkPages.Position from) {
        return Source.unfoldAsync(from, pages::unfold).mapConcat(ranges -> StripeRead.plan(context, lease, ranges));
    }

    private Source<ByteString, NotUsed> source(ChunkRangeRead read) {
        return FailoverRead.of(read, environment).mapMaterializedValue(started -> {
            lease.take(read);
            return started;
        });
    }

    /** Unwraps each distinct key once. Ciphers are created lazily, because an object may have thousands of slices. */
    private CompletionStage<Iterable<EncryptedRange>> unwrapKeys(List<Extent.EncryptedSlice> slices) {
        Set<WrappedKey> wrapped = new HashSet<>();
        slices.forEach(slice -> wrapped.add(slice.key()));
        return keys.unwrapper(wrapped, customerKey).thenApply(unwrapper -> {
            Map<WrappedKey, SecretKey256> dataKeys = new HashMap<>();
            wrapped.forEach(key -> dataKeys.put(key, unwrapper.unwrap(key)));
            return () -> slices.stream()
                    .map(slice -> new EncryptedRange(
                            Objects.requireNonNull(dataKeys.get(slice.key())).frameCipher(slice.salt()),
                            slice.size(),
                            new ByteRange(slice.offset(), slice.length())))
                    .iterator();
        });
    }

    private static Opened decrypt(Opened stored, Iterable<EncryptedRange> ranges) {
        if (stored.buffered().isPresent()) {
            return Opened.of(CipherFlows.decrypt(ranges, stored.buffered().get()));
        }
        return Opened.of(stored.bytes().map(BufferPool::markLastUse).via(CipherFlows.decrypting(ranges)));
    }
}
