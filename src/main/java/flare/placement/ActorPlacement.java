package flare.placement;

import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;

/**
 * Implements {@link Placement} with one request to the {@link PlacementActor} per chunk or stripe. Each request costs only a few
 * microseconds.
 */
public final class ActorPlacement implements Placement {

    /** The actor does no I/O, so a timeout means that it has stopped. */
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    private final ActorRef<PlacementActor.Command> actor;
    private final Scheduler scheduler;
    /** The executor for replies. Without it, each reply would wake a thread of the JVM's common pool. */
    private final Executor dispatcher;

    private final DiskClass diskClass;

    public ActorPlacement(ActorRef<PlacementActor.Command> actor, ActorSystem<?> system) {
        this(actor, system.scheduler(), system.executionContext(), DiskClass.DEFAULT);
    }

    private ActorPlacement(
            ActorRef<PlacementActor.Command> actor, Scheduler scheduler, Executor dispatcher, DiskClass diskClass) {
        this.actor = actor;
        this.scheduler = scheduler;
        this.dispatcher = dispatcher;
        this.diskClass = diskClass;
    }

    @Override
    public Placement in(DiskClass other) {
        return other == diskClass ? this : new ActorPlacement(actor, scheduler, dispatcher, other);
    }

    @Override
    public CompletionStage<List<NodeId>> place(ChunkId chunk, int copies, ExcludedNodes excluded) {
        return this.<PlacementActor.Placed>ask(replyTo -> new PlacementActor.Place(chunk, copies, excluded, replyTo))
                .thenApply(PlacementActor.Placed::nodes);
    }

    @Override
    public CompletionStage<List<NodeId>> placeStripe(ChunkId first, int count, int zoneLimit, ExcludedNodes excluded) {
        return this.<PlacementActor.Placed>ask(
                        replyTo -> new PlacementActor.PlaceStripe(first, count, zoneLimit, excluded, replyTo))
                .thenApply(PlacementActor.Placed::nodes);
    }

    @Override
    public CompletionStage<Integer> stripeSlots(int zoneLimit) {
        return ask(replyTo -> new PlacementActor.CountSlots(zoneLimit, replyTo));
    }

    private <R> CompletionStage<R> ask(Function<ActorRef<R>, PlacementActor.Request> request) {
        return AskPattern.<PlacementActor.Command, R>ask(
                        actor,
                        replyTo -> new PlacementActor.InClass(diskClass, request.apply(replyTo)),
                        ASK_TIMEOUT,
                        scheduler)
                .handleAsync(
                        (reply, failure) -> {
                            if (reply == null) {
                                throw new FlareException(
                                        Fault.UNAVAILABLE, "The placement actor did not respond", failure);
                            }
                            return reply;
                        },
                        dispatcher);
    }
}
