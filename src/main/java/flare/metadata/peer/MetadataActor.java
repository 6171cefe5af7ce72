package flare.metadata.peer;

import flare.config.RaftSettings;
import flare.metadata.Command;
import flare.metadata.Unavailable;
import flare.metadata.codec.CommandBytes;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.Outcome;
import flare.metadata.peer.CommandQueue.Batch;
import flare.metadata.peer.CommandQueue.Pending;
import flare.metadata.raft.CommandLog;
import flare.metadata.raft.CommandLog.Committed;
import flare.metadata.ratis.RatisProperties;
import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.CrashPoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits metadata commands to the Raft log. This is the last step of a PUT: once the chunks are durable on the data
 * nodes, the write path submits the command that records the object and the locations of its chunks. The object becomes
 * visible when that command is applied, and only then does the client get its 200 response (invariant I6).
 *
 * <p>The actor packs concurrent commands into one log entry ({@link CommandQueue}), so that they share one replication
 * round and one fsync. It retries a failed batch with the same operation ids, so that each command takes effect at most
 * once. Batches keep their arrival order, except across a leader change.
 *
 * <p>At most {@code max-pending} commands are queued, and at most {@code entries-in-flight} batches are proposed.
 */
final class MetadataActor extends AbstractBehavior<MetadataActor.Message> {

    sealed interface Message {}

    /**
     * Submits a command. {@code result} is completed outside the actor, because its callbacks may be slow.
     *
     * @param lastProposalNanos the {@link System#nanoTime} after which the command is no longer proposed
     */
    record Submit(Command<?> command, CommandBytes bytes, long lastProposalNanos, CompletableFuture<Object> result)
            implements Message {

        /** Creates the message. Retries stop before {@code limit}, so that the last attempt can finish within it. */
        static Submit within(Duration limit, Command<?> command, CompletableFuture<Object> result) {
            Duration half = limit.dividedBy(2);
            Duration early = limit.minus(RatisProperties.REQUEST_TIMEOUT);
            Duration last = early.compareTo(half) > 0 ? early : half;
            return new Submit(command, CommandBytes.of(command), System.nanoTime() + last.toNanos(), result);
        }

        boolean isTimedOut(long nowNanos) {
            return nowNanos - lastProposalNanos > 0;
        }
    }

    /** Fails all unfinished commands and stops the actor. */
    record Stop() implements Message {}

    private record BatchCommitted(Batch batch, Committed committed) implements Message {}

    private record Failed(Batch batch, Throwable cause) implements Message {}

    private record Retry() implements Message {}

    private static final Logger LOG = LoggerFactory.getLogger(MetadataActor.class);
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(20);
    /** Limits the delay between an election and the next retry. Retries without a leader are cheap. */
    private static final Duration MAX_BACKOFF = Duration.ofMillis(100);
    /** The target time to apply one entry. It is short because reads wait while an entry is being applied. */
    private static final long ENTRY_WORK_NANOS = Duration.ofMillis(250).toNanos();

    private static final int MIN_BATCH_COMMANDS = 8;

    /**
     * The default of {@code pipelineThreshold}. Each entry costs an fsync and several messages on every peer, so smaller
     * batches wait for the entry in flight.
     */
    static final int PIPELINE_THRESHOLD = 32;

    private final RaftSettings settings;
    private final int pipelineThreshold;
    private final CommandLog commandLog;
    private final LongSupplier liveSession;
    private final TimerScheduler<Message> timers;
    private final CommandQueue queue;
    private final ArrayDeque<Batch> retries = new ArrayDeque<>();
    private int inFlight;
    private Duration backoff = INITIAL_BACKOFF;
    private boolean waiting;

    private MetadataActor(
            ActorContext<Message> context,
            TimerScheduler<Message> timers,
            RaftSettings settings,
            int pipelineThreshold,
            CommandLog commandLog,
            LongSupplier liveSession) {
        super(context);
        this.timers = timers;
        this.settings = settings;
        this.pipelineThreshold = pipelineThreshold;
        this.commandLog = commandLog;
        this.liveSession = liveSession;
        this.queue = new CommandQueue(settings.maxEntryBytes().bytes());
    }

