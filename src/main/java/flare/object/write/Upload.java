package flare.object.write;

import flare.chunk.Chunk;
import flare.chunk.Chunker;
import flare.chunk.Digests;
import flare.config.ObjectSettings;
import flare.data.DataNodes;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.metadata.CommitLimit;
import flare.model.BlobId;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.ChunkRecord;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import flare.object.BodyChecks;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.telemetry.CrashPoint;
import flare.util.Futures;
import flare.util.Hashes;
import flare.util.memory.MemoryBudget.Reservation;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to store an object or a part. It makes the data durable, and then commits one metadata command.
 *
 * <pre>
 *                                      ┌─► ReplicaWriter: copies of each chunk ─┐
 *  body ─► checks, Digests ─► Chunker ─┤                                        ├─► commit
 *                                      └─► StripeWriter: shards and parity ─────┘
 * </pre>
 *
 * <p>The body is erasure coded if the cluster has a coding scheme and enough usable nodes. A body of up to
 * {@link #SMALL_BYTES} is never coded, and skips the chunker if its length is known. It goes into the command itself if
 * it fits inline, and is otherwise replicated as one chunk.
 *
 * <p>The upload leases a blob id for its first chunk. It settles the blob (ends the lease) when the commit succeeds,
 * and abandons the blob when the commit can never succeed. It does neither while the outcome is unknown.
 * See invariants I6 and I7 in invariants.md.
 */
final class Upload {

    /** Bodies up to this size are buffered. Streaming would save no memory, because it keeps this much for retries. */
    static final int SMALL_BYTES = CodingPolicy.SMALL_BLOB_BYTES;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final UploadSpec spec;
    private final BodyChecks.Run checks;
    private final ClusterSettings cluster;
    private final ObjectSettings settings;
    private final int inlineLimitBytes;
    private final ParityMemory parityMemory;
    private final CodingPause codingPause;
    private final AttemptedCopies attempts = new AttemptedCopies();
    private final UploadContext context;
    private final ReplicaWriter replicas;
    private final UploadEncryption encryption;

    private volatile @Nullable BlobId blob;
    private volatile Optional<Reservation> hashQueue = Optional.empty();
    private volatile ByteString inline = ByteString.emptyByteString();
    /** True if the commit command was submitted and may have been applied. */
    private volatile boolean outcomeUnknown;

    Upload(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            ParityMemory parityMemory,
            CodingPause codingPause,
            OutstandingBytes outstanding,
            UploadSpec spec) {
        this.parityMemory = parityMemory;
        this.codingPause = codingPause;
        this.encryption = UploadEncryption.begin(spec);
        this.environment = environment;
        this.metrics = metrics;
        this.spec = spec;
        this.checks = spec.checks().start();
        this.settings = environment.settings();
        this.inlineLimitBytes = environment
                .metadata()
                .size()
                .limitInlineBytes(settings.inlineLimit().toInt());
        this.cluster =
                spec.rewrite().orElseGet(() -> environment.cluster().get().in(spec.diskClass()));
        this.context = new UploadContext(
                environment,
                metrics,
                cluster,
                spec.rewrite().isPresent() ? cluster.wantedCopies() : settings.writeQuorum(),
                spec.length(),
                encryption,
                attempts,
                outstanding,
                this::leasedBlob);
        this.replicas = new ReplicaWriter(context);
    }

    /** Stores the body. No metadata refers to the data until {@link #commit}. */
    CompletionStage<Stored> store(Body body, TransferAdmission admission) {
        if (body instanceof Body.Buffered buffered) {
            return storeBuffered(buffered.bytes());
        }
        hashQueue = wantsMd5() ? admission.tryReserveHashQueue(spec.length()) : Optional.empty();
        return verifyOrAbandon(Futures.attempt(() -> storeStreamed((Body.Streamed) body))
                .whenComplete((_, _) -> hashQueue.ifPresent(Reservation::close)));
    }

    private CompletionStage<Stored> storeStreamed(Body.Streamed body) {
        if (spec.length().filter(length -> length <= smallBytes()).isPresent()) {
            return collectAndStore(read(body));
        }
        boolean paused = codingPause.isActive() && spec.rewrite().isEmpty();
        if (cluster.coding().scheme().isEmpty() || paused || spec.length().orElse(Long.MAX_VALUE) <= SMALL_BYTES) {
            return storeAsCopies(read(body));
        }
        return StripeWriter.open(context, parityMemory, !body.isCopy())
                .thenCompose(stripes ->
                        stripes.isPresent() ? storeAsStripes(body, stripes.get()) : storeAsCopies(read(body)));
    }

    private Source<ByteString, CompletionStage<Digests.Summary>> read(Body.Streamed body) {
        Digests digests = new Digests(wantsMd5(), spec.length(), maxBytes());
        var measuring = hashQueue.isPresent()
                ? digests.queuedFlow(
                        TransferAdmission.HASH_QUEUE_PIECES,
                        environment.materializer().executionContext())
                : digests.flow();
        return checks.attachTo(body.consume()).viaMat(measuring, Keep.right());
    }

    private CompletionStage<Stored> collectAndStore(Source<ByteString, CompletionStage<Digests.Summary>> body) {
        Pair<CompletionStage<Digests.Summary>, CompletionStage<ByteString>> running = body.toMat(
                        Sink.fold(ByteString.emptyByteString(), ByteString::concat), Keep.both())
                .run(environment.materializer());
        return running.second().thenCombine(running.first(), this::storeSmall).thenCompose(Function.identity());
    }

    private CompletionStage<Stored> storeAsCopies(Source<ByteString, CompletionStage<Digests.Summary>> body) {
        Chunker chunker = new Chunker(plainChunkBytes(), inlineBytes());
        Pair<CompletionStage<Digests.Summary>, CompletionStage<List<ChunkRecord>>> running = body.via(chunker)
                .mapAsync(settings.uploadChunksInFlight() + 1, this::storeOrInline)
                .mapConcat(kept -> kept.map(List::of).orElse(List.of()))
                .toMat(Sink.seq(), Keep.both())
                .run(environment.materializer());
        return running.second().thenCombine(running.first(), Stored::new);
    }

    private CompletionStage<Stored> storeAsStripes(Body.Streamed body, StripeWriter stripes) {
        // Start the stream inside a stage, so that the writer also releases its memory if the stream cannot start.
        return CompletableFuture.completedFuture(body)
                .thenCompose(unread -> sendShards(read(unread), stripes))
                .handle((sent, failure) -> stripes.finish(failure)
                        .thenApply(shards -> shards.isEmpty() ? sent : new Stored(shards, sent.body())))
                .thenCompose(Function.identity())
                .whenComplete((stored, failure) ->
                        codingPause.record(cluster.coding().scheme().orElseThrow(), failure));
    }

    /** Passes the body to the writer. The result has a chunk only if a body of unknown length turns out to be small. */
    private CompletionStage<Stored> sendShards(
            Source<ByteString, CompletionStage<Digests.Summary>> body, StripeWriter stripes) {
        int replicatedBytes = spec.length().isPresent() ? 0 : (int) smallBytes();
        int holdBytes = stripes.isBuffered() ? StripeWriter.BUFFERED_BODY_BYTES : replicatedBytes;
        Pair<CompletionStage<Digests.Summary>, CompletionStage<List<ChunkRecord>>> running = body.via(
                        new Chunker(stripes.plainShardBytes(), holdBytes))
                .mapAsync(
                        1,
                        chunk -> isWholeBody(chunk, replicatedBytes)
                                ? storeWhole(chunk.whole().orElseThrow())
                                : stripes.write(chunk).thenApply(read -> List.<ChunkRecord>of()))
                .mapConcat(chunks -> chunks)
                .toMat(Sink.seq(), Keep.both())
                .run(environment.materializer());
        return running.second().thenCombine(running.first(), Stored::new);
    }

    private CompletionStage<Stored> verifyOrAbandon(CompletionStage<Stored> storing) {
        return storing.thenApply(this::verify).whenComplete((stored, failure) -> {
            if (failure != null) {
                abandon();
            }
        });
    }

    /** The limits for clients do not apply to a rewrite, because they may have changed since the blob was stored. */
    private long maxBytes() {
        return spec.rewrite().isPresent()
                ? Long.MAX_VALUE
                : settings.maxObjectSize().bytes();
    }

    private int inlineBytes() {
        return spec.rewrite().isPresent() ? 0 : inlineLimitBytes;
    }

    private long smallBytes() {
        return Math.min(SMALL_BYTES, plainChunkBytes());
    }

    private int plainChunkBytes() {
        return encryption.plainChunkBytes(cluster.chunkBytes());
    }

    private CompletionStage<Stored> storeBuffered(ByteString body) {
        checks.update(body);
        Optional<byte[]> md5 = wantsMd5() ? Optional.of(Hashes.md5().digest(body.toArrayUnsafe())) : Optional.empty();
        return verifyOrAbandon(storeSmall(body, new Digests.Summary(body.size(), md5)));
    }

    private CompletionStage<Stored> storeSmall(ByteString body, Digests.Summary summary) {
        return storeWhole(body).thenApply(chunks -> new Stored(chunks, summary));
    }

    /** Stores a small body as a single chunk, or keeps it for the commit command if it fits inline. */
    private CompletionStage<List<ChunkRecord>> storeWhole(ByteString body) {
        if (body.size() <= inlineBytes()) {
            inline = encryption.apply(body);
            return CompletableFuture.completedFuture(List.of());
        }
        return replicas.writeWhole(encryption.apply(body)).thenApply(List::of);
    }

    private boolean wantsMd5() {
        return hasMd5Etag() || spec.contentMd5().isPresent();
    }

    private boolean hasMd5Etag() {
        return settings.etag() == ObjectSettings.Etag.MD5 && spec.rewrite().isEmpty();
    }

    /** A stored body. The list of chunks is empty for an inline object, and includes the parity of a coded one. */
    record Stored(List<ChunkRecord> chunks, Digests.Summary body) {

        boolean isCoded() {
            return !chunks.isEmpty() && chunks.get(0).shard().isPresent();
        }
    }

    /** Makes one chunk durable, or keeps it for the commit command if it is the whole body and fits inline. */
    private CompletionStage<Optional<ChunkRecord>> storeOrInline(Chunk chunk) {
        if (isWholeBody(chunk, inlineBytes())) {
            inline = encryption.apply(chunk.whole().orElseThrow());
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return replicas.write(chunk).thenApply(Optional::of);
    }

    private static boolean isWholeBody(Chunk chunk, long maxBytes) {
        return chunk.ordinal() == 0
                && chunk.endsBody()
                && chunk.whole().filter(bytes -> bytes.size() <= maxBytes).isPresent();
    }

    /** Returns the blob id, and leases it on first use. No lock is needed, because chunks are started one at a time. */
    private BlobId leasedBlob() {
        BlobId leased = blob;
        if (leased == null) {
            leased = environment.metadata().session().newBlob();
            blob = leased;
        }
        return leased;
    }

    private Stored verify(Stored stored) {
        long length = stored.chunks().stream()
                        .filter(chunk -> !chunk.isParity())
                        .mapToLong(ChunkRecord::length)
                        .sum()
                + inline.size();
        if (length != encryption.storedLength(stored.body().length())) {
            throw new IllegalStateException(
                    "Stored " + length + " bytes for a body of " + stored.body().length() + " bytes");
        }
        Optional<byte[]> expected = spec.contentMd5();
        if (expected.isPresent()
                && !MessageDigest.isEqual(expected.get(), stored.body().md5().orElseThrow())) {
            throw new FlareException(
                            Fault.BAD_DIGEST,
                            "The Content-MD5 you specified (" + Etags.ofMd5(expected.get())
                                    + ") does not match the MD5 of the received body ("
                                    + Etags.ofMd5(stored.body().md5().orElseThrow()) + ")")
                    .with("ExpectedDigest", Base64.getEncoder().encodeToString(expected.get()))
                    .with(
                            "CalculatedDigest",
                            Base64.getEncoder()
                                    .encodeToString(stored.body().md5().orElseThrow()));
        }
        checks.verify();
        return stored;
    }

    record Description(long size, String etag, Optional<Checksum> checksum, NewContent content) {}

    /**
     * Submits the commit command. Fails with UNAVAILABLE after the commit timeout. In that case the blob is kept or
     * abandoned later, depending on whether the command succeeds.
     */
    <T> CompletionStage<T> commit(Stored written, Function<Description, Command<T>> command) {
        if (blob != null) {
            CrashPoint.BLOB_DURABLE.reached();
        }
        long startNanos = environment.nanos().getAsLong();
        CommitLimit limit = CommitLimit.begin(environment.metadata(), settings.commitTimeout());
        CompletionStage<T> submitted = CompletableFuture.completedFuture(written)
                .thenApply(this::withoutRemovedNodes)
                .thenCompose(kept -> submit(command.apply(describe(kept)), limit))
                .whenComplete((info, failure) -> {
                    metrics.committed(environment.nanos().getAsLong() - startNanos);
                    finishBlob(written, failure);
                });
        return limit.withTimeout(submitted);
    }

    /**
     * Omits the copies on nodes that have left the cluster during the upload, because the state machine would reject
     * them. Fails if a chunk or a stripe no longer has its quorum, not counting copies on LOST nodes. Healing cannot
     * make up for the missing copies, because it only handles committed chunks.
     */
    private Stored withoutRemovedNodes(Stored written) {
        if (written.isCoded()) {
            Stripe.allOf(written.chunks()).forEach(stripe -> StripeWriter.requireQuorum(context, stripe));
        } else {
            written.chunks().forEach(replicas::requireQuorum);
        }
        DataNodes nodes = environment.dataNodes();
        return new Stored(
                written.chunks().stream()
                        .map(chunk -> chunk.withNodes(
                                chunk.nodes().stream().filter(nodes::isMember).toList()))
                        .toList(),
                written.body());
    }

    private <T> CompletionStage<T> submit(Command<T> command, CommitLimit limit) {
        CompletionStage<T> result = limit.submit(command);
        outcomeUnknown = true;
        return result.whenComplete((info, failure) -> outcomeUnknown = !isRejection(failure));
    }

    /**
     * Returns true if the command was definitely rejected. UNAVAILABLE is not a rejection: it means that the session
     * has ended, and the command may have been applied before that.
     */
    private static boolean isRejection(@Nullable Throwable failure) {
        return failure != null
                && FlareException.unwrap(failure) instanceof FlareException error
                && error.fault() != Fault.UNAVAILABLE;
    }

    private Description describe(Stored stored) {
        BlobId leased = blob;
        byte[] content = inline.toArray();
        return new Description(
                stored.body().length(),
                etag(stored, content),
                checks.stored(),
                encryption.describe(
                        leased == null
                                ? new NewContent.Inline(content)
                                : new NewContent.Blob(
                                        leased, stored.isCoded() ? 1 : cluster.wantedCopies(), stored.chunks()),
                        stored.body().length()));
    }

    private void finishBlob(Stored stored, @Nullable Throwable failure) {
        BlobId leased = blob;
        if (leased == null) {
            return;
        }
        if (failure == null) {
            settle(leased);
            attempts.reportUnused(environment.metadata().session(), leased, stored.chunks(), settings.commitTimeout());
        } else if (!outcomeUnknown) {
            abandon();
        } else if (FlareException.hasFault(failure, Fault.UNAVAILABLE)) {
            // The session has ended, so the blob can no longer be committed. However, an earlier commit may have
            // succeeded, so the blob must not be abandoned. The orphan sweep deletes the copies of uncommitted blobs.
            settle(leased);
        }
        // Any other failure is a bug and leaves the outcome unknown, so the blob stays in flight.
    }

    private void settle(BlobId leased) {
        AttemptedCopies.ignoreEndedSession(
                () -> environment.metadata().session().settle(leased));
    }

    private String etag(Stored stored, byte[] content) {
        if (hasMd5Etag()) {
            byte[] md5 = stored.body().md5().orElseThrow();
            return spec.secret() ? Etags.ofSecret(spec.key().orElseThrow(), md5) : Etags.ofMd5(md5);
        }
        BlobId leased = blob;
        return leased == null ? Etags.ofContent(content) : Etags.ofBlob(leased);
    }

    /** Abandons the blob, so that its copies are deleted. Call this only if the blob can never be committed. */
    void abandon() {
        BlobId leased = blob;
        if (leased != null) {
            attempts.abandon(environment.metadata().session(), leased, settings.commitTimeout());
        }
    }
}
