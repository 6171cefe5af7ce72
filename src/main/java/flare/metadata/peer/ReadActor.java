package flare.metadata.peer;

import flare.metadata.Unavailable;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Confirms linearizable reads in batches. One confirmation covers all reads that were waiting when it was requested.
 * Later reads wait for the next confirmation. A read that is not confirmed within the timeout fails (invariant I11).
 *
 * @param <P> the peer that a confirmation applies to
 */
final class ReadActor<P> extends AbstractBehavior<ReadActor.Message<P>> {

    sealed interface Message<P> {}

    /**
     * Asks for confirmation that a local peer is up to date. The future completes with that peer, or fails with
     * UNAVAILABLE. Its callbacks run outside the actor.
     */
    record Confirm<P>(CompletableFuture<P> confirmed) implements Message<P> {}

    record Stop<P>() implements Message<P> {}

    private record Confirmed<P>(P peer) implements Message<P> {}

    private record Failed<P>(Throwable cause) implements Message<P> {}

    private record Tick<P>() implements Message<P> {}

    private record Waiting<P>(CompletableFuture<P> confirmed, long deadlineNanos) {}

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final Supplier<CompletionStage<P>> confirm;
    private final Supplier<String> progress;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private List<Waiting<P>> waiting = new ArrayList<>();
    private List<Waiting<P>> confirming = List.of();

    private ReadActor(
            ActorContext<Message<P>> context,
            Supplier<CompletionStage<P>> confirm,
            Supplier<String> progress,
            Duration timeout,
            LongSupplier nanoTime) {
        super(context);
        this.confirm = confirm;
        this.progress = progress;
        this.timeout = timeout;
        this.nanoTime = nanoTime;
    }

    /** @param progress describes the state of the serving peer for the error of a read that has timed out */
    static <P> Behavior<Message<P>> create(
            Supplier<CompletionStage<P>> confirm, Supplier<String> progress, Duration timeout, LongSupplier nanoTime) {
        return Behaviors.setup(context -> new ReadActor<>(context, confirm, progress, timeout, nanoTime));
    }

    @Override
    public Receive<Message<P>> createReceive() {
        return newReceiveBuilder()
                .<Confirm<P>>onMessage(generic(Confirm.class), this::onConfirm)
                .<Confirmed<P>>onMessage(generic(Confirmed.class), this::onConfirmed)
                .<Failed<P>>onMessage(generic(Failed.class), this::onFailed)
                .<Tick<P>>onMessage(generic(Tick.class), tick -> onTick())
                .<Stop<P>>onMessage(generic(Stop.class), stop -> onStop())
                .build();
    }

    /** Adds the type argument to a class literal. The cast is safe because all messages of an actor have the same one. */
    @SuppressWarnings("unchecked")
    private static <M> Class<M> generic(Class<? super M> raw) {
        return (Class<M>) raw;
    }

    private Behavior<Message<P>> onConfirm(Confirm<P> read) {
        waiting.add(new Waiting<>(read.confirmed, nanoTime.getAsLong() + timeout.toNanos()));
        requestConfirmation();
        return this;
    }

    private Behavior<Message<P>> onConfirmed(Confirmed<P> message) {
        List<Waiting<P>> reads = confirming;
        confirming = List.of();
        // Each read gets its own task, so that the queries of a large batch can run in parallel.
        reads.forEach(read -> getContext().getExecutionContext().execute(() -> read.confirmed.complete(message.peer)));
        requestConfirmation();
        return this;
    }

    private Behavior<Message<P>> onFailed(Failed<P> failed) {
        List<Waiting<P>> all = new ArrayList<>(confirming);
        all.addAll(waiting);
        waiting = all;
        confirming = List.of();
        failTimedOut(failed.cause);
        var _ = getContext().scheduleOnce(RETRY_AFTER, getContext().getSelf(), new Tick<>());
        return this;
    }

    private Behavior<Message<P>> onTick() {
        requestConfirmation();
        return this;
    }

    private Behavior<Message<P>> onStop() {
        List<Waiting<P>> all = new ArrayList<>(confirming);
        all.addAll(waiting);
        fail(all, Unavailable.stopped());
        return Behaviors.stopped();
    }

    private void requestConfirmation() {
        if (!confirming.isEmpty() || waiting.isEmpty()) {
            return;
        }
        confirming = waiting;
        waiting = new ArrayList<>();
        getContext()
                .pipeToSelf(
                        confirmation(),
                        (peer, failure) -> failure == null ? new Confirmed<>(peer) : new Failed<>(failure));
    }

    private CompletionStage<P> confirmation() {
        return Futures.attempt(() -> Futures.withTimeout(confirm.get(), timeout));
    }

    private void failTimedOut(Throwable cause) {
        long now = nanoTime.getAsLong();
        List<Waiting<P>> late =
                waiting.stream().filter(read -> read.deadlineNanos - now <= 0).toList();
        if (late.isEmpty()) {
            return;
        }
        waiting.removeAll(late);
        fail(
                late,
                Unavailable.because(
                        "The Raft leader did not confirm the read within " + Durations.format(timeout) + " ("
                                + describeProgress() + ")",
                        cause));
    }

    private String describeProgress() {
        try {
            return progress.get();
        } catch (RuntimeException stopped) {
            return FlareException.rootMessage(stopped);
        }
    }

    private void fail(List<Waiting<P>> reads, FlareException error) {
        getContext()
                .getExecutionContext()
                .execute(() -> reads.forEach(read -> read.confirmed.completeExceptionally(error)));
    }
}
