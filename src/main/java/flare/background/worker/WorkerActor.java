package flare.background.worker;

import flare.background.worker.Progress.State;
import flare.background.worker.Worker.Stats;
import flare.background.worker.Worker.Step;
import flare.metadata.ChangeSignal;
import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.LogMarkers;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one worker, one step at a time, on the blocking dispatcher, and publishes a report after each step. Steps that
 * move bytes are rate-limited. Stopping the actor does not interrupt a running step. This is safe because commands from
 * an old Raft term are rejected.
 */
public final class WorkerActor extends AbstractBehavior<WorkerActor.Command> {

    sealed interface Command {}

    private enum Trigger implements Command {
        STEP,
        /** The change signal was raised. */
        WAKE,
        /** The worker asked for a step. */
        REQUEST
    }

    private record StepFinished(
            @Nullable Step step, @Nullable Throwable failure, Stats stats) implements Command {}

    /**
     * Keeps the workers that do the same job in successive terms from overlapping. They share their metrics and their report,
     * which a worker resets when it stops.
     */
    record Handover(CompletableFuture<Void> predecessorStopped, CompletableFuture<Void> stopped) {

        static Handover first() {
            return new Handover(CompletableFuture.completedFuture(null), new CompletableFuture<>());
        }

        Handover next() {
            return new Handover(stopped, new CompletableFuture<>());
        }
    }

    /** The I/O rate limit of a worker, and the delay before a failed step is retried. */
    public record Pace(long bytesPerSecond, Duration retry) {

        /** Returns the delay needed to stay within the rate limit, less the time that the step itself took. */
        public Duration delayAfter(Step.Busy step, long tookNanos) {
            Duration delay = Duration.ofNanos((long) (1e9 * step.bytesMoved() / bytesPerSecond))
                    .minusNanos(tookNanos);
            return delay.isNegative() ? Duration.ZERO : delay;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(WorkerActor.class);

    /** Weight of the latest sample in the exponential moving average of the rate. */
    private static final double SMOOTHING = 0.2;

    /** Metadata outages shorter than this are not logged, because they are normal during startup and elections. */
    private static final Duration MIN_LOGGED_OUTAGE = Duration.ofSeconds(10);

    private final TimerScheduler<Command> timers;
    private final Worker worker;
    private final Pace pace;
    private final ProgressBoard board;
    private final LongSupplier nanoTime;
    private final Executor blocking;
    private final ChangeSignal changes;
    private final Runnable wake;
    private final AtomicBoolean stepRequested = new AtomicBoolean();
    private final CompletableFuture<Void> stopped;
    private CompletableFuture<?> lastStep;
    /** True during a pause that the worker may end. The delays for retries and for the rate limit always apply. */
    private boolean interruptible;

    private boolean asleep;
    private double perSecond;
    private long lastDone;
    private long lastNanos;
    private long startedNanos;
    /** The start of the current series of failed steps, or empty if the last step succeeded. */
    private OptionalLong failingSinceNanos = OptionalLong.empty();

    private WorkerActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Worker worker,
            Handover handover,
            Pace pace,
            ProgressBoard board,
            ChangeSignal changes,
            LongSupplier nanoTime) {
        super(context);
        this.timers = timers;
        this.worker = worker;
        this.pace = pace;
        this.board = board;
        this.nanoTime = nanoTime;
        this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
        this.lastNanos = nanoTime.getAsLong();
        this.changes = changes;
        ActorRef<Command> self = context.getSelf();
        this.wake = () -> self.tell(Trigger.WAKE);
        this.stopped = handover.stopped();
        this.lastStep = handover.predecessorStopped().thenRun(() -> startWorker(self));
    }

    private void startWorker(ActorRef<Command> self) {
        try {
            worker.start(() -> {
                if (!stepRequested.getAndSet(true)) {
                    self.tell(Trigger.REQUEST);
                }
            });
            self.tell(Trigger.STEP);
        } catch (RuntimeException e) {
            LOG.error("Worker {} failed to start", worker.name(), e);
        }
    }

