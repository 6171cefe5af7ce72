package flare.http.socket;

import flare.model.ByteSize;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;

/**
 * Adapts the read size of a port's sockets to the available memory. A connection buffers a few reads before its request
 * passes admission control, so a thousand uploads with large reads would fill the heap. The read size is therefore
 * reduced whenever too many bytes are buffered.
 */
final class ReadSizes {

    /**
     * The normal read size. A small object and its request headers fit into one read, so the object can be stored
     * without setting up a stream.
     */
    static final int LARGE_BYTES = (256 + 16) * 1024;

    static final int SMALL_BYTES = 8 * 1024;

    private static final int SHARE_OF_HEAP = 32;

    private final MemoryBudget budget;

    ReadSizes() {
        this(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);
    }

    /** @param budgetBytes the memory budget for bytes that were read from the sockets but are not yet consumed */
    ReadSizes(long budgetBytes) {
        this.budget = new MemoryBudget(new ByteSize(budgetBytes));
    }

    /** One socket's share of the budget. Thread-safe. */
    final class OfSocket {

        private final Reservation lastRead = budget.reserve(0);

        int next() {
            return Math.clamp(budget.available(), SMALL_BYTES, LARGE_BYTES);
        }

        /** Records the number of buffered bytes: the size of the latest read, or 0 once those bytes are consumed. */
        void holds(int bytes) {
            lastRead.resize(bytes);
        }
    }

    OfSocket newSocket() {
        return new OfSocket();
    }
}
