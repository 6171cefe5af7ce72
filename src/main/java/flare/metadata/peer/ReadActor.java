package flare.metadata.peer;

import flare.metadata.Unavailable;
import flare.metadata.raft.CommandLog;
import flare.model.Durations;
import flare.model.FlareException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Confirms linearizable reads in batches. One confirmation covers all reads that were waiting when it was requested.
 * Later reads wait for the next confirmation. A read that is not confirmed within the timeout fails (invariant I11).
 */
final class ReadActor extends AbstractBehavior<ReadActor.Message> {

    sealed interface Message {}

    /**
     * Asks for confirmation that the local state is up to date. The future completes on confirmation, or fails with
     * UNAVAILABLE. Its callbacks run outside the actor.
     */
    record Confirm(CompletableFuture<Void> confirmed) implements Message {}

    record Stop() implements Message {}

    private record Confirmed() implements Message {}

    private record Failed(Throwable cause) implements Message {}

    private record Tick() implements Message {}

    private record Waiting(CompletableFuture<Void> confirmed, long deadlineNanos) {}

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final CommandLog commandLog;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private List<Waiting> waiting = new ArrayList<>();
    private List<Waiting> confirming = List.of();

    private ReadActor(ActorContext<Message> context, CommandLog commandLog, Duration timeout, LongSupplier nanoTime) {
        super(context);
        this.commandLog = commandLog;
        this.timeout = timeout;
        this.nanoTime = nanoTime;
    }

    static Behavior<Message> create(CommandLog commandLog, Duration timeout, LongSupplier nanoTime) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new Tick(), RETRY_AFTER);
            return new ReadActor(context, commandLog, timeout, nanoTime);
        }));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Confirm.class, this::onConfirm)
                .onMessage(Confirmed.class, this::onConfirmed)
                .onMessage(Failed.class, this::onFailed)
                .onMessage(Tick.class, this::onTick)
                .onMessage(Stop.class, this::onStop)
                .build();
    }

    private Behavior<Message> onConfirm(Confirm read) {
        waiting.add(new Waiting(read.confirmed, nanoTime.getAsLong() + timeout.toNanos()));
        requestConfirmation();
        return this;
    }

    private Behavior<Message> onConfirmed(Confirmed message) {
        List<Waiting> reads = confirming;
        confirming = List.of();
        getContext().getExecutionContext().execute(() -> reads.forEach(read -> read.confirmed.complete(null)));
        requestConfirmation();
        return this;
    }

    private Behavior<Message> onFailed(Failed failed) {
        List<Waiting> all = new ArrayList<>(confirming);
        all.addAll(waiting);
        waiting = all;
        confirming = List.of();
        failTimedOut(failed.cause);
        return this;
    }

    private Behavior<Message> onTick(Tick tick) {
        requestConfirmation();
        return this;
    }

    private Behavior<Message> onStop(Stop stop) {
        List<Waiting> all = new ArrayList<>(confirming);
        all.addAll(waiting);
        fail(all, Unavailable.because("The metadata service is stopped"));
        return Behaviors.stopped();
    }

    private void requestConfirmation() {
        if (!confirming.isEmpty() || waiting.isEmpty()) {
            return;
        }
        confirming = waiting;
        waiting = new ArrayList<>();
        getContext()
                .pipeToSelf(confirmation(), (done, failure) -> failure == null ? new Confirmed() : new Failed(failure));
    }

    private CompletionStage<Void> confirmation() {
        try {
            return commandLog
                    .confirm()
                    .toCompletableFuture()
                    .copy()
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void failTimedOut(Throwable cause) {
        long now = nanoTime.getAsLong();
        List<Waiting> late =
                waiting.stream().filter(read -> read.deadlineNanos - now <= 0).toList();
        waiting.removeAll(late);
        fail(
                late,
                Unavailable.because(
                        "The Raft leader did not confirm the read within " + Durations.format(timeout), cause));
    }

    private void fail(List<Waiting> reads, FlareException error) {
        getContext()
                .getExecutionContext()
                .execute(() -> reads.forEach(read -> read.confirmed.completeExceptionally(error)));
    }
}
