package flare.object.read;

import flare.chunk.CorruptBlockException;
import flare.chunk.ShardBuffer;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.metadata.Query;
import flare.model.FlareException;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.object.read.CopyReader.OpenCopy;
import flare.object.read.StripeSources.ShardCopy;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A degraded read: computes a range of a data shard from other shards of its stripe. The sources are read in parallel
 * and added up in memory, and no byte is emitted before the sum is verified (E5). If a source fails or is
 * silent, the reconstruction starts again with another set of sources.
 *
 * <pre>
 *   shard a ──verified──┐
 *   shard b ──verified──┼──► Decoder ──verified──► bytes
 *   parity  ──verified──┘
 * </pre>
 *
 * <p>The owner must call {@link #close}, which stops any work and releases the memory. Thread-safe.
 */
final class Reconstruction {

    private static final Logger LOG = LoggerFactory.getLogger(Reconstruction.class);

    private static final int PIECE_BYTES = ShardBuffer.SEGMENT_BYTES;
    /** Estimated peak memory for reading one source. */
    private static final long SOURCE_BYTES = 2 * PIECE_BYTES;

    private final ReadContext context;
    private final Origin origin;
    private final ChunkRange range;
    private final List<ChunkRange> ranges;
    private final Stripe stripe;
    private final StripeSources sources;
    private final CompletableFuture<OpenRange> result = new CompletableFuture<>();
    private final SharedKillSwitch killSwitch = KillSwitches.shared("reconstruction");

    private boolean closed;
    private @Nullable CompletableFuture<Reservation> memory;
    /** The verified bytes of each range that have not been emitted yet. */
    private final List<ByteString> remaining = new ArrayList<>();

    private volatile boolean begun;
    private volatile boolean lookedUpAgain;

    /**
     * @param range the range whose shard cannot be read
     * @param ranges all ranges to produce, including that one (see {@link StripeRead})
     */
    Reconstruction(ReadContext context, Origin origin, ChunkRange range, List<ChunkRange> ranges) {
        this.ranges = ranges;
        this.context = context;
        this.origin = origin;
        this.range = range;
        this.stripe = range.stripe().orElseThrow();
        this.sources = new StripeSources(stripe, range.chunk().id(), context.hedging()::penalty);
    }

    /**
     * Returns the first verified range. Fails with a {@link DataNodeException} if there are too few sources or too little
     * memory, and is canceled by {@link #close}. A shared reconstruction does not wait for memory, but is canceled too.
     */
    CompletableFuture<OpenRange> result() {
        return result;
    }

    /** Starts the work. {@code responseBegun} is true if the download has already sent its response headers. */
    void start(boolean responseBegun) {
        begun = responseBegun;
        attempt();
    }

    /** Makes one attempt with the best sources that are left. */
    private void attempt() {
        if (result.isDone()) {
            return;
        }
        CompletableFuture.completedStage(sources)
                .thenApply(StripeSources::choose)
                .thenCompose(chosen -> chosen.isPresent() ? compute(chosen.get()) : lookUpAgain())
                .whenComplete((retry, failure) -> {
                    if (failure != null) {
                        fail(FlareException.unwrap(failure));
                    } else if (retry) {
                        releaseMemory();
                        attempt();
                    }
                });
    }

    /** Reads the stripe's record again, once, because that of a long-running read may be hours old. */
    private CompletionStage<Boolean> lookUpAgain() {
        if (lookedUpAgain) {
            throw sources.tooFewError();
        }
        lookedUpAgain = true;
        return context.environment()
                .metadata()
                .read(new Query.GetStripe(range.chunk().id()))
                .handle((current, failure) -> {
                    if (failure == null) {
                        current.ifPresent(sources::update);
                    } else {
                        sources.recordLookupFailure(failure);
                    }
                    return true;
                });
    }

    /** Computes the range from the given sources. Completes with true if another attempt is needed. */
    private CompletionStage<Boolean> compute(List<ShardCopy> chosen) {
        List<ChunkRecord> shards = chosen.stream().map(ShardCopy::shard).toList();
        Decoder decoder = ranges.size() == 1
                ? new ShardDecoder(stripe, range, shards)
                : new StripeDecoder(stripe, ranges, shards);
        long bytes = decoder.bufferBytes() + chosen.size() * Math.min(SOURCE_BYTES, decoder.bufferBytes());
        return reserve(bytes).thenCompose(reservation -> {
            long startNanos = context.hedging().nanos();
            SourceWatch watch = new SourceWatch(context.reader(), sources);
            CompletionStage<Boolean> attempt = openAll(chosen, decoder, watch).thenCompose(copies -> {
                if (copies.size() < chosen.size() || result.isDone()) {
                    copies.forEach(copy -> copy.discard(context.reader().materializer()));
                    return CompletableFuture.completedFuture(true);
                }
                return addAll(chosen, copies, decoder, watch).thenApply(complete -> {
                    Optional<List<ByteString>> verified = complete ? verify(chosen, copies, decoder) : Optional.empty();
                    if (verified.isPresent()) {
                        reservation.resize(decoder.bufferBytes());
                        context.memory().onReleased();
                        context.hedging()
                                .recordLatency(origin, context.hedging().nanos() - startNanos);
                        succeed(verified.get(), shards);
                    }
                    return verified.isEmpty();
                });
            });
            watch.runUntil(attempt);
            return attempt;
        });
    }

    private CompletionStage<Reservation> reserve(long bytes) {
        CompletableFuture<Reservation> requested = ranges.size() == 1
                ? context.memory().reserve(bytes, begun)
                : CompletableFuture.completedFuture(
                        context.memory().tryReserveSpare(bytes).orElseThrow(CancellationException::new));
        boolean isClosed;
        synchronized (this) {
            memory = requested;
            isClosed = closed;
        }
        if (isClosed) {
            releaseMemory();
            throw new CancellationException();
        }
        return requested;
    }

    /** Opens the sources in parallel, and returns those that could be opened, in order. */
    private CompletionStage<List<OpenCopy>> openAll(List<ShardCopy> chosen, Decoder decoder, SourceWatch watch) {
        CompletionStage<List<OpenCopy>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (int index = 0; index < chosen.size(); index++) {
            ShardCopy source = chosen.get(index);
            CompletionStage<Optional<OpenCopy>> opening = context.reader()
                    .open(source.shard(), source.node(), decoder.rangeOf(index))
                    .thenApply(Optional::of)
                    .exceptionally(failure -> {
                        recordFailure(source, failure);
                        return Optional.empty();
                    });
            all = all.thenCombine(watch.watchOpening(source, opening), (copies, copy) -> {
                copy.ifPresent(copies::add);
                return copies;
            });
        }
        return all;
    }

    /** Streams all sources into the sum. Completes with false if a source has failed. */
    private CompletionStage<Boolean> addAll(
            List<ShardCopy> chosen, List<OpenCopy> copies, Decoder decoder, SourceWatch watch) {
        return IntStream.range(0, copies.size())
                .mapToObj(index -> watch.watchBytes(
                                chosen.get(index), copies.get(index).bytes())
                        .idleTimeout(context.environment().settings().readStallTimeout())
                        .mapError(Throwable.class, failure -> new SourceFailure(chosen.get(index), failure))
                        .map(bytes -> Pair.create(index, bytes)))
                .reduce(Source::merge)
                .orElseThrow()
                .via(killSwitch.flow())
                .runForeach(
                        piece -> decoder.add(piece.first(), piece.second()),
                        context.reader().materializer())
                .thenApply(done -> true)
                .exceptionallyCompose(failure -> {
                    if (FlareException.unwrap(failure) instanceof SourceFailure failed) {
                        if (!(failed.failure instanceof SourceWatch.AbandonedException)) {
                            recordFailure(failed.source, failed.failure);
                        }
                        return CompletableFuture.completedFuture(false);
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    private static final class SourceFailure extends RuntimeException {

        private final ShardCopy source;
        private final Throwable failure;

        SourceFailure(ShardCopy source, Throwable failure) {
            super(failure.getMessage(), failure, false, false);
            this.source = source;
            this.failure = failure;
        }
    }

    private void recordFailure(ShardCopy source, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        Kind kind = CopyReader.kindOf(failure);
        String reason = String.valueOf(failure.getMessage());
        context.metrics().failedOver(kind.name());
        switch (kind) {
            case CORRUPT, NOT_FOUND -> {
                sources.recordFailure(source, Kind.CORRUPT, reason);
                context.damage().report(source.shard(), source.node());
            }
            case UNREADABLE -> {
                sources.recordFailure(source, Kind.UNREACHABLE, reason);
                context.damage().report(source.shard(), source.node());
            }
            case BUSY -> sources.recordFailure(source, kind, reason);
            default -> {
                sources.recordFailure(source, Kind.UNREACHABLE, reason);
                context.hedging().recordTransfer(source.node(), true);
            }
        }
    }

    /**
     * Verifies the sum. Each source has matched its own record, so a mismatch means that parity was computed wrongly.
     * The next attempt then does without the first parity shard of this attempt.
     */
    private Optional<List<ByteString>> verify(List<ShardCopy> chosen, List<OpenCopy> copies, Decoder decoder) {
        try {
            return Optional.of(decoder.verify(
                    copies.stream().map(copy -> copy.content().crcs()).toList()));
        } catch (CorruptBlockException e) {
            LOG.error(
                    "The reconstruction of chunk {} from the shards {} does not match the chunk's record: {}",
                    range.chunk().id(),
                    chosen.stream().map(copy -> copy.shard().id().ordinal()).toList(),
                    e.getMessage());
            context.metrics().reconstructed("mismatch");
            ShardCopy parity = chosen.stream()
                    .filter(copy -> copy.shard().isParity())
                    .findFirst()
                    .orElseThrow();
            sources.recordFailure(parity, Kind.CORRUPT, "the result is wrong: " + e.getMessage());
            return Optional.empty();
        }
    }

    private void succeed(List<ByteString> verified, List<ChunkRecord> read) {
        synchronized (this) {
            if (closed) {
                return;
            }
            remaining.addAll(verified);
        }
        ranges.stream()
                .filter(produced -> read.stream()
                        .noneMatch(shard -> shard.id().equals(produced.chunk().id())))
                .forEach(computed -> context.metrics().reconstructed("ok"));
        result.complete(open(0));
    }

    /** Returns one of the ranges. Call this only after the {@link #result} has succeeded. */
    OpenRange open(int index) {
        Source<ByteString, NotUsed> bytes =
                Source.repeat(index).map(this::nextPiece).takeWhile(ByteString::nonEmpty);
        return new OpenRange(origin, bytes, Optional.empty(), this::close);
    }

    private synchronized ByteString nextPiece(int index) {
        if (closed) {
            return ByteString.emptyByteString();
        }
        ByteString rest = remaining.get(index);
        remaining.set(index, rest.drop(PIECE_BYTES));
        return rest.take(PIECE_BYTES);
    }

    private void fail(Throwable failure) {
        releaseMemory();
        if (!result.isDone()) {
            // The ranges of a shared reconstruction are tried again separately, and are counted then.
            if (ranges.size() == 1) {
                context.metrics().reconstructed("failed");
            }
            result.completeExceptionally(failure);
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
            remaining.clear();
        }
        if (result.cancel(false)) {
            killSwitch.abort(new CancellationException());
        }
        releaseMemory();
    }

    private void releaseMemory() {
        CompletableFuture<Reservation> held;
        synchronized (this) {
            held = memory;
            memory = null;
        }
        if (held != null) {
            held.cancel(false);
            if (!held.isCompletedExceptionally()) {
                held.join().close();
            }
            context.memory().onReleased();
        }
    }
}
