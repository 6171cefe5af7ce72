package flare.auth.iam;

import flare.metadata.Command;
import flare.metadata.Command.WorkerAction;
import flare.metadata.FeatureLevel;
import flare.metadata.ForwardingMetadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.LogMarkers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cluster-wide locks for local users and for accounts at identity providers. Below {@link FeatureLevel#REVOCATIONS}, the
 * state machine applies a login without checking its token against later logins or revocations. The API node makes those
 * checks, and holds the account's lock until the login or revocation is written.
 *
 * <p>Each lock is a ticket lock. A session's ticket is stored in the row of a dummy worker, because older versions can
 * apply the commands for workers. START assigns a ticket number that increases with the log position, and PAUSE releases
 * the ticket. The live session with the lowest ticket number holds the lock.
 *
 * <p>A holder's writes cannot take effect after it has lost the lock. They are bound to the session of its ticket, and
 * the holder releases the ticket only when the outcomes of all its writes are known.
 */
final class AccountLocks {

    enum Purpose {
        LOGIN,
        FIRST_LOGIN,
        REVOCATION,
        /** The removal of a local user whose name a first login could claim. */
        NAME_RESERVATION;

        /** Requests that compete for user names share one lock, whatever their accounts are. */
        boolean usesNameLock() {
            return this == FIRST_LOGIN || this == NAME_RESERVATION;
        }

        /** These requests go first and ignore the queue limits, so that a flood of logins cannot starve them. */
        boolean hasPriority() {
            return this == REVOCATION || this == NAME_RESERVATION;
        }
    }

    /** @param turn completes with true when the request may use the ticket, or with false after a timeout */
    private record Waiter(String account, CompletableFuture<Boolean> turn) {}

    private static final Logger LOG = LoggerFactory.getLogger(AccountLocks.class);

    /** Accounts share locks, because the rows of workers cannot be deleted. All processes must agree on this count. */
    private static final int LOCKS = 64;

    private static final int NAME_LOCK = LOCKS;
    private static final int MAX_WAITING_PER_ACCOUNT = 256;
    private static final int MAX_WAITING_PER_LOCK = 1024;
    private static final long MIN_BACKOFF_MILLIS = 2;
    private static final long MAX_BACKOFF_MILLIS = 200;
    private static final long NO_SESSION = 0;

    private final IdentityStore store;

    /** The requests that wait for this process's ticket. A lock has an entry while its ticket is in use. */
    private final Map<Integer, Deque<Waiter>> queues = new HashMap<>();

    AccountLocks(IdentityStore store) {
        this.store = store;
    }

    /**
     * Runs the step with the account's lock. Fails with SLOW_DOWN if the lock is not free within the commit timeout.
     *
     * @param step must write only through the store that it receives, and must not request another lock
     */
    <T> CompletionStage<T> run(String account, Purpose purpose, Function<IdentityStore, CompletionStage<T>> step) {
        int lock = purpose.usesNameLock() ? NAME_LOCK : Math.floorMod(account.hashCode(), LOCKS);
        long deadlineNanos = System.nanoTime() + store.commitTimeout().toNanos();
        return awaitTurn(lock, account, purpose).thenCompose(hasTurn -> {
            if (!hasTurn) {
                throw createBusyError();
            }
            Ticket ticket = new Ticket(lock, findWritableSession());
            IdentityStore fenced = new IdentityStore(ticket, store.commitTimeout());
            return fenced.submit(new Command.ControlWorker(ticket.worker(), WorkerAction.START))
                    .thenCompose(drawn -> store.read(new Query.GetWorker(ticket.worker())))
                    .thenCompose(own -> awaitEarlierTickets(lock, own.started(), deadlineNanos, MIN_BACKOFF_MILLIS))
                    .thenCompose(locked -> step.apply(fenced))
                    .whenComplete((result, failure) -> {
                        var unused = ticket.release().thenRun(() -> passTurn(lock));
                    });
        });
    }

    /** Returns false if the queue is full or the wait has timed out. */
    private synchronized CompletionStage<Boolean> awaitTurn(int lock, String account, Purpose purpose) {
        Deque<Waiter> queue = queues.putIfAbsent(lock, new ArrayDeque<>());
        if (queue == null) {
            return CompletableFuture.completedFuture(true);
        }
        queue.removeIf(waiter -> waiter.turn().isDone());
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        if (purpose.hasPriority()) {
            queue.addFirst(new Waiter(account, turn));
        } else if (acceptsLogin(queue, account)) {
            queue.addLast(new Waiter(account, turn));
        } else {
            return CompletableFuture.completedFuture(false);
        }
        return turn.completeOnTimeout(false, store.commitTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private static boolean acceptsLogin(Deque<Waiter> queue, String account) {
        return queue.size() < MAX_WAITING_PER_LOCK
                && queue.stream()
                                .filter(waiter -> waiter.account().equals(account))
                                .count()
                        < MAX_WAITING_PER_ACCOUNT;
    }

    private synchronized void passTurn(int lock) {
        Waiter next = Optional.ofNullable(queues.get(lock)).orElseThrow().poll();
        if (next == null) {
            queues.remove(lock);
            return;
        }
        var unused = CompletableFuture.runAsync(() -> {
            if (!next.turn().complete(true)) {
                passTurn(lock);
            }
        });
    }

    private CompletionStage<Void> awaitEarlierTickets(int lock, long number, long deadlineNanos, long backoffMillis) {
        return findEarlierTicket(lock, number).thenCompose(holder -> {
            if (holder.isEmpty()) {
                return CompletableFuture.allOf();
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                LOG.warn(
                        LogMarkers.REPEATING,
                        "A login or revocation has timed out waiting for an account lock of session {} ({})",
                        holder.get().id(),
                        holder.get()
                                .url()
                                .map(Object::toString)
                                .orElse(holder.get().process()));
                throw createBusyError();
            }
            long nextMillis = Math.min(2 * backoffMillis, MAX_BACKOFF_MILLIS);
            return delay(backoffMillis)
                    .thenCompose(waited -> awaitEarlierTickets(lock, number, deadlineNanos, nextMillis));
        });
    }

    /**
     * Returns a live session whose ticket is lower than {@code number}. The reads need not be atomic, because any ticket
     * that is issued between them has a higher number.
     */
    private CompletionStage<Optional<Query.SessionInfo>> findEarlierTicket(int lock, long number) {
        return store.read(new Query.ListSessions()).thenCompose(sessions -> {
            CompletionStage<Optional<Query.SessionInfo>> result = CompletableFuture.completedFuture(Optional.empty());
            for (Query.SessionInfo session : sessions.live()) {
                result = result.thenCombine(
                        store.read(new Query.GetWorker(workerName(lock, session.id()))),
                        (found, ticket) -> !ticket.paused() && ticket.started() > 0 && ticket.started() < number
                                ? Optional.of(session)
                                : found);
            }
            return result;
        });
    }

    /** Returns NO_SESSION after a loss of files, when all writes fail, so that the release is not retried forever. */
    private long findWritableSession() {
        try {
            return store.metadata().lostFiles().isPresent() ? NO_SESSION : findSession();
        } catch (FlareException stopped) {
            LOG.debug("This process has no running peer for an account lock", stopped);
            return NO_SESSION;
        }
    }

    private long findSession() {
        try {
            return store.metadata().status().sessionLive()
                    ? store.metadata().session().id()
                    : NO_SESSION;
        } catch (FlareException noSession) {
            LOG.debug("This process has no session for an account lock", noSession);
            return NO_SESSION;
        }
    }

    private static String workerName(int lock, long session) {
        return CursorStore.workerName("lock/" + lock + "/" + session);
    }

    private static CompletionStage<Void> delay(long millis) {
        return CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
    }

    private static FlareException createBusyError() {
        return new FlareException(
                        Fault.SLOW_DOWN,
                        "Earlier logins or revocations have not finished, and they run one at a time until the upgrade is finalized. Try again")
                .shownToClients();
    }

    /** One acquisition of a lock. Wraps the metadata to bind the holder's writes to its session and to track them. */
    private final class Ticket extends ForwardingMetadata {

        private final int lock;
        private final long session;
        private CompletableFuture<Void> writes = CompletableFuture.allOf();

        Ticket(int lock, long session) {
            super(store::metadata);
            this.lock = lock;
            this.session = session;
        }

        String worker() {
            return workerName(lock, session);
        }

        @Override
        public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
            CompletableFuture<R> outcome =
                    submitInSession(session, command, limit).toCompletableFuture();
            synchronized (this) {
                writes = CompletableFuture.allOf(writes, outcome);
            }
            return outcome;
        }

        /** Releases the lock after all writes have finished, because a write can commit after a timeout. Never fails. */
        CompletionStage<Void> release() {
            CompletableFuture<Void> submitted;
            synchronized (this) {
                submitted = writes;
            }
            CompletableFuture<Void> returned = new CompletableFuture<>();
            var unused = submitted.whenComplete((done, reportedToCaller) -> returnTicket(returned));
            return returned;
        }

        /** Retries until the session ends, because an unreleased ticket blocks the other processes. */
        private void returnTicket(CompletableFuture<Void> returned) {
            var unused = submitInSession(session, new Command.ControlWorker(worker(), WorkerAction.PAUSE), NO_LIMIT)
                    .whenComplete((done, failure) -> {
                        if (failure == null || session == NO_SESSION || session != findSession()) {
                            returned.complete(null);
                            return;
                        }
                        LOG.debug("Cannot release account lock {} of session {}", lock, session, failure);
                        CompletableFuture.delayedExecutor(MAX_BACKOFF_MILLIS, TimeUnit.MILLISECONDS)
                                .execute(() -> returnTicket(returned));
                    });
        }
    }
}
