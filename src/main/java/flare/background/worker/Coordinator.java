package flare.background.worker;

import flare.background.worker.WorkerActor.Handover;
import flare.metadata.ChangeSignal;
import flare.metadata.RaftStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops background workers. Most run only on the Raft leader and are recreated for each term; a few run in
 * every API process. A worker may briefly keep running after its node loses leadership. This is harmless, because
 * commands from an old term are rejected, and workers ask data nodes only to carry out work that is already committed.
 */
public final class Coordinator extends AbstractBehavior<Coordinator.Command> {

    sealed interface Command {}

    private enum Poll implements Command {
        NOW
    }

    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    /** The interval between leadership checks. It is short so that a new leader starts its workers quickly. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The interval between leadership checks while nothing changes. A change of the leadership ends the wait. */
    private static final Duration QUIET_POLL_INTERVAL = Duration.ofSeconds(10);

    /** Factories for the workers that run in every API process, and for those that run only on the Raft leader. */
    public record Workers(Supplier<List<Worker>> always, LongFunction<List<Worker>> leading, WorkerActor.Pace pace) {}

    private final TimerScheduler<Command> timers;
    private final Supplier<RaftStatus> status;
    private final ChangeSignal changes;
    private final Runnable wake;
    private final Workers workers;
    private final ProgressBoard board;
    private final LongSupplier nanoTime;
    private final List<ActorRef<WorkerActor.Command>> running = new ArrayList<>();
    private final Map<String, Handover> handovers = new HashMap<>();
    private OptionalLong term = OptionalLong.empty();

    private Coordinator(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Supplier<RaftStatus> status,
            ChangeSignal changes,
            Workers workers,
            ProgressBoard board,
            LongSupplier nanoTime) {
        super(context);
        this.timers = timers;
        this.status = status;
        this.changes = changes;
        this.workers = workers;
        this.board = board;
        this.nanoTime = nanoTime;
        workers.always().get().forEach(worker -> spawn(worker, Handover.first()));
        ActorRef<Command> self = context.getSelf();
        this.wake = () -> self.tell(Poll.NOW);
        self.tell(Poll.NOW);
    }

    public static Behavior<Command> create(
            Supplier<RaftStatus> status,
            ChangeSignal changes,
            Workers workers,
            ProgressBoard board,
            LongSupplier nanoTime) {
        Behavior<Command> behavior = Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new Coordinator(context, timers, status, changes, workers, board, nanoTime)));
        return Behaviors.supervise(behavior)
                .onFailure(SupervisorStrategy.restartWithBackoff(POLL_INTERVAL, POLL_INTERVAL.multipliedBy(50), 0.2));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Poll.class, message -> poll())
                .onSignal(PostStop.class, signal -> {
                    changes.cancel(wake);
                    return this;
                })
                .build();
    }

    private Behavior<Command> poll() {
        OptionalLong now = status.get().leadingTerm();
        if (!now.equals(term)) {
            running.forEach(getContext()::stop);
            running.clear();
            term = now;
            now.ifPresent(this::startLeaderWorkers);
        }
        timers.startSingleTimer(Poll.NOW, changes.trySleep(wake, Duration.ZERO) ? QUIET_POLL_INTERVAL : POLL_INTERVAL);
        return this;
    }

    private void startLeaderWorkers(long leadingTerm) {
        LOG.info("Starting background workers as Raft leader in term {}", leadingTerm);
        Map<String, Handover> previous = Map.copyOf(handovers);
        for (Worker worker : workers.leading().apply(leadingTerm)) {
            Handover last = previous.get(worker.name());
            Handover handover = last == null ? Handover.first() : last.next();
            handovers.put(worker.name(), handover);
            running.add(spawn(worker, handover));
        }
    }

    private ActorRef<WorkerActor.Command> spawn(Worker worker, Handover handover) {
        return getContext()
                .spawnAnonymous(WorkerActor.create(worker, handover, workers.pace(), board, changes, nanoTime));
    }
}
