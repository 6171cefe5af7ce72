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
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.BodyChecks;
import flare.object.Quorum;
import flare.object.common.Failures;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.placement.ExcludedNodes;
import flare.telemetry.CrashPoint;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
 *  body ─► checks, Digests ─► Chunker ─► for each chunk, several at a time:         ─► commit
 *                                          1. PlacementActor chooses the nodes
 *                                          2. UploadEncryption encrypts, if enabled
 *                                          3. ChunkFanOut streams a copy to each node
 * </pre>
 *
 * <p>A body of up to {@link #SMALL_BYTES} skips the chunker. It goes into the command itself if it fits inline, and
 * otherwise {@link BufferedFanOut} writes it as one chunk. Both copy writers use {@link QuorumWrite}.
 *
 * <p>The upload leases a blob id for its first chunk. It settles the blob (ends the lease) when the commit succeeds,
 * and abandons the blob when the commit can never succeed. It does neither while the outcome is unknown.
 * See invariants I6 and I7 in ARCHITECTURE.md.
 */
final class Upload {

    /** Bodies up to this size are buffered. Streaming would save no memory, because it keeps this much for retries. */
    static final int SMALL_BYTES = 256 * 1024;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final UploadSpec spec;
    private final BodyChecks.Run checks;
    private final ClusterSettings cluster;
    private final ObjectSettings settings;
    private final int quorum;
    private final AttemptedCopies attempts = new AttemptedCopies();
    private final OutstandingBytes outstanding;
    private final AvoidedNodes avoided;
    private final UploadEncryption encryption;

    private volatile @Nullable BlobId blob;
    private volatile ByteString inline = ByteString.emptyByteString();
    /** True if the commit command was submitted and may have been applied. */
    private volatile boolean outcomeUnknown;

    Upload(ObjectEnvironment environment, ObjectMetrics metrics, OutstandingBytes outstanding, UploadSpec spec) {
        this.outstanding = outstanding;
        this.encryption = UploadEncryption.begin(spec);
        this.avoided = new AvoidedNodes(environment.settings().copyLagTime(), environment.nanos());
        this.environment = environment;
        this.metrics = metrics;
        this.spec = spec;
        this.checks = spec.checks().start();
        this.settings = environment.settings();
        this.cluster = environment.cluster().get();
        this.quorum = Quorum.of(cluster.wantedCopies(), settings.writeQuorum());
    }

    /** Stores the body. No metadata refers to the data until {@link #commit}. */
    CompletionStage<Stored> store(Body body) {
        return body instanceof Body.Buffered buffered
                ? storeBuffered(buffered.bytes())
                : storeStreamed(((Body.Streamed) body).consume());
    }

    private CompletionStage<Stored> storeStreamed(Source<ByteString, ?> body) {
        Digests digests =
                new Digests(wantsMd5(), spec.length(), settings.maxObjectSize().bytes());
        Source<ByteString, CompletionStage<Digests.Summary>> read =
                checks.attachTo(body).viaMat(digests, Keep.right());
        boolean small = spec.length().filter(length -> length <= smallBytes()).isPresent();
        return verifyOrAbandon(small ? collectAndStore(read) : storeInChunks(read));
    }

    private CompletionStage<Stored> collectAndStore(Source<ByteString, CompletionStage<Digests.Summary>> body) {
        Pair<CompletionStage<Digests.Summary>, CompletionStage<ByteString>> running = body.toMat(
                        Sink.fold(ByteString.emptyByteString(), ByteString::concat), Keep.both())
                .run(environment.materializer());
        return running.second().thenCombine(running.first(), this::storeSmall).thenCompose(Function.identity());
    }

    private CompletionStage<Stored> storeInChunks(Source<ByteString, CompletionStage<Digests.Summary>> body) {
        Chunker chunker = new Chunker(plainChunkBytes(), settings.inlineLimit().toInt());
        Pair<CompletionStage<Digests.Summary>, CompletionStage<List<ChunkRecord>>> running = body.via(chunker)
                .mapAsync(settings.uploadChunksInFlight() + 1, this::storeOrInline)
                .mapConcat(kept -> kept.map(List::of).orElse(List.of()))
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

    private long smallBytes() {
        return Math.min(SMALL_BYTES, plainChunkBytes());
    }

    private int plainChunkBytes() {
        return encryption.plainChunkBytes(cluster.chunkBytes());
    }

    private CompletionStage<Stored> storeBuffered(ByteString body) {
        checks.update(body);
        Optional<byte[]> md5 =
                wantsMd5() ? Optional.of(Digests.newMd5().digest(body.toArrayUnsafe())) : Optional.empty();
        return verifyOrAbandon(storeSmall(body, new Digests.Summary(body.size(), md5)));
    }

    /** Stores a small body as a single chunk, or keeps it for the commit command if it fits inline. */
    private CompletionStage<Stored> storeSmall(ByteString body, Digests.Summary summary) {
        if (body.size() <= settings.inlineLimit().bytes()) {
            inline = encryption.apply(body);
            return CompletableFuture.completedFuture(new Stored(List.of(), summary));
        }
        ByteString bytes = encryption.apply(body);
        return storeChunk(
                        0,
                        bytes.size(),
                        plan -> BufferedFanOut.store(environment, metrics, plan, attempts, outstanding, bytes))
                .thenApply(chunk -> new Stored(List.of(chunk), summary));
    }

    private boolean wantsMd5() {
        return settings.etag() == ObjectSettings.Etag.MD5 || spec.contentMd5().isPresent();
    }

    /** A stored body. The list of chunks is empty for an inline object. */
    record Stored(List<ChunkRecord> chunks, Digests.Summary body) {}

    /** Makes one chunk durable, or keeps it for the commit command if it is the whole body and fits inline. */
    private CompletionStage<Optional<ChunkRecord>> storeOrInline(Chunk chunk) {
        if (chunk.ordinal() == 0 && chunk.endsBody() && isInline(chunk.whole())) {
            inline = encryption.apply(chunk.whole().orElseThrow());
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return storeChunk(chunk.ordinal(), lengthOf(chunk), plan -> fanOut(chunk, plan))
                .thenApply(Optional::of);
    }

    private CompletionStage<ChunkRecord> storeChunk(
            int ordinal, long length, Function<ChunkWritePlan, CompletionStage<StoredCopies>> store) {
        ChunkId id = new ChunkId(leasedBlob(), ordinal);
        long startNanos = environment.nanos().getAsLong();
        CompletionStage<StoredCopies> stored = place(id)
                .thenCompose(nodes -> store.apply(new ChunkWritePlan(id, nodes, avoided.current(), quorum, length)));
        attempts.addChunk(stored);
        return stored.thenApply(copies -> {
            avoided.add(copies.failed());
            metrics.chunkWritten(environment.nanos().getAsLong() - startNanos);
            return new ChunkRecord(id, copies.length(), copies.crc32c(), copies.nodes());
        });
    }

    private CompletionStage<StoredCopies> fanOut(Chunk chunk, ChunkWritePlan plan) {
        ChunkFanOut fanOut = new ChunkFanOut(environment, metrics, plan, attempts, outstanding);
        return encryption.apply(chunk, cluster.chunkBytes()).runWith(fanOut, environment.materializer());
    }

    private boolean isInline(Optional<ByteString> whole) {
        return whole.isPresent() && whole.get().size() <= settings.inlineLimit().bytes();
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

    private long lengthOf(Chunk chunk) {
        if (chunk.whole().isPresent()) {
            return encryption.storedLength(chunk.whole().get().size());
        }
        int chunkBytes = plainChunkBytes();
        long before = (long) chunk.ordinal() * chunkBytes;
        return spec.length()
                .map(length -> encryption.storedLength(Math.min(chunkBytes, length - before)))
                .orElse(-1L);
    }

    private CompletionStage<List<NodeId>> place(ChunkId id) {
        ExcludedNodes failed = new ExcludedNodes(Set.of(), avoided.current());
        return environment.placement().place(id, cluster.wantedCopies(), failed).thenCompose(nodes -> {
            if (nodes.size() >= quorum) {
                return CompletableFuture.completedFuture(nodes);
            }
            // Too few nodes remain, so also consider those that failed earlier in this upload.
            CompletionStage<List<NodeId>> any = failed.isEmpty()
                    ? CompletableFuture.completedFuture(nodes)
                    : environment.placement().place(id, cluster.wantedCopies(), ExcludedNodes.NONE);
            return any.thenCompose(found -> found.size() >= quorum
                    ? CompletableFuture.completedFuture(found)
                    : PlacementFailure.explain(environment, quorum, found.size()));
        });
    }

    private Stored verify(Stored stored) {
        long length = stored.chunks().stream().mapToLong(ChunkRecord::length).sum() + inline.size();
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
     * them. Fails if a chunk has fewer copies left than the quorum, not counting copies on LOST nodes. Healing cannot
     * make up for the missing copies, because it only handles committed chunks.
     */
    private Stored withoutRemovedNodes(Stored written) {
        return new Stored(
                written.chunks().stream().map(this::withoutRemovedNodes).toList(), written.body());
    }

    private ChunkRecord withoutRemovedNodes(ChunkRecord chunk) {
        DataNodes nodes = environment.dataNodes();
        long left = chunk.nodes().stream()
                .filter(node -> nodes.find(node).isPresent())
                .count();
        if (left < quorum) {
            throw new FlareException(
                    Fault.UNAVAILABLE,
                    "Data nodes were lost during the upload: chunk " + chunk.id() + " has only " + left + " of the "
                            + quorum + " required copies. Upload the object again.");
        }
        return new ChunkRecord(
                chunk.id(),
                chunk.length(),
                chunk.crc32c(),
                chunk.nodes().stream().filter(nodes::isMember).toList());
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
                                : new NewContent.Blob(leased, cluster.wantedCopies(), stored.chunks()),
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
        } else if (Failures.is(Fault.UNAVAILABLE, failure)) {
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
        if (settings.etag() == ObjectSettings.Etag.MD5) {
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
