package flare.sync.events.listen;

import flare.metadata.ChangeQuery.ChangePage;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.memory.MemoryBudget;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Admission control for listeners and waiting feed requests. They stay connected for a long time, so they get only a part
 * of the S3 endpoint's connections and memory. This class is thread-safe.
 */
final class ReaderSlots {

    private static final int CONNECTIONS_PER_SLOT = 10;

    /** The estimated memory for one page of changes. */
    private static final long SLOT_BYTES = LogPoller.PAGE_SIZE * 2048L;

    private static final int MAX_MEMORY_PERCENT = 20;

    private final LogPoller poller;
    private final MemoryBudget heap;
    private final long limit;
    private final Set<Slot> open = new HashSet<>();
    private boolean stopping;

    ReaderSlots(LogPoller poller, int maxConnections, MemoryBudget heap) {
        this.poller = poller;
        this.heap = heap;
        long withinMemory = heap.limit() / SLOT_BYTES * MAX_MEMORY_PERCENT / 100;
        this.limit = Math.max(1, Math.min(maxConnections / CONNECTIONS_PER_SLOT, withinMemory));
    }

    /** Throws {@link FlareException} with SLOW_DOWN if all slots are in use or the server is stopping. */
    synchronized Slot acquire() {
        if (stopping) {
            throw new FlareException(Fault.SLOW_DOWN, "The server is shutting down. Please try again.")
                    .shownToClients();
        }
        if (open.size() >= limit) {
            throw new FlareException(
                            Fault.SLOW_DOWN,
                            "The server has reached its limit of " + limit
                                    + " listeners and waiting feed requests. Please try again.")
                    .shownToClients();
        }
        Slot slot = new Slot();
        open.add(slot);
        return slot;
    }

    synchronized int count() {
        return open.size();
    }

    long limit() {
        return limit;
    }

    void closeAll() {
        List<Slot> slots;
        synchronized (this) {
            stopping = true;
            slots = List.copyOf(open);
        }
        slots.forEach(Slot::close);
    }

    /** The resources of one reader, which waits for one page at a time. */
    final class Slot {

        private final MemoryBudget.Reservation memory = heap.reserve(SLOT_BYTES);
        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private volatile CompletableFuture<Optional<ChangePage>> pending = new CompletableFuture<>();

        /** Like {@link LogPoller#awaitPage}, but also completes without a page when the slot is closed. */
        CompletionStage<Optional<ChangePage>> awaitPage(Cursor position) {
            CompletableFuture<Optional<ChangePage>> page = poller.awaitPage(position);
            pending = page;
            if (isClosed()) {
                page.complete(Optional.empty());
            }
            return page;
        }

        void onClose(Runnable action) {
            var _ = closed.thenRun(action);
        }

        boolean isClosed() {
            return closed.isDone();
        }

        /** Releases the slot. Further calls have no effect. */
        void close() {
            synchronized (ReaderSlots.this) {
                if (!open.remove(this)) {
                    return;
                }
            }
            memory.close();
            closed.complete(null);
            pending.complete(Optional.empty());
        }
    }
}
