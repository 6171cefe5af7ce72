package flare.object.write;

import flare.memory.MemoryBudget;
import flare.memory.MemoryBudget.Reservation;
import flare.model.ByteSize;
import java.time.Duration;

/**
 * The bytes that one upload buffers, over all its chunks in flight, until its slowest copy has consumed them. They count
 * against a budget that all uploads share. The copy writers enforce the limits through backpressure.
 */
final class OutstandingBytes {

    private final MemoryBudget allUploads;
    private final MemoryBudget thisUpload;
    private volatile long lastFullNanos;
    private volatile boolean wasFull;

    OutstandingBytes(MemoryBudget allUploads) {
        this.allUploads = allUploads;
        this.thisUpload = allUploads.child(new ByteSize(allUploads.limit()));
    }

    Reservation reserve(long bytes) {
        return thisUpload.reserve(bytes);
    }

    long bytes() {
        return thisUpload.reserved();
    }

    /** Returns true if all uploads together have exhausted the shared budget. */
    boolean isFull() {
        return allUploads.available() <= 0;
    }

    /** Returns true if the shared budget was seen full within the window. A single sample fluctuates too much. */
    boolean wasFullRecently(long nowNanos, Duration window) {
        if (isFull()) {
            lastFullNanos = nowNanos;
            wasFull = true;
        }
        return wasFull && nowNanos - lastFullNanos < window.toNanos();
    }
}
