package flare.background.repair.heal;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeId;
import flare.model.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Counts how often nodes become usable again. {@link RebalanceWorker} starts another scan when the count changes,
 * because chunks that were written while a node was unusable may have two copies in one zone or on one machine. The
 * count is needed because a node's recovery changes nothing else in the metadata.
 */
public final class ReturnWatch implements Worker {

    static final String NAME = WorkerCursor.RETURN_WATCH;

    private static final String RETURNS = "returns";
    private static final int MAX_TRACKED_NODES = 500;

    /** The coordinator's view of the nodes. Both predicates are false for a node that was not probed yet. */
    public record NodeChecks(Predicate<NodeId> usable, Predicate<NodeId> unusable) {}

    private final BlockingMetadata metadata;
    private final NodeChecks checks;
    private final Duration interval;
    private final long term;

    public ReturnWatch(BlockingMetadata metadata, NodeChecks checks, Duration interval, long term) {
        this.metadata = metadata;
        this.checks = checks;
        this.interval = interval;
        this.term = term;
    }

    static long returns(BlockingMetadata metadata) {
        return returns(metadata.read(new Query.GetWorker(NAME)));
    }

    /** Returns a number that grows when a node recovers, and when the state machine records a misplaced shard. */
    static long returns(Query.WorkerState stored) {
        return recoveries(stored) + stored.started();
    }

    private static long recoveries(Query.WorkerState stored) {
        return stored.cursor().number(RETURNS);
    }

    /** Returns a predicate for the nodes recorded as unusable. When one recovers, rebalancing starts another scan. */
    static Predicate<NodeId> awaited(BlockingMetadata metadata) {
        Set<String> away = away(metadata.read(new Query.GetWorker(NAME)));
        return node -> away.contains(node.toString());
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        List<NodeId> active = metadata.nodesIn(NodeState.ACTIVE);
        Query.WorkerState stored = metadata.read(new Query.GetWorker(NAME));
        Set<String> before = away(stored);
        Set<String> away = new TreeSet<>();
        boolean isBack = false;
        for (NodeId node : active) {
            boolean wasAway = before.contains(node.toString());
            if (checks.usable.test(node)) {
                isBack |= wasAway;
            } else if (wasAway || checks.unusable.test(node)) {
                // A node that has not been probed yet keeps its recorded state.
                away.add(node.toString());
            }
        }
        // Truncate the list, because the cursor has a size limit. Ordinary outages affect far fewer nodes.
        away = away.stream().limit(MAX_TRACKED_NODES).collect(Collectors.toCollection(TreeSet::new));
        if (isBack || !away.equals(before)) {
            WorkerCursor cursor =
                    new WorkerCursor(String.join(" ", away), Map.of(RETURNS, recoveries(stored) + (isBack ? 1 : 0)));
            metadata.submit(new Command.SaveCursor(NAME, cursor, term));
        }
        return Step.Idle.untilChange(interval);
    }

    private static Set<String> away(Query.WorkerState stored) {
        String position = stored.cursor().position();
        return position.isEmpty() ? Set.of() : Set.of(position.split(" ", -1));
    }

    @Override
    public Stats stats() {
        return new Stats(0, 0, "", Optional.empty());
    }
}
