package flare.background.repair.heal;

import flare.background.repair.heal.RebalanceReport.NodeFill;
import flare.background.repair.heal.RebalanceReport.State;
import flare.config.PlacementSettings.Strategy;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.placement.Candidate;
import flare.placement.ClassPlans;
import flare.placement.RebalancePlan;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reports on rebalancing, and starts or cancels it. */
public final class Rebalance {

    /** Cursor keys. They store the {@link #latestRequest} of the last started and of the last completed scan. */
    static final String WALKED = "walked";

    static final String BALANCED = "balanced";

    /** Cursor key for the number of node recoveries ({@link ReturnWatch}) when the last completed scan began. */
    static final String RETURNS = "returns";

    /** Cursor key that is set if the last completed scan knew that some nodes share a physical disk. */
    static final String SHARED_DISKS = "shared-disks";

    private final Metadata metadata;

    public Rebalance(Metadata metadata) {
        this.metadata = metadata;
    }

    public CompletionStage<RebalanceReport> report() {
        CompletableFuture<Query.WorkerState> stored =
                metadata.read(new Query.GetWorker(WorkerCursor.REBALANCE)).toCompletableFuture();
        CompletableFuture<Long> returns = metadata.read(new Query.GetWorker(ReturnWatch.NAME))
                .thenApply(ReturnWatch::returns)
                .toCompletableFuture();
        CompletableFuture<Optional<ClusterState>> cluster =
                metadata.read(new Query.GetCluster()).toCompletableFuture();
        CompletableFuture<List<Query.NodeUsage>> usages =
                metadata.read(new Query.ListNodes()).toCompletableFuture();
        return CompletableFuture.allOf(stored, returns, cluster, usages)
                .thenApply(all -> report(stored.join(), returns.join(), strategy(cluster.join()), usages.join()));
    }

    /** Requests a rebalance, even if nothing has changed since the last one. Does not wait for it to finish. */
    public CompletionStage<RebalanceReport> start() {
        return control(Command.WorkerAction.START);
    }

    /** Stops rebalancing once the copies in flight have finished. Nothing more is moved until {@link #start}. */
    public CompletionStage<RebalanceReport> cancel() {
        return control(Command.WorkerAction.PAUSE);
    }

    private CompletionStage<RebalanceReport> control(Command.WorkerAction action) {
        return CommitLimit.submitAdmin(metadata, new Command.ControlWorker(WorkerCursor.REBALANCE, action))
                .thenCompose(done -> report());
    }

    /** Returns the rebalance request number, which starts at 1 and grows with each manual start or node change. */
    static long latestRequest(Query.WorkerState stored) {
        return stored.started() + 1;
    }

    /**
     * Returns true if no rebalance was requested, no node has recovered and no shard was misplaced since the last
     * completed scan began.
     *
     * @param returns the current number from {@link ReturnWatch}, which grows with recoveries and misplaced shards
     */
    public static boolean isBalanced(Query.WorkerState stored, long returns) {
        return stored.cursor().number(BALANCED) == latestRequest(stored)
                && stored.cursor().number(RETURNS) == returns;
    }

    /** Returns true if the moves after the latest change of the nodes are complete. */
    public static boolean hasFinished(Query.WorkerState stored) {
        return stored.cursor().number(BALANCED) == latestRequest(stored);
    }

    private static RebalanceReport report(
            Query.WorkerState stored, long returns, Optional<Strategy> strategy, List<Query.NodeUsage> usages) {
        ClassPlans plans = plan(strategy.orElse(Strategy.ROUND_ROBIN), usages, node -> true, node -> "");
        State state = stored.paused() ? State.CALLED_OFF : isBalanced(stored, returns) ? State.BALANCED : State.MOVING;
        List<NodeFill> nodes = usages.stream()
                .filter(usage -> usage.node().state() == NodeState.ACTIVE)
                .map(usage -> new NodeFill(
                        usage.node().id().value(),
                        usage.bytes(),
                        plans.of(List.of(usage.node().id()))
                                .shareBytes(usage.node().id())))
                .toList();
        return new RebalanceReport(state, nodes);
    }

    static Optional<Strategy> strategy(Optional<ClusterState> cluster) {
        return cluster.flatMap(state -> Strategy.spelled(state.settings().placementStrategy()));
    }

    /** Creates a plan for the ACTIVE nodes. {@code usable} tests whether a node can accept copies now. */
    static ClassPlans plan(
            Strategy strategy, List<Query.NodeUsage> usages, Predicate<NodeId> usable, Function<NodeId, String> disks) {
        return new ClassPlans(
                strategy,
                usages.stream()
                        .filter(usage -> usage.node().state() == NodeState.ACTIVE)
                        .map(usage -> {
                            NodeInfo node = usage.node();
                            return new RebalancePlan.Fill(
                                    new Candidate(
                                            node.id(),
                                            node.zone(),
                                            disks.apply(node.id()),
                                            node.weight(),
                                            usable.test(node.id()),
                                            false,
                                            node.diskClass()),
                                    usage.bytes());
                        })
                        .toList(),
                usages.stream()
                        .map(Query.NodeUsage::node)
                        .collect(Collectors.toMap(NodeInfo::id, NodeInfo::diskClass)));
    }
}
