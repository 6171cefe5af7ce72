package flare.node;

import flare.admin.json.NodeHealth;
import flare.background.repair.nodes.NodeMapFeed;
import flare.config.Settings;
import flare.data.DataNode;
import flare.data.DiskOfflineException;
import flare.data.health.DiskSpace;
import flare.data.health.NodeMap;
import flare.data.health.NodeMapActor;
import flare.data.health.NodeView;
import flare.data.health.Probe;
import flare.data.health.Prober;
import flare.data.wire.ConnectedDataNodes;
import flare.metadata.ChangeSignal;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.node.disks.DiskState;
import flare.placement.ActorPlacement;
import flare.placement.PlacementActor;
import flare.placement.SlowNodeTracker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.pattern.Patterns;

/** This process's view of the data nodes: membership, health and placement. */
final class KnownNodes {

    private static final Duration STATE_CHECK_INTERVAL = Duration.ofMillis(20);
    private static final int STATE_CHECKS = 100;

    private final ActorSystem<?> system;
    private final ConnectedDataNodes connected;
    private final NodeMap map;
    private final SlowNodeTracker reads;
    private final SlowNodeTracker writes;
    private volatile ClusterSettings clusterSettings;
    private final ActorPlacement placement;
    private final ActorRef<NodeMapActor.Command> probing;
    private final ActorRef<NodeMapFeed.Command> feed;
    private volatile Runnable pollListener = () -> {};

    /** @param initial the initial cluster settings, used until the metadata reports a change */
    KnownNodes(
            ActorSystem<?> system,
            Settings settings,
            Metadata metadata,
            ConnectedDataNodes connected,
            ClusterSettings initial) {
        this.system = system;
        this.connected = connected;
        this.clusterSettings = initial;
        this.map = new NodeMap(metadata.changes()::raise);
        this.reads = new SlowNodeTracker("reads", System::nanoTime, map::name);
        this.writes = new SlowNodeTracker("writes", System::nanoTime, map::name);
        ActorRef<PlacementActor.Command> placing =
                spawn("placement", PlacementActor.create(settings.placement().strategy(), writes));
        this.placement = new ActorPlacement(placing, system);
        this.probing = spawn(
                "node-map",
                NodeMapActor.create(map, placing, prober(connected, metadata.changes()), settings.health()));
        this.feed = spawn(
                "node-map-feed",
                NodeMapFeed.create(
                        metadata,
                        new NodeMapFeed.Targets(probing, placing, connected::update, this::follow),
                        settings.health().interval()));
    }

    /** Sets a listener that runs after each poll of the metadata. */
    void onPoll(Runnable listener) {
        pollListener = listener;
    }

    private void follow(ClusterState cluster) {
        clusterSettings = cluster.settings();
        pollListener.run();
    }

    /** Polls the metadata now instead of at the next interval. */
    void refresh() {
        feed.tell(NodeMapFeed.Refresh.NOW);
    }

    /** Completes when the node map shows the node in the given state, or after about two seconds. */
    CompletionStage<?> awaitState(NodeId node, NodeState state) {
        return refreshUntil(
                () -> map.find(node).map(view -> view.node().state()).orElse(NodeState.REMOVED) == state, STATE_CHECKS);
    }

    /** Completes when new uploads through this process use the given settings, or after about two seconds. */
    CompletionStage<?> awaitSettings(ClusterSettings expected) {
        return refreshUntil(() -> clusterSettings.equals(expected), STATE_CHECKS);
    }

    private CompletionStage<Boolean> refreshUntil(BooleanSupplier condition, int checksLeft) {
        // Repeat the refresh, because the feed ignores it while an earlier poll is in flight.
        refresh();
        boolean reached = condition.getAsBoolean();
        return reached || checksLeft == 0
                ? CompletableFuture.completedStage(reached)
                : Patterns.after(STATE_CHECK_INTERVAL, system, () -> refreshUntil(condition, checksLeft - 1));
    }

    ConnectedDataNodes connected() {
        return connected;
    }

    NodeMap map() {
        return map;
    }

    ActorRef<NodeMapActor.Command> probing() {
        return probing;
    }

    ActorPlacement placement() {
        return placement;
    }

    SlowNodeTracker reads() {
        return reads;
    }

    SlowNodeTracker writes() {
        return writes;
    }

    ClusterSettings clusterSettings() {
        return clusterSettings;
    }

    boolean isSilent(NodeId node) {
        return map.find(node).filter(NodeView::isUnresponsive).isPresent();
    }

    /** @param localDisks provides the path of a disk that has been out of service since this process started */
    List<NodeHealth> health(List<DiskState> localDisks) {
        return map.nodes().stream()
                .map(view -> health(view, lags(view.node().id(), reads, writes), localDisks))
                .toList();
    }

    private <M> ActorRef<M> spawn(String name, Behavior<M> behavior) {
        return system.systemActorOf(behavior, name, Props.empty());
    }

    /** Returns a prober that also signals restarts, because a quick restart does not change a node's health. */
    private static Prober prober(ConnectedDataNodes dataNodes, ChangeSignal changes) {
        Map<NodeId, UUID> processes = new ConcurrentHashMap<>();
        return node -> dataNodes
                .findToProbe(node.id())
                .orElseThrow(() -> new IllegalStateException("Node " + node.id() + " is not connected"))
                .health()
                .thenApply(health -> {
                    if (!health.process().equals(processes.put(node.id(), health.process()))) {
                        changes.raise();
                    }
                    return probe(health);
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        FlareException.unwrap(failure) instanceof DiskOfflineException offline
                                ? new Prober.OfflineException(String.valueOf(offline.getMessage()))
                                : failure));
    }

    private static Probe probe(DataNode.NodeHealth health) {
        DiskSpace space = new DiskSpace(
                health.freeBytes(),
                health.totalBytes(),
                health.reserveBytes(),
                health.trashBytes(),
                health.volume(),
                health.slot().directory(),
                health.slot().replaces());
        return new Probe(health.uuid(), health.incarnation(), space, health.disk());
    }

    private static String lags(NodeId node, SlowNodeTracker... trackers) {
        return Stream.of(trackers)
                .filter(tracker -> tracker.lags(node))
                .map(SlowNodeTracker::transfers)
                .collect(Collectors.joining(" and "));
    }

    private NodeHealth health(NodeView view, String lags, List<DiskState> localDisks) {
        DiskSpace space = view.space();
        String directory = localDisks.stream()
                .filter(disk -> disk.node().equals(Optional.of(view.node().uuid())))
                .map(disk -> disk.path().toString())
                .findFirst()
                .orElse(space.directory());
        return new NodeHealth(
                view.node().id(),
                view.usable(),
                view.responding() && !view.diskFailed(),
                view.reason(),
                lags,
                space.freeBytes(),
                space.totalBytes(),
                space.reserveBytes(),
                space.trashBytes(),
                space.volume(),
                directory,
                map.failedAt(view.node().id()),
                view.node().diskClass());
    }
}
