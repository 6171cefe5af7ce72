package flare.object;

import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.Session;
import flare.model.BlobId;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Records calls to the metadata, and can delay commands. */
public final class RecordingMetadata implements Metadata, Session {

    final InMemoryMetadata delegate;
    final List<Command<?>> commands = new CopyOnWriteArrayList<>();
    public final List<Query<?>> queries = new CopyOnWriteArrayList<>();
    final Set<BlobId> leased = ConcurrentHashMap.newKeySet();
    final Set<BlobId> settled = ConcurrentHashMap.newKeySet();
    final Map<BlobId, List<ChunkRecord>> abandoned = new ConcurrentHashMap<>();
    final Map<BlobId, List<ChunkRecord>> leftOver = new ConcurrentHashMap<>();
    public final AtomicInteger openPins = new AtomicInteger();
    /** Commands are submitted only after this future has completed. */
    volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    /** If set, {@link #submit} throws this before it submits anything. */
    volatile @Nullable RuntimeException submitFailure;
    /** Runs before each command or query, to simulate concurrent activity. */
    public volatile Consumer<Object> beforeEachCall = request -> {};
    /** Replaces each command with another command of the same type before it is submitted. */
    volatile UnaryOperator<Command<?>> rewrite = UnaryOperator.identity();
    /** Replaces the result of each query with another result of the same type. */
    volatile UnaryOperator<Object> rewriteResult = UnaryOperator.identity();

    /** If set, lookups of buckets and chunk locations fail with this. */
    volatile @Nullable RuntimeException lookupFailure;

    /** If set, stale reads fail with this. */
    volatile @Nullable RuntimeException staleFailure;

    RecordingMetadata(InMemoryMetadata delegate) {
        this.delegate = delegate;
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> original, Duration limit) {
        @SuppressWarnings("unchecked")
        Command<R> command = (Command<R>) rewrite.apply(original);
        RuntimeException error = submitFailure;
        if (error != null) {
            throw error;
        }
        commands.add(command);
        beforeEachCall.accept(command);
        return gate.thenApply(open -> delegate.submit(command, limit)).thenCompose(Function.identity());
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        queries.add(query);
        beforeEachCall.accept(query);
        RuntimeException failure = lookupFailure;
        if (failure != null && (query instanceof Query.FindWriteTarget || query instanceof Query.ListChunks)) {
            return CompletableFuture.failedFuture(failure);
        }
        return delegate.read(query).thenApply(this::rewritten);
    }

    @Override
    public <R> CompletionStage<R> readStale(Query<R> query) {
        RuntimeException failure = staleFailure;
        return failure == null ? read(query) : CompletableFuture.failedFuture(failure);
    }

    @SuppressWarnings("unchecked")
    private <R> R rewritten(R result) {
        return (R) rewriteResult.apply(result);
    }

    public <C extends Command<?>> List<C> commands(Class<C> type) {
        return commands.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the blobs that are neither settled nor abandoned. */
    Set<BlobId> inFlight() {
        Set<BlobId> open = new java.util.HashSet<>(leased);
        open.removeAll(settled);
        open.removeAll(abandoned.keySet());
        return open;
    }

    @Override
    public Session session() {
        return this;
    }

    @Override
    public RaftStatus status() {
        return delegate.status();
    }

    @Override
    public long id() {
        return delegate.session().id();
    }

    @Override
    public BlobId newBlob() {
        BlobId blob = delegate.session().newBlob();
        leased.add(blob);
        return blob;
    }

    @Override
    public void settle(BlobId blob) {
        settled.add(blob);
        delegate.session().settle(blob);
    }

    @Override
    public void abandon(BlobId blob, List<ChunkRecord> chunks) {
        abandoned.put(blob, chunks);
        delegate.session().abandon(blob, chunks);
    }

    @Override
    public void reportUnusedCopies(BlobId blob, List<ChunkRecord> chunks) {
        leftOver.put(blob, chunks);
        delegate.session().reportUnusedCopies(blob, chunks);
    }

    @Override
    public Pin pin() {
        Pin pin = delegate.session().pin();
        openPins.incrementAndGet();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        return new Pin() {
            @Override
            public long session() {
                return pin.session();
            }

            @Override
            public void close() {
                if (closed.complete(null)) {
                    openPins.decrementAndGet();
                }
                pin.close();
            }
        };
    }
}
