package flare.object.read;

import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.placement.SlowNodeTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;

/**
 * The policy for hedged reads (Dean and Barroso, "The Tail at Scale", 2013) and for the order of copies. If the first
 * node is slow to respond, a hedged request is sent to a second node. The delay before that request is the second
 * node's 95th percentile latency. The first node's latency is not used, because a node that is always slow would then
 * rarely trigger a hedged request. A token bucket limits the share of hedged reads.
 *
 * <p>A read that waits for a <i>silent</i> node is hedged without a token. Such a node is unresponsive, or has sent
 * nothing to any reader for a while. An overloaded node still serves some reads, so the limit applies to it.
 *
 * <p>A shard has no second copy, so its hedged request is a reconstruction, which is charged for each shard that it
 * reads. Thread-safe.
 */
final class Hedging {

    /** The interval at which a waiting read checks whether its node is silent. */
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MIN_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int UNRESPONSIVE = 2;
    private static final int SILENCES_PER_STALL = 10;

    private static final int TOKENS_PER_HEDGE = 100;
    /** Capacity of the token bucket, which limits bursts of hedged requests. */
    private static final int MAX_TOKENS = 10 * TOKENS_PER_HEDGE;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final SlowNodeTracker slowNodes;
    private final long minDelayNanos;
    private final int tokensPerRead;
    private final long silenceNanos;
    private final Map<NodeId, Long> lastResponseNanos = new ConcurrentHashMap<>();
    private final ReadLatencies latencies = new ReadLatencies();
    private final AtomicInteger tokens = new AtomicInteger(MAX_TOKENS);

    Hedging(ObjectEnvironment environment, ObjectMetrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
        this.slowNodes = environment.slowReadNodes();
        this.minDelayNanos = environment.settings().readHedgeAfter().toNanos();
        this.tokensPerRead = environment.settings().readHedgePercent();
        this.silenceNanos = Math.max(
                Math.max(MIN_SILENCE_NANOS, minDelayNanos),
                environment.settings().readStallTimeout().toNanos() / SILENCES_PER_STALL);
    }

    private enum Rank {
        /** A lagging node that is due for a trial read, to find out whether it has recovered. */
        TRIAL,
        LOCAL,
        REMOTE,
        LAGS,
        SILENT
    }

    List<NodeId> order(List<NodeId> nodes) {
        var ranks = nodes.stream().collect(Collectors.toMap(Function.identity(), this::rank));
        List<NodeId> order = new ArrayList<>(nodes);
        order.sort(Comparator.comparing(ranks::get));
        return order;
    }

    private Rank rank(NodeId node) {
        if (environment.unresponsive().test(node)) {
            return Rank.SILENT;
        }
        if (slowNodes.lags(node)) {
            return slowNodes.beginsTrial(node) ? Rank.TRIAL : Rank.LAGS;
        }
        return environment.dataNodes().isLocal(node) ? Rank.LOCAL : Rank.REMOTE;
    }

    /**
     * Returns true if a shard should be reconstructed before its own node is tried. That requires a node that is
     * unresponsive or lags, and enough sources on better nodes. An overloaded cluster, in which most nodes lag,
     * therefore gets no extra reads.
     */
    boolean prefersReconstruction(ChunkRecord shard, Stripe stripe) {
        int own = penalty(shard);
        if (own == 0) {
            return false;
        }
        long better =
                stripe.shards().stream().filter(other -> penalty(other) < own).count();
        return better >= stripe.dataShards() && shard.nodes().stream().noneMatch(node -> rank(node) == Rank.TRIAL);
    }

    /** Returns true if the shard is missing or its node is unresponsive, and enough other shards are available. */
    boolean needsReconstruction(ChunkRecord shard, Stripe stripe) {
        return penalty(shard) >= UNRESPONSIVE
                && stripe.shards().stream()
                                .filter(other -> penalty(other) < UNRESPONSIVE)
                                .count()
                        >= stripe.dataShards();
    }

    private int penalty(ChunkRecord shard) {
        return shard.nodes().stream().mapToInt(this::penalty).min().orElse(Integer.MAX_VALUE);
    }

    /** Returns 0 for a healthy node, 1 for a node that lags and 2 for an unresponsive node. Starts no trial read. */
    int penalty(NodeId node) {
        if (environment.unresponsive().test(node)) {
            return UNRESPONSIVE;
        }
        return slowNodes.lags(node) ? 1 : 0;
    }

    void recordRead() {
        if (tokens.get() < MAX_TOKENS) {
            tokens.addAndGet(tokensPerRead);
        }
    }

    /** Returns how long to wait for the current copy before sending a hedged request to {@code next}. */
    long delayNanos(Origin next) {
        return tokensPerRead == 0 ? Long.MAX_VALUE : Math.max(minDelayNanos, latencies.percentileNanos(next));
    }

    /** Takes the tokens for a hedged request. The balance may become negative, so that wide stripes can hedge too. */
    boolean tryAcquire(Origin next) {
        int cost = next.requests() * TOKENS_PER_HEDGE;
        boolean granted = tokens.getAndUpdate(now -> now >= TOKENS_PER_HEDGE ? now - cost : now) >= TOKENS_PER_HEDGE;
        metrics.hedged(granted ? "asked" : "refused");
        return granted;
    }

    /** Returns true if a read that has waited for the node since the given time should try another source. */
    boolean isSilent(NodeId node, long sinceNanos) {
        long now = nanos();
        long quietNanos = Math.min(now - sinceNanos, now - lastResponseNanos.getOrDefault(node, sinceNanos));
        return tokensPerRead > 0
                && (quietNanos >= silenceNanos || environment.unresponsive().test(node));
    }

    /** Records that the node has opened a copy or delivered data. */
    void recordResponse(NodeId node) {
        lastResponseNanos.put(node, nanos());
    }

    void recordHedgeWithoutToken() {
        metrics.hedged("asked");
    }

    Cancellable schedule(long delayNanos, Runnable action) {
        ActorSystem system = environment.materializer().system();
        return system.scheduler().scheduleOnce(Duration.ofNanos(delayNanos), action, system.dispatcher());
    }

    void recordLatency(Origin origin, long latencyNanos) {
        latencies.add(origin, latencyNanos);
    }

    void recordTransfer(NodeId node, boolean late) {
        slowNodes.recordTransfer(node, late);
    }

    long nanos() {
        return environment.nanos().getAsLong();
    }
}
