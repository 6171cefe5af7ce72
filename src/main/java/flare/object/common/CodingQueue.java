package flare.object.common;

import flare.model.ByteSize;
import flare.model.text.Durations;
import flare.util.memory.MemoryBudget.Reservation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorSystem;

/**
 * The uploads or the reconstructions that wait for {@link CodingMemory}, in order of arrival (invariant E11 in
 * invariants.md). A transfer returns to the end of the queue after each stripe or shard, so the wait depends on the
 * number of transfers and not on their length. New transfers time out first, which keeps the queue short enough for
 * those that have begun.
 *
 * <p>Each admitted transfer has at most one entry, so the queue is bounded. Thread-safe.
 */
public final class CodingQueue {

    /** Shorter than the socket timeouts of the AWS SDKs, so that clients get an error that they retry. */
    static final Duration NEW_TIMEOUT = Duration.ofSeconds(25);

    /** Shorter than the default of {@code http.idle-timeout}, which would close the connection without an error. */
    static final Duration BEGUN_TIMEOUT = Duration.ofMinutes(1);

    /** Other users of the heap budget do not report when they release memory, so the queue also polls. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private record Waiter(long bytes, long sinceNanos, Duration timeout, CompletableFuture<Reservation> granted) {}

    private final CodingMemory.Account account;
    private final ActorSystem system;
    private final LongSupplier nanos;
    private final Function<String, RuntimeException> timeoutError;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private boolean polling;

    /** @param timeoutError creates the error for a request that has waited too long, given the message */
    public CodingQueue(
            CodingMemory.Account account,
            ActorSystem system,
            LongSupplier nanos,
            Function<String, RuntimeException> timeoutError) {
        this.account = account;
        this.system = system;
        this.nanos = nanos;
        this.timeoutError = timeoutError;
    }

    /**
     * Reserves memory. Canceling the future withdraws the request.
     *
     * @param begun true if the transfer has already moved data, which a failure would waste
     */
    public synchronized CompletableFuture<Reservation> reserve(long bytes, boolean begun) {
        Optional<Reservation> immediate = hasWaiters() ? Optional.empty() : account.tryReserve(bytes);
        if (immediate.isPresent()) {
            return CompletableFuture.completedFuture(immediate.get());
        }
        CompletableFuture<Reservation> granted = new CompletableFuture<>();
        waiters.add(new Waiter(bytes, nanos.getAsLong(), begun ? BEGUN_TIMEOUT : NEW_TIMEOUT, granted));
        account.setWaiting(true);
        pollLater();
        return granted;
    }

    /** Reserves memory for optional work, provided that no transfer has to wait for it. */
    public synchronized Optional<Reservation> tryReserveSpare(long bytes) {
        return hasWaiters() ? Optional.empty() : account.tryReserveSpare(bytes);
    }

    public synchronized boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /** Notifies the queue that memory was released. Waiters continue on another thread, outside the caller's locks. */
    public void onReleased() {
        if (hasWaiters()) {
            system.dispatcher().execute(this::grant);
        }
    }

    private void grant() {
        while (true) {
            Waiter first;
            Optional<Reservation> reservation;
            synchronized (this) {
                first = waiters.peek();
                if (first == null) {
                    account.setWaiting(false);
                    return;
                }
                reservation = account.tryReserve(first.bytes());
                if (reservation.isEmpty() && !first.granted().isDone()) {
                    pollLater();
                    return;
                }
                waiters.remove();
            }
            if (reservation.isPresent() && !first.granted().complete(reservation.get())) {
                reservation.get().close();
            }
        }
    }

    private synchronized void pollLater() {
        if (!polling) {
            polling = true;
            system.scheduler().scheduleOnce(POLL_INTERVAL, this::poll, system.dispatcher());
        }
    }

    private void poll() {
        List<Waiter> expired;
        synchronized (this) {
            polling = false;
            waiters.removeIf(waiter -> waiter.granted().isDone());
            long now = nanos.getAsLong();
            expired = waiters.stream()
                    .filter(waiter ->
                            now - waiter.sinceNanos() >= waiter.timeout().toNanos())
                    .toList();
        }
        for (Waiter waiter : expired) {
            waiter.granted()
                    .completeExceptionally(timeoutError.apply(new ByteSize(waiter.bytes()).format()
                            + " of memory for erasure coding did not become available within "
                            + Durations.format(waiter.timeout())
                            + ". Retry later, or give the server a larger heap."));
        }
        grant();
    }
}
