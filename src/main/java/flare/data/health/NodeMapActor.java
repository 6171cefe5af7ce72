package flare.data.health;

import flare.config.HealthSettings;
import flare.data.DataNode.DiskState;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.placement.Candidate;
import flare.placement.PlacementActor;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this process's {@link NodeMap}. Runs a health actor for each registered node that is not REMOVED, and
 * notifies the placement actor whenever the placement candidates change.
 */
public final class NodeMapActor extends AbstractBehavior<NodeMapActor.Command> {

    private static final Logger LOG = LoggerFactory.getLogger(NodeMapActor.class);

    private static final Duration RESTART_MIN = Duration.ofMillis(200);
    private static final Duration RESTART_MAX = Duration.ofSeconds(10);

    public sealed interface Command {}

    /** The full list of registered nodes. A stale list is harmless, because the next list corrects it. */
    public record NodesListed(List<NodeInfo> nodes) implements Command {
        public NodesListed {
            nodes = List.copyOf(nodes);
        }
    }

    /** Stops placing new copies on a node, regardless of probe results, until {@link Trust} is received. */
    public record Distrust(NodeId node, String reason) implements Command {}

    /** Reverts {@link Distrust}. */
    public record Trust(NodeId node) implements Command {}

    /** Sent by a node's health actor after each probe. */
    record Found(NodeId node, HealthActor.Finding finding) implements Command {}

    private record ProbeEnded(NodeId node, ActorRef<HealthActor.Command> probe) implements Command {}

    private final NodeMap map;
    private final ActorRef<PlacementActor.Command> placement;
    private final Prober prober;
    private final HealthSettings settings;

    private final Map<NodeId, NodeInfo> nodes = new TreeMap<>();
    private final Map<NodeId, HealthActor.Finding> findings = new HashMap<>();
    private final Map<NodeId, String> distrusted = new HashMap<>();
    private final Map<NodeId, ActorRef<HealthActor.Command>> probes = new HashMap<>();
    private final HealthLog healthLog = new HealthLog();
    private List<Candidate> lastCandidates = List.of();

    private NodeMapActor(
            ActorContext<Command> context,
            NodeMap map,
            ActorRef<PlacementActor.Command> placement,
            Prober prober,
            HealthSettings settings) {
        super(context);
        this.map = map;
        this.placement = placement;
        this.prober = prober;
        this.settings = settings;
    }

    public static Behavior<Command> create(
            NodeMap map, ActorRef<PlacementActor.Command> placement, Prober prober, HealthSettings settings) {
        return Behaviors.setup(context -> new NodeMapActor(context, map, placement, prober, settings));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(NodesListed.class, this::nodesListed)
                .onMessage(Found.class, this::found)
                .onMessage(Distrust.class, this::distrust)
                .onMessage(Trust.class, this::trust)
                .onMessage(ProbeEnded.class, this::probeEnded)
                .build();
    }

    private Behavior<Command> nodesListed(NodesListed listed) {
        nodes.clear();
        for (NodeInfo node : listed.nodes()) {
            nodes.put(node.id(), node);
            if (needsProbing(node)) {
                ActorRef<HealthActor.Command> probe = probes.get(node.id());
                if (probe == null) {
                    startProbe(node);
                } else {
                    probe.tell(new HealthActor.NodeChanged(node));
                }
            }
        }
        Set<NodeId> gone = new HashSet<>(probes.keySet());
        gone.removeIf(id -> {
            NodeInfo node = nodes.get(id);
            return node != null && needsProbing(node);
        });
        gone.forEach(this::stopProbe);
        publish();
        return this;
    }

    private static boolean needsProbing(NodeInfo node) {
        return node.state() != NodeState.REMOVED;
    }

    private void startProbe(NodeInfo node) {
        Behavior<HealthActor.Command> behavior =
                HealthActor.create(node, prober, settings, getContext().getSelf());
        ActorRef<HealthActor.Command> probe = getContext()
                .spawnAnonymous(Behaviors.supervise(behavior)
                        .onFailure(SupervisorStrategy.restartWithBackoff(RESTART_MIN, RESTART_MAX, 0.2)));
        getContext().watchWith(probe, new ProbeEnded(node.id(), probe));
        probes.put(node.id(), probe);
    }

    private void stopProbe(NodeId node) {
        ActorRef<HealthActor.Command> probe = probes.remove(node);
        if (probe != null) {
            getContext().unwatch(probe);
            getContext().stop(probe);
        }
        findings.remove(node);
    }

    private Behavior<Command> probeEnded(ProbeEnded ended) {
        // A failed health actor is restarted, so it stops only if there is a bug. The next NodesListed replaces it.
        if (probes.remove(ended.node(), ended.probe())) {
            findings.remove(ended.node());
            publish();
        }
        return this;
    }

    private Behavior<Command> found(Found found) {
        if (probes.containsKey(found.node())) {
            findings.put(found.node(), found.finding());
            publish();
        }
        return this;
    }

    private Behavior<Command> distrust(Distrust distrust) {
        if (!distrust.reason().equals(distrusted.put(distrust.node(), distrust.reason()))) {
            LOG.warn("Node {} will receive no new copies: {}", map.name(distrust.node()), distrust.reason());
        }
        publish();
        return this;
    }

    private Behavior<Command> trust(Trust trust) {
        if (distrusted.remove(trust.node()) != null) {
            LOG.info("Node {} can receive new copies again", map.name(trust.node()));
        }
        publish();
        return this;
    }

    private void publish() {
        List<NodeView> views = nodes.values().stream().map(this::view).toList();
        map.publish(views);
        healthLog.update(views);
        List<Candidate> candidates = views.stream().map(NodeView::candidate).toList();
        if (!candidates.equals(lastCandidates)) {
            lastCandidates = candidates;
            placement.tell(new PlacementActor.CandidatesChanged(candidates));
        }
    }

    private NodeView view(NodeInfo node) {
        HealthActor.Finding finding = findings.getOrDefault(node.id(), HealthActor.Finding.NONE);
        return new NodeView(
                node, finding.health(), finding.responding(), finding.disk(), reason(node, finding), finding.space());
    }

    private String reason(NodeInfo node, HealthActor.Finding finding) {
        String distrust = distrusted.get(node.id());
        if (distrust != null) {
            return distrust;
        }
        String state = node.state().name().toLowerCase(Locale.ROOT);
        return switch (node.state()) {
            case ACTIVE -> finding.reason();
            case DRAINING -> draining(node, finding);
            case LOST -> finding.reason().isEmpty() ? state : state + ": " + finding.reason();
            case REMOVED -> state;
        };
    }

    private static String draining(NodeInfo node, HealthActor.Finding finding) {
        if (finding.responding() && finding.disk() == DiskState.FAILED) {
            return finding.reason() + "; its copies are being rebuilt on other nodes; "
                    + NodeView.failedDiskInstructions(node.id());
        }
        return finding.reason().isEmpty() ? "draining" : finding.reason();
    }
}