    /**
     * @param pipelineThreshold while an entry is in flight, another is proposed only if this many commands are waiting
     * @param liveSession supplies the live session's id, or 0 if there is none
     */
    static Behavior<Message> create(
            RaftSettings settings, int pipelineThreshold, CommandLog commandLog, LongSupplier liveSession) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new MetadataActor(context, timers, settings, pipelineThreshold, commandLog, liveSession)));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Submit.class, this::onSubmit)
                .onMessage(BatchCommitted.class, this::onCommitted)
                .onMessage(Failed.class, this::onFailed)
                .onMessage(Retry.class, this::onRetry)
                .onMessage(Stop.class, this::onStop)
                .build();
    }

    private Behavior<Message> onSubmit(Submit submit) {
        if (queue.size() >= settings.maxPending()
                && !CommandSpecs.of(submit.command).is(Trait.KEEPS_SESSION)) {
            reject(
                    submit.result,
                    new FlareException(
                            Fault.SLOW_DOWN,
                            "Too many pending metadata commands: the queue holds " + queue.size()
                                    + ", and flare.raft.max-pending allows no more"));
            return this;
        }
        long limit = RatisProperties.maxCommandBytes(settings);
        if (submit.bytes.size() > limit) {
            reject(
                    submit.result,
                    new FlareException(
                            Fault.ENTITY_TOO_LARGE,
                            "A metadata command of " + submit.bytes.size()
                                    + " bytes exceeds the Raft log entry limit of " + limit + " bytes"));
            return this;
        }
        queue.add(submit);
        dispatch();
        return this;
    }

    private Behavior<Message> onCommitted(BatchCommitted message) {
        List<Pending> commands = message.batch.commands();
        List<Outcome> outcomes = message.committed.outcomes();
        if (commands.size() != outcomes.size()) {
            throw new IllegalStateException("Log entry " + message.committed.index() + " has " + commands.size()
                    + " commands but " + outcomes.size() + " outcomes");
        }
        inFlight--;
        backoff = INITIAL_BACKOFF;
        queue.settle(message.batch);
        getContext().getExecutionContext().execute(() -> {
            for (int i = 0; i < commands.size(); i++) {
                complete(commands.get(i), outcomes.get(i));
            }
        });
        dispatch();
        return this;
    }

    private Behavior<Message> onFailed(Failed failed) {
        LOG.debug("The outcome of batch {} is unknown; retrying", failed.batch.number(), failed.cause);
        inFlight--;
        retries.add(failed.batch);
        if (!waiting) {
            waiting = true;
            timers.startSingleTimer(new Retry(), backoff);
            backoff = backoff.multipliedBy(2).compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : backoff.multipliedBy(2);
        }
        return this;
    }

    private Behavior<Message> onRetry(Retry retry) {
        waiting = false;
        dispatch();
        return this;
    }

    private Behavior<Message> onStop(Stop stop) {
        FlareException stopped = Unavailable.because("The metadata actor is stopped");
        queue.all().forEach(submit -> reject(submit.result, stopped));
        return Behaviors.stopped();
    }

    private void dispatch() {
        while (!waiting && inFlight < settings.entriesInFlight() && isWorthProposing()) {
            Batch next = retries.isEmpty() ? pack() : retries.remove().current(System.nanoTime());
            if (next.commands().isEmpty()) {
                return;
            }
            propose(next);
        }
    }

    private boolean isWorthProposing() {
        return inFlight == 0 || !retries.isEmpty() || queue.unpacked() >= pipelineThreshold;
    }

    private Batch pack() {
        CommandQueue.Packed packed = queue.pack(maxBatchCommands(), liveSession.getAsLong(), System.nanoTime());
        packed.rejected().forEach(error -> reject(error.submit().result, error.reason()));
        return packed.batch();
    }

    private void propose(Batch batch) {
        inFlight++;
        CompletionStage<Committed> committed = commandLog.propose(
                batch.commands().stream().map(Pending::written).toList());
        CrashPoint.COMMAND_PROPOSED.reached();
        getContext()
                .pipeToSelf(
                        committed,
                        (entry, failure) ->
                                entry != null ? new BatchCommitted(batch, entry) : new Failed(batch, failure));
    }

    /**
     * Sizes batches by the measured apply time. Some commands, such as deleting an object with 10,000 parts, cost a
     * thousand times more than others. The cost cannot be predicted, but such commands tend to come in runs.
     */
    private int maxBatchCommands() {
        long fitting = ENTRY_WORK_NANOS / Math.max(1, commandLog.nanosPerCommand());
        return (int) Math.min(settings.maxEntryCommands(), Math.max(MIN_BATCH_COMMANDS, fitting));
    }

    private void reject(CompletableFuture<Object> result, FlareException error) {
        getContext().getExecutionContext().execute(() -> result.completeExceptionally(error));
    }

    /** Converts a rejection to an exception. A SLOW_DOWN message is shown to clients, to say which limit was hit. */
    private static FlareException rejection(Outcome.Rejected rejected) {
        FlareException rejection = new FlareException(rejected.fault(), rejected.message());
        return rejected.fault() == Fault.SLOW_DOWN ? rejection.shownToClients() : rejection;
    }

    private static void complete(Pending command, Outcome outcome) {
        CompletableFuture<Object> result = command.submit().result;
        if (outcome instanceof Outcome.Accepted accepted) {
            result.complete(accepted.value());
        } else if (outcome instanceof Outcome.Rejected rejected) {
            boolean hadNoEffect =
                    command.envelope().command().equals(Envelope.NO_EFFECT) && rejected.fault() == Fault.CONFLICT;
            result.completeExceptionally(hadNoEffect ? CommandQueue.timedOut() : rejection(rejected));
        }
    }
}
