package flare.placement;

import flare.config.PlacementSettings.Strategy;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Chooses the data nodes for each chunk. An upload asks once per chunk through {@link ActorPlacement}, and then streams
 * the bytes directly to those nodes. The actor owns a {@link ClassPlacer} for each disk class.
 * It replies with no nodes until it has
 * received the first candidates.
 */
public final class PlacementActor extends AbstractBehavior<PlacementActor.Command> {

    public sealed interface Command {}

    /** A question about the nodes of the default class. */
    public sealed interface Request extends Command {}

    /** Asks the same question about the nodes of a class. */
    public record InClass(DiskClass diskClass, Request request) implements Command {}

    /** Asks for up to {@code copies} nodes; see {@link Placement#place}. */
    public record Place(ChunkId chunk, int copies, ExcludedNodes excluded, ActorRef<Placed> replyTo)
            implements Request {}

    /** Asks for the nodes of a stripe; see {@link Placement#placeStripe}. */
    public record PlaceStripe(ChunkId first, int count, int zoneLimit, ExcludedNodes excluded, ActorRef<Placed> replyTo)
            implements Request {}

    /** Asks for the widest possible stripe; see {@link Placement#stripeSlots}. */
    public record CountSlots(int zoneLimit, ActorRef<Integer> replyTo) implements Request {}

    /** Replaces the set of nodes and their health. */
    public record CandidatesChanged(List<Candidate> candidates) implements Command {
        public CandidatesChanged {
            candidates = List.copyOf(candidates);
        }
    }

    /** Switches to the strategy that is configured in the cluster's settings. */
    public record StrategyChanged(Strategy strategy) implements Command {}

    public record Placed(List<NodeId> nodes) {}

    private final SlowNodeTracker slowNodes;
    private final Map<DiskClass, ClassPlacer> placers = new EnumMap<>(DiskClass.class);
    private Strategy strategy;

    private PlacementActor(ActorContext<Command> context, Strategy strategy, SlowNodeTracker slowNodes) {
        super(context);
        this.slowNodes = slowNodes;
        this.strategy = strategy;
    }

    /**
     * Creates the actor.
     *
     * @param strategy the strategy to use until the first {@link StrategyChanged}
     * @param slowNodes identifies slow nodes. A slow node is chosen only if there are too few other nodes or zones.
     */
    public static Behavior<Command> create(Strategy strategy, SlowNodeTracker slowNodes) {
        return Behaviors.setup(context -> new PlacementActor(context, strategy, slowNodes));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Place.class, request -> answer(DiskClass.DEFAULT, request))
                .onMessage(PlaceStripe.class, request -> answer(DiskClass.DEFAULT, request))
                .onMessage(CountSlots.class, request -> answer(DiskClass.DEFAULT, request))
                .onMessage(InClass.class, in -> answer(in.diskClass(), in.request()))
                .onMessage(CandidatesChanged.class, this::candidatesChanged)
                .onMessage(StrategyChanged.class, this::strategyChanged)
                .build();
    }

    private Behavior<Command> answer(DiskClass diskClass, Request request) {
        ClassPlacer placer = placer(diskClass);
        switch (request) {
            case Place place -> place.replyTo().tell(new Placed(placer.place(strategy, place)));
            case PlaceStripe place -> place.replyTo().tell(new Placed(placer.placeStripe(strategy, place)));
            case CountSlots count -> count.replyTo().tell(placer.slots(count.zoneLimit()));
        }
        return this;
    }

    private ClassPlacer placer(DiskClass diskClass) {
        return placers.computeIfAbsent(diskClass, _ -> new ClassPlacer(slowNodes));
    }

    private Behavior<Command> candidatesChanged(CandidatesChanged changed) {
        for (DiskClass diskClass : DiskClass.values()) {
            placer(diskClass)
                    .setCandidates(changed.candidates().stream()
                            .filter(node -> node.diskClass() == diskClass)
                            .toList());
        }
        return this;
    }

    private Behavior<Command> strategyChanged(StrategyChanged changed) {
        strategy = changed.strategy();
        return this;
    }
}
