package flare.http.socket;

import flare.memory.MemoryBudget;
import flare.memory.MemoryBudget.Reservation;
import flare.model.ByteSize;

/**
 * How much the sockets of one port read at a time. A connection holds a few pieces before anybody has decided whether to take its
 * request, so with large pieces a thousand uploads would fill the heap. While too many bytes wait in pieces, new pieces are small.
 */
final class ReadSizes {

    /** A small object that comes with its head in one piece is stored without a stream. */
    static final int LARGE_BYTES = (256 + 16) * 1024;

    static final int SMALL_BYTES = 8 * 1024;

    private static final int SHARE_OF_HEAP = 32;

    private final MemoryBudget budget;

    ReadSizes() {
        this(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);
    }

    /** @param room for the last pieces of all sockets */
    ReadSizes(long room) {
        this.budget = new MemoryBudget(new ByteSize(room));
    }

    /** One socket's part in it. Thread-safe. */
    final class OfSocket {

        private final Reservation lastRead = budget.reserve(0);

        int next() {
            return (int) Math.max(SMALL_BYTES, Math.min(LARGE_BYTES, budget.available()));
        }

        /** @param bytes of its last piece; none once its stream waits for more, or has ended */
        void holds(int bytes) {
            lastRead.resize(bytes);
        }
    }

    OfSocket another() {
        return new OfSocket();
    }
}
