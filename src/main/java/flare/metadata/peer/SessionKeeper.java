package flare.metadata.peer;

import flare.config.SessionSettings;
import flare.metadata.ChangeSignal;
import flare.metadata.Command;
import flare.metadata.Command.CloseSession;
import flare.metadata.Command.OpenSession;
import flare.metadata.Command.RenewSession;
import flare.metadata.Metadata;
import flare.metadata.peer.LiveSession.Marks;
import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.CrashPoint;
import java.net.URI;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this process's session alive. Opens a session, renews it with the current write mark and read mark, and opens a
 * new session if it has expired. At most one of these commands is in flight.
 */
final class SessionKeeper extends AbstractBehavior<SessionKeeper.Message> {

    sealed interface Message {}

    /** Closes the session, completes {@code closed} even on failure, and stops the actor. */
    record Close(CompletableFuture<Void> closed) implements Message {}

    /** Stops the actor without closing the session. */
    record Stop() implements Message {}

    private record Tick() implements Message {}

    private record Opened(long session) implements Message {}

    private record Renewed(Marks marks) implements Message {}

    private record Failed(FlareException failure) implements Message {}

    private record Closed() implements Message {}

    /** Submits commands. The production implementation is {@link Metadata#submit}. */
    interface Submitter {
        <R> CompletionStage<R> submit(Command<R> command);
    }

    private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

    /** Maximum number of abandoned blobs per renewal. The rest are reported by the next renewal. */
    private static final int MAX_ABANDONED = 64;

    /**
     * The number of renewals per expiry period in an idle cluster. The leader needs more than two, or it assumes that
     * the log has stalled.
     */
    private static final int IDLE_RENEWALS = 5;

    private static final int MAX_IDLE_TICKS = 3;

    private final SessionSettings settings;
    private final ChangeSignal changes;
    private final LiveSession session;
    private final Submitter submitter;
    private final OpenSession opening;
    private boolean busy;

    /** The number of ticks that may still be skipped. It is zero unless the last renewal was sent while idle. */
    private long skippableTicks;

    private Optional<CompletableFuture<Void>> closing = Optional.empty();

    private SessionKeeper(
            ActorContext<Message> context,
            SessionSettings settings,
            LiveSession session,
            ChangeSignal changes,
            Submitter submitter,
            OpenSession opening) {
        super(context);
        this.settings = settings;
        this.changes = changes;
        this.session = session;
        this.submitter = submitter;
        this.opening = opening;
        open();
    }

    static Behavior<Message> create(
            SessionSettings settings,
            LiveSession session,
            ChangeSignal changes,
            Submitter submitter,
            UUID process,
            Optional<URI> url) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new Tick(), settings.renewEvery());
            return new SessionKeeper(context, settings, session, changes, submitter, new OpenSession(process, url));
        }));
    }

    @Override
    public Receive<Message> createReceive() {
        return newReceiveBuilder()
                .onMessage(Tick.class, tick -> onTick())
                .onMessage(Opened.class, this::onOpened)
                .onMessage(Renewed.class, this::onRenewed)
                .onMessage(Failed.class, this::onFailed)
                .onMessage(Close.class, this::onClose)
                .onMessage(Stop.class, stop -> Behaviors.stopped())
                .onMessage(Closed.class, this::onClosed)
                .build();
    }

    private Behavior<Message> onTick() {
        if (skippableTicks > 0 && isIdle()) {
            skippableTicks--;
            return this;
        }
        skippableTicks = 0;
        return step();
    }

    /** Returns true if nothing waits for new marks, so that a renewal only keeps the session alive. */
    private boolean isIdle() {
        return changes.isQuietFor(settings.expireAfter()) && session.isUnused();
    }

    private Behavior<Message> onOpened(Opened opened) {
        busy = false;
        session.opened(opened.session);
        LOG.info("Opened metadata session {}", opened.session);
        CrashPoint.SESSION_OPENED.reached();
        return closing.isPresent() ? step() : this;
    }

    private Behavior<Message> onRenewed(Renewed renewed) {
        busy = false;
        session.renewed(renewed.marks);
        return renewed.marks.more() || closing.isPresent() ? step() : this;
    }

    private Behavior<Message> onFailed(Failed failed) {
        busy = false;
        skippableTicks = 0;
        if (closing.isPresent()) {
            return step();
        }
        boolean ended = failed.failure.fault() == Fault.UNAVAILABLE && session.idOrZero() != 0;
        if (ended) {
            LOG.warn("Metadata session {} has ended. Opening a new one.", session.idOrZero(), failed.failure);
            session.ended();
            return step();
        }
        LOG.warn("Cannot open or renew the metadata session. Retrying.", failed.failure);
        return this;
    }

    private Behavior<Message> onClose(Close close) {
        closing = Optional.of(close.closed);
        return step();
    }

    private Behavior<Message> onClosed(Closed closed) {
        closing.ifPresent(future -> future.complete(null));
        return Behaviors.stopped();
    }

    private Behavior<Message> step() {
        if (busy) {
            return this;
        }
        if (closing.isPresent()) {
            return close();
        }
        if (session.idOrZero() == 0) {
            open();
        } else {
            renew();
        }
        return this;
    }

    private void open() {
        busy = true;
        getContext().pipeToSelf(submit(opening), (id, failure) -> id != null ? new Opened(id) : failed(failure));
    }

    private void renew() {
        busy = true;
        long idleTicks = settings.expireAfter().dividedBy(IDLE_RENEWALS).dividedBy(settings.renewEvery());
        // The leader applies its own session.expire-after, which may be shorter, so the interval also has a fixed
        // limit.
        skippableTicks = isIdle() ? Math.min(idleTicks, MAX_IDLE_TICKS) - 1 : 0;
        Marks marks = session.marks(MAX_ABANDONED);
        RenewSession renewal =
                new RenewSession(marks.session(), marks.writeMark(), marks.readMark(), marks.abandoned());
        getContext()
                .pipeToSelf(submit(renewal), (done, failure) -> failure == null ? new Renewed(marks) : failed(failure));
    }

    private Behavior<Message> close() {
        long id = session.idOrZero();
        if (id == 0) {
            return onClosed(new Closed());
        }
        busy = true;
        CompletionStage<Command.Done> closed = submit(new CloseSession(id));
        session.ended();
        getContext().pipeToSelf(closed, (done, failure) -> new Closed());
        return this;
    }

    private <R> CompletionStage<R> submit(Command<R> command) {
        try {
            return submitter.submit(command);
        } catch (FlareException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Failed failed(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return new Failed(
                cause instanceof FlareException flare
                        ? flare
                        : new FlareException(Fault.INTERNAL, "A session command failed", cause));
    }
}
