package flare.object.read;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.memory.MemoryBudget.Reservation;
import flare.model.ByteSize;
import flare.model.Durations;
import flare.object.common.CodingMemory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;

/**
 * The queue of reconstructions that wait for memory (E11). Downloads whose response has begun go first and keep their
 * place without a timeout, because failing would break their connections. {@link ReadGuard} limits their wait. New
 * downloads time out and get an error that clients retry.
 *
 * <p>Each admitted download has at most one entry, so the queue is bounded. A download holds no other reconstruction's
 * memory while it waits, and {@link CodingMemory} admits one reconstruction however much memory the uploads hold, so the
 * first entry waits only for running downloads. Thread-safe.
 */
final class ReconstructionMemory {

    /** Uploads share the budget and do not report when they release memory, so the queue also polls. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private record Waiter(long bytes, CompletableFuture<Reservation> granted) {}

    private final CodingMemory budget;
    private final ActorSystem system;
    private final Duration timeout;
    private final ArrayDeque<Waiter> begunDownloads = new ArrayDeque<>();
    private final ArrayDeque<Waiter> newDownloads = new ArrayDeque<>();
    private boolean polling;

    ReconstructionMemory(CodingMemory budget, ActorSystem system, Duration timeout) {
        this.budget = budget;
        this.system = system;
        this.timeout = timeout;
    }

    /**
     * Reserves memory. Canceling the future withdraws the request.
     *
     * @param begun true if the download's response has begun. Otherwise the request fails with BUSY after the timeout.
     */
    CompletableFuture<Reservation> reserve(long bytes, boolean begun) {
        CompletableFuture<Reservation> granted = new CompletableFuture<>();
        synchronized (this) {
            Optional<Reservation> immediate = hasWaiters() ? Optional.empty() : budget.tryReserveReconstruction(bytes);
            if (immediate.isPresent()) {
                return CompletableFuture.completedFuture(immediate.get());
            }
            // Requests that have timed out would otherwise pile up while downloads that have begun keep going first.
            while (!newDownloads.isEmpty() && newDownloads.element().granted().isDone()) {
                newDownloads.remove();
            }
            (begun ? begunDownloads : newDownloads).add(new Waiter(bytes, granted));
            budget.setReconstructionsWaiting(true);
            pollLater();
        }
        if (!begun) {
            Cancellable timer = schedule(timeout, () -> granted.completeExceptionally(timeoutError(bytes)));
            CompletionStage<Reservation> outcome = granted;
            outcome.whenComplete((reservation, failure) -> timer.cancel());
        }
        return granted;
    }

    private DataNodeException timeoutError(long bytes) {
        return new DataNodeException(
                Kind.BUSY,
                new ByteSize(bytes).format() + " of memory did not become available within " + Durations.format(timeout)
                        + ". Retry later, or give the server a larger heap.");
    }

    synchronized boolean hasWaiters() {
        return !begunDownloads.isEmpty() || !newDownloads.isEmpty();
    }

    /** Notifies the queue that memory was released. Waiters continue on another thread, outside the caller's locks. */
    synchronized void onReleased() {
        if (hasWaiters()) {
            system.dispatcher().execute(this::grant);
        }
    }

    private void grant() {
        while (true) {
            Waiter first;
            Optional<Reservation> reservation;
            synchronized (this) {
                ArrayDeque<Waiter> waiters = begunDownloads.isEmpty() ? newDownloads : begunDownloads;
                first = waiters.peek();
                if (first == null) {
                    return;
                }
                reservation = budget.tryReserveReconstruction(first.bytes());
                if (reservation.isEmpty() && !first.granted().isDone()) {
                    pollLater();
                    return;
                }
                waiters.remove();
                budget.setReconstructionsWaiting(hasWaiters());
            }
            if (reservation.isPresent() && !first.granted().complete(reservation.get())) {
                reservation.get().close();
            }
        }
    }

    private synchronized void pollLater() {
        if (!polling) {
            polling = true;
            schedule(POLL_INTERVAL, () -> {
                synchronized (this) {
                    polling = false;
                }
                grant();
            });
        }
    }

    private Cancellable schedule(Duration delay, Runnable action) {
        return system.scheduler().scheduleOnce(delay, action, system.dispatcher());
    }
}
