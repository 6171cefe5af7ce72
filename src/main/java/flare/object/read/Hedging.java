package flare.object.read;

import flare.model.NodeId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.placement.SlowNodeTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;

/**
 * The policy for hedged reads (Dean and Barroso, "The Tail at Scale", 2013) and for the order of copies. A second copy
 * is requested when the first has taken longer than nearly all reads from the second node. A node that is always slow
 * therefore cannot raise its own threshold. A token bucket limits the share of hedged reads. Thread-safe.
 */
final class Hedging {

    private static final int COST = 100;
    /** Capacity of the token bucket, which limits bursts of hedged requests. */
    private static final int MOST_SAVED = 10 * COST;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final SlowNodeTracker pace;
    private final long leastNanos;
    private final int income;
    private final ReadWaits waits = new ReadWaits();
    private final AtomicInteger saved = new AtomicInteger(MOST_SAVED);

    Hedging(ObjectEnvironment environment, ObjectMetrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
        this.pace = environment.readPace();
        this.leastNanos = environment.settings().readHedgeAfter().toNanos();
        this.income = environment.settings().readHedgePercent();
    }

    private enum Rank {
        /** A lagging node that is due for a trial read, to find out whether it has recovered. */
        TRIAL,
        LOCAL,
        REMOTE,
        LAGS,
        SILENT
    }

    /** Sorts the nodes by rank. Nodes of equal rank keep their order. */
    List<NodeId> order(List<NodeId> nodes) {
        var ranks = nodes.stream().collect(Collectors.toMap(Function.identity(), this::rank));
        List<NodeId> order = new ArrayList<>(nodes);
        order.sort(Comparator.comparing(ranks::get));
        return order;
    }

    private Rank rank(NodeId node) {
        if (environment.silent().test(node)) {
            return Rank.SILENT;
        }
        if (pace.lags(node)) {
            return pace.beginsTrial(node) ? Rank.TRIAL : Rank.LAGS;
        }
        return environment.dataNodes().isLocal(node) ? Rank.LOCAL : Rank.REMOTE;
    }

    /** Adds tokens for one read of a chunk range. */
    void begun() {
        if (saved.get() < MOST_SAVED) {
            saved.addAndGet(income);
        }
    }

    /** Returns how long to wait for the current copy before sending a hedged request to {@code next}. */
    long patienceNanos(NodeId next) {
        return income == 0 ? Long.MAX_VALUE : Math.max(leastNanos, waits.highNanos(next));
    }

    /** Takes the tokens for one hedged request. Returns false if there are too few. */
    boolean isGranted() {
        boolean granted = saved.getAndUpdate(now -> now >= COST ? now - COST : now) >= COST;
        metrics.hedged(granted ? "asked" : "refused");
        return granted;
    }

    Cancellable after(long delayNanos, Runnable act) {
        ActorSystem system = environment.materializer().system();
        return system.scheduler().scheduleOnce(Duration.ofNanos(delayNanos), act, system.dispatcher());
    }

    void waited(NodeId node, long forNanos) {
        waits.add(node, forNanos);
    }

    void ended(NodeId node, boolean late) {
        pace.recordTransfer(node, late);
    }

    long nanos() {
        return environment.nanos().getAsLong();
    }
}
