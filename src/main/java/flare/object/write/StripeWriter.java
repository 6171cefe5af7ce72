package flare.object.write;

import flare.chunk.Chunk;
import flare.data.DataNodes;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import flare.object.common.CodingMemory;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Stores the chunks of one upload as the data shards of erasure-coded stripes, each of which is a {@link StripeWrite}.
 * It holds the memory reservation for the parity, and starts a stripe only when that reservation covers it (invariant
 * E11 in invariants.md). If other uploads are waiting for memory, it lets them go first after each stripe,
 * unless it is a copy (see {@link CodingMemory}).
 *
 * <p>All steps form one chain of futures, so the fields need no lock. Every writer must be ended with {@link #finish}.
 */
final class StripeWriter {

    /**
     * Bodies of known length up to this size are collected before they are written, because a stream for each short
     * shard costs more CPU time than sending the data. The upload's admission has reserved this much memory.
     */
    static final int BUFFERED_BODY_BYTES = 1024 * 1024;

    private final UploadContext upload;
    private final ParityMemory parityMemory;
    private final boolean mayPause;
    private final ShardPlacement placement;
    /** The stripes that hold memory, oldest first. Only the last one can still receive data shards. */
    private final Deque<StripeWrite> inFlight = new ArrayDeque<>();

    private final List<ChunkRecord> stored = new ArrayList<>();
    private volatile StripeLayout layout;
    private Reservation memory;
    private volatile CompletionStage<Void> lastStep = CompletableFuture.completedFuture(null);

    private StripeWriter(
            UploadContext upload,
            ParityMemory parityMemory,
            StripeLayout layout,
            Reservation memory,
            boolean mayPause) {
        this.mayPause = mayPause;
        this.parityMemory = parityMemory;
        this.upload = upload;
        this.layout = layout;
        this.memory = memory;
        this.placement = new ShardPlacement(upload, upload.cluster().coding().zoneLimit(layout.coding()));
    }

    /**
     * Creates a writer for the widest stripes that the usable nodes can hold, or returns empty if they are too few for
     * any stripe. Fails with SLOW_DOWN if no memory for the parity becomes available in time.
     *
     * @param mayPause false if the writer must keep its memory until it ends
     */
    static CompletionStage<Optional<StripeWriter>> open(
            UploadContext upload, ParityMemory parityMemory, boolean mayPause) {
        CodingPolicy policy = upload.cluster().coding();
        Coding scheme = policy.scheme().orElseThrow();
        return upload.placement()
                .stripeSlots(policy.zoneLimit(scheme))
                .thenCompose(slots -> StripeLayout.narrow(scheme, slots)
                        .map(coding ->
                                reserve(upload, parityMemory, coding, mayPause).thenApply(Optional::of))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    private static CompletionStage<StripeWriter> reserve(
            UploadContext upload, ParityMemory parityMemory, Coding coding, boolean mayPause) {
        CodingMemory budget = parityMemory.budget();
        StripeLayout layout =
                StripeLayout.choose(coding, storedBytes(upload), budget.availableForParity(), budget.parityLimit());
        return parityMemory
                .queue()
                .reserve(layout.memoryBytes(), false)
                .thenApply(memory -> new StripeWriter(upload, parityMemory, layout, memory, mayPause));
    }

    private static Optional<Long> storedBytes(UploadContext upload) {
        return upload.length().map(upload.encryption()::storedLength);
    }

    /** Returns true if every chunk that is passed to {@link #write} must be completely in memory. */
    boolean isBuffered() {
        return upload.length().orElse(Long.MAX_VALUE) <= BUFFERED_BODY_BYTES;
    }

    /** Returns the number of plaintext bytes that fill one data shard. */
    int plainShardBytes() {
        return upload.encryption().plainChunkBytes(layout.shardBytes());
    }

    /**
     * Writes the next chunk of the body as a data shard. Completes when the chunk has been read, which may be before the
     * shard is durable. Call it again only after that.
     */
    CompletionStage<Void> write(Chunk chunk) {
        ChunkId id = new ChunkId(upload.blob().get(), layout.coding().ordinalOfData(chunk.ordinal()));
        boolean startsStripe = chunk.ordinal() % layout.coding().data() == 0;
        CompletionStage<Void> ready = startsStripe
                ? lastStep.thenCompose(previous -> awaitMemory()).thenCompose(hasMemory -> startStripe(id))
                : lastStep;
        lastStep = ready.thenCompose(started -> {
            inFlight.forEach(StripeWrite::throwIfFailed);
            if (isBuffered()) {
                inFlight.getLast().writeData(upload.encryption().applyToWhole(chunk, layout.shardBytes()));
                return CompletableFuture.completedFuture(null);
            }
            return inFlight.getLast()
                    .writeData(
                            upload.encryption().apply(chunk, layout.shardBytes()),
                            upload.storedLength(chunk, layout.shardBytes()));
        });
        upload.attempts().addChunk(lastStep);
        return lastStep;
    }

    /** Waits until the reservation covers another stripe. */
    private CompletionStage<Void> awaitMemory() {
        if (inFlight.isEmpty() || !mayPause || !parityMemory.budget().shouldUploadPause()) {
            return awaitStripes(layout.stripesInFlight() - 1);
        }
        return awaitStripes(0)
                .thenCompose(idle -> {
                    closeReservation();
                    layout = layout.withoutOverlap();
                    return parityMemory.queue().reserve(layout.memoryBytes(), true);
                })
                .thenAccept(granted -> memory = granted);
    }

    private void closeReservation() {
        memory.close();
        parityMemory.queue().onReleased();
    }

    /** Waits until at most {@code limit} stripes are in flight, and collects the records of the others. */
    private CompletionStage<Void> awaitStripes(int limit) {
        if (inFlight.size() <= limit) {
            return CompletableFuture.completedFuture(null);
        }
        return inFlight.getFirst().result().thenCompose(stripe -> {
            inFlight.removeFirst();
            stored.addAll(stripe.shards());
            return awaitStripes(limit);
        });
    }

    private CompletionStage<Void> startStripe(ChunkId first) {
        Coding coding = layout.coding();
        int stripe = first.ordinal() / coding.width();
        layout.requireStripeAllowed(stripe);
        int dataShards = storedBytes(upload)
                .map(bytes -> layout.dataShards(stripe, bytes))
                .orElse(coding.data());
        int shards = dataShards + coding.parity();
        int allowedMissing = allowedMissing(upload, coding);
        return placement
                .place(first, shards, shards - allowedMissing)
                .thenAccept(nodes -> inFlight.addLast(new StripeWrite(
                        upload, layout, nodes, new StripeQuorum(shards, nodes.size(), allowedMissing), isBuffered())));
    }

    /**
     * Ends the last stripe, and returns the records of all shards once the stripes are stored. Releases the memory when
     * no shard is being written any more, also after a failure.
     *
     * @param bodyFailure the failure of the body's stream, which the result repeats, or null if the body is complete
     */
    CompletionStage<List<ChunkRecord>> finish(@Nullable Throwable bodyFailure) {
        CompletionStage<Void> finished = lastStep.thenCompose(read -> {
            if (bodyFailure != null) {
                return CompletableFuture.failedFuture(bodyFailure);
            }
            if (!inFlight.isEmpty()) {
                inFlight.getLast().endData();
            }
            return awaitStripes(0);
        });
        CompletionStage<Void> releasing = finished.whenComplete((done, failure) -> releaseMemory());
        return bodyFailure == null
                ? releasing.thenApply(done -> List.copyOf(stored))
                : CompletableFuture.failedFuture(bodyFailure);
    }

    private void releaseMemory() {
        CompletionStage<Void> idle =
                CompletableFuture.allOf(inFlight.stream().map(StripeWrite::idle).toArray(CompletableFuture<?>[]::new));
        inFlight.clear();
        idle.whenComplete((done, failure) -> closeReservation());
    }

    /** Throws UNAVAILABLE if the stripe has too few shards on nodes that are neither LOST nor removed. */
    static void requireQuorum(UploadContext upload, Stripe stripe) {
        DataNodes nodes = upload.environment().dataNodes();
        long left = stripe.shards().stream()
                .filter(shard ->
                        shard.nodes().stream().anyMatch(node -> nodes.find(node).isPresent()))
                .count();
        int required = stripe.shards().size() - allowedMissing(upload, stripe.coding());
        if (left < required) {
            throw new FlareException(
                    Fault.UNAVAILABLE,
                    "Data nodes were lost during the upload: stripe " + stripe.id() + " has only " + left + " of the "
                            + required + " required shards. Upload the object again.");
        }
    }

    /** Returns the number of shards that an acknowledged stripe may lack (invariant E2 in invariants.md). */
    private static int allowedMissing(UploadContext upload, Coding coding) {
        boolean requiresAll = upload.writeQuorum() >= upload.cluster().wantedCopies();
        return requiresAll ? 0 : coding.parity() - coding.requiredSpares();
    }
}
