package flare.metadata.peer;

import flare.metadata.ClusterState;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.Unavailable;
import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.raft.CommandLog;
import flare.metadata.raft.QueryThreads;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.LookupCache;
import flare.model.BucketId;
import flare.model.FlareException;
import flare.model.history.BucketHistory;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A running Raft peer and the calls in flight to it. It has its own query threads, because its disk may hang. */
final class OpenPeer implements Closeable {

    /** Queries that read only a few rows. They run on the caller's thread, because a thread switch would cost more. */
    private static final Set<Class<?>> LOOKUPS = Set.of(
            Query.GetCluster.class,
            Query.FindBucket.class,
            Query.FindWriteTarget.class,
            Query.GetBucket.class,
            Query.CheckQuota.class,
            Query.StatObject.class,
            Query.OpenObject.class);

    private final RatisNode node;
    private final boolean mayBlockCallers;
    private final FullScans scans;
    private final PeerCheck check;
    private final Executor readers = QueryThreads.start();
    private final Map<Object, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

    /** @param mayBlockCallers false if other local peers can take over, so that no caller may get stuck on this peer */
    OpenPeer(RatisNode node, boolean mayBlockCallers) {
        this.node = node;
        this.mayBlockCallers = mayBlockCallers;
        this.scans = new FullScans(node.live(), node.directory());
        this.check = new PeerCheck(scans, node.peers(), readers);
        node.respondToChecks(check::respond);
    }

    RatisNode node() {
        return node;
    }

    Executor readers() {
        return readers;
    }

    FullScans scans() {
        return scans;
    }

    PeerCheck check() {
        return check;
    }

    CompletionStage<CommandLog.Committed> propose(List<EncodedEnvelope> commands) {
        return track(() -> node.propose(commands));
    }

    /** Returns the cluster's feature level in this peer's state, which may be stale. */
    Optional<Integer> featureLevel() {
        return query(new Query.GetCluster()).map(ClusterState::featureLevel);
    }

    /** Returns true if the bucket keeps history in this peer's state, which may be stale. */
    boolean keepsHistory(BucketId bucket) {
        return query(new HistoryQuery.GetHistory(bucket))
                .filter(BucketHistory::isEnabled)
                .isPresent();
    }

    /** Completes with this peer once it has applied all entries that were committed before the call. */
    CompletionStage<OpenPeer> confirm() {
        return track(node::confirm).thenApply(confirmed -> this);
    }

    /** Runs a query on this peer's state, on the caller's thread if that is quick. */
    <R> CompletionStage<R> queryNow(Query<R> query) {
        return query(query, mayBlockCallers);
    }

    /** Runs a query on this peer's state, on the caller's thread if that needs no disk access. */
    <R> CompletionStage<R> queryWithoutBlocking(Query<R> query) {
        return query(query, false);
    }

    /** Runs a query on this peer's state, on the caller's thread unless another peer could replace a hung disk. */
    <R> CompletionStage<R> queryBlocking(Query<R> query) {
        return mayBlockCallers
                ? CompletableFuture.completedFuture(query).thenApply(this::query)
                : queryWithoutBlocking(query);
    }

    private <R> CompletionStage<R> query(Query<R> query, boolean mayBlock) {
        if (!LOOKUPS.contains(query.getClass()) && !LookupCache.isAccountLookup(query)) {
            return queryAsync(query);
        }
        try {
            return CompletableFuture.completedFuture(
                    mayBlock ? query(query) : node.live().read(state -> state.queryInMemory(query)));
        } catch (UncheckedIOException notInMemory) {
            return queryAsync(query);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    <R> CompletionStage<R> queryAsync(Query<R> query) {
        return track(() -> CompletableFuture.supplyAsync(() -> query(query), readers));
    }

    /** Runs a query and blocks. An unreadable row means that the state is damaged, so the peer is stopped. */
    private <R> R query(Query<R> query) {
        try {
            return node.live().read(state -> state.query(query));
        } catch (UncheckedIOException e) {
            node.stateFailed(Objects.requireNonNull(e.getCause()));
            throw Unavailable.because("The metadata state machine has failed", e);
        }
    }

    private <T> CompletionStage<T> track(Supplier<CompletionStage<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        // Register before the check, so that either the check or a concurrent abortCalls fails the call.
        Object key = new Object();
        inFlight.put(key, result);
        try {
            if (node.failed()) {
                throw replaced();
            }
            call.get().whenComplete((value, failure) -> {
                inFlight.remove(key);
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        } catch (RuntimeException e) {
            inFlight.remove(key);
            result.completeExceptionally(e);
        }
        return result;
    }

    /** Fails the calls in flight, so that their callers repeat them on another peer. */
    void abortCalls() {
        inFlight.forEach((key, call) -> {
            inFlight.remove(key);
            // The callbacks must not run on the caller's thread, which may hold a lock.
            call.defaultExecutor().execute(() -> call.completeExceptionally(replaced()));
        });
    }

    private FlareException replaced() {
        return Unavailable.because("Raft peer " + node.peer() + " no longer serves this process");
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