    static Behavior<Command> create(
            Worker worker,
            Handover handover,
            Pace pace,
            ProgressBoard board,
            ChangeSignal changes,
            LongSupplier nanoTime) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new WorkerActor(context, timers, worker, handover, pace, board, changes, nanoTime)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Trigger.class, this::onTrigger)
                .onMessage(StepFinished.class, this::onStepFinished)
                .onSignal(PostStop.class, signal -> {
                    changes.cancel(wake);
                    board.stopped(worker.name());
                    // Later requests must not send messages to the stopped actor.
                    stepRequested.set(true);
                    var _ = lastStep.whenCompleteAsync((result, failure) -> stopWorker(), blocking);
                    return this;
                })
                .build();
    }

    private void stopWorker() {
        try {
            worker.stop();
        } catch (RuntimeException e) {
            LOG.warn("Worker {} failed to release its resources", worker.name(), e);
        } finally {
            stopped.complete(null);
        }
    }

    private Behavior<Command> onTrigger(Trigger trigger) {
        return switch (trigger) {
            case STEP -> step();
            case WAKE -> asleep ? endPause() : this;
            case REQUEST -> interruptible && stepRequested.get() ? endPause() : this;
        };
    }

    private Behavior<Command> endPause() {
        timers.cancel(Trigger.STEP);
        return step();
    }

    private Behavior<Command> step() {
        asleep = false;
        interruptible = false;
        stepRequested.set(false);
        startedNanos = nanoTime.getAsLong();
        // Read the statistics in the step's thread, because workers are not thread-safe.
        CompletableFuture<StepFinished> running = CompletableFuture.supplyAsync(this::stepOnce, blocking);
        lastStep = running;
        getContext()
                .pipeToSelf(
                        running,
                        (result, failure) -> result != null ? result : new StepFinished(null, failure, Stats.NOTHING));
        return this;
    }

    private StepFinished stepOnce() {
        try {
            Step step = worker.step();
            return new StepFinished(step, null, worker.stats());
        } catch (RuntimeException e) {
            return new StepFinished(null, e, worker.stats());
        }
    }

    private Behavior<Command> onStepFinished(StepFinished result) {
        updateRate(result.stats);
        Step step = result.step;
        failingSinceNanos =
                step == null ? OptionalLong.of(failingSinceNanos.orElse(startedNanos)) : OptionalLong.empty();
        switch (step) {
            case null -> {
                logFailure(result.failure);
                publish(State.FAILING, result.stats, String.valueOf(result.failure));
                scheduleStep(pace.retry());
            }
            case Step.Busy busy -> {
                publish(State.BUSY, result.stats, result.stats.note());
                scheduleStep(pace.delayAfter(busy, nanoTime.getAsLong() - startedNanos));
            }
            case Step.Paced paced -> {
                publish(State.BUSY, result.stats, result.stats.note());
                pauseUnlessRequested(paced.pause());
            }
            case Step.Idle idle -> {
                asleep = idle.maxSleep().compareTo(idle.pause()) > 0
                        && changes.trySleep(wake, Duration.ofNanos(nanoTime.getAsLong() - startedNanos));
                perSecond = asleep ? 0 : perSecond;
                publish(State.IDLE, result.stats, result.stats.note());
                pauseUnlessRequested(asleep ? idle.maxSleep() : idle.pause());
            }
        }
        return this;
    }

    /** Logs a failed step. UNAVAILABLE is logged without a stack trace, because it is expected during elections. */
    private void logFailure(@Nullable Throwable failure) {
        if (failure instanceof FlareException known && known.fault() == Fault.UNAVAILABLE) {
            if (nanoTime.getAsLong() - failingSinceNanos.orElseThrow() >= MIN_LOGGED_OUTAGE.toNanos()) {
                LOG.warn(
                        LogMarkers.REPEATING, "Worker {} failed and will retry: {}", worker.name(), known.getMessage());
            }
        } else {
            LOG.warn("Worker {} failed and will retry", worker.name(), failure);
        }
    }

    private void pauseUnlessRequested(Duration pause) {
        interruptible = !pause.isZero() && !stepRequested.get();
        asleep &= interruptible;
        scheduleStep(interruptible ? pause : Duration.ZERO);
    }

    private void scheduleStep(Duration pause) {
        if (pause.isZero()) {
            getContext().getSelf().tell(Trigger.STEP);
        } else {
            timers.startSingleTimer(Trigger.STEP, Trigger.STEP, pause);
        }
    }

    private void updateRate(Stats stats) {
        long now = nanoTime.getAsLong();
        double seconds = (now - lastNanos) / 1e9;
        if (seconds > 0) {
            double latest = Math.max(0, stats.done() - lastDone) / seconds;
            perSecond += SMOOTHING * (latest - perSecond);
        }
        lastDone = stats.done();
        lastNanos = now;
    }

    private void publish(State state, Stats stats, String note) {
        board.publish(Progress.of(worker.name(), state, stats, perSecond, note));
    }
}
