package flare.sync.backup;

import flare.metadata.Session;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the data of a snapshot on the disks while a backup reads it, like any other read (invariant I13). The hold ends
 * early if it lasts long or space is short. The backup then misses the blobs that were deleted meanwhile, and takes a
 * new snapshot, for which little is left to send. Thread-safe.
 */
final class ReclaimHold {

    private static final Duration LIMIT = Duration.ofHours(1);
    private static final Duration LIMIT_IF_NEARLY_FULL = Duration.ofSeconds(30);

    private final Supplier<Session.Pin> pins;
    private final BooleanSupplier isNearlyFull;
    private final LongSupplier nanoTime;
    private Session.@Nullable Pin pin;
    private long sinceNanos;
    private OptionalLong sendingSinceNanos = OptionalLong.empty();
    private boolean closed;

    ReclaimHold(Supplier<Session.Pin> pins, BooleanSupplier isNearlyFull, LongSupplier nanoTime) {
        this.pins = pins;
        this.isNearlyFull = isNearlyFull;
        this.nanoTime = nanoTime;
    }

    synchronized void begin() {
        end();
        pin = closed ? null : pins.get();
        sinceNanos = nanoTime.getAsLong();
        sendingSinceNanos = OptionalLong.empty();
    }

    /** Starts the shorter limit. Every pass has to prepare first, so no pass could end in time if that counted. */
    synchronized void beginSending() {
        sendingSinceNanos = OptionalLong.of(nanoTime.getAsLong());
    }

    synchronized boolean isHeld() {
        return pin != null;
    }

    /** The backup's own thread cannot do this, because it may hang at the destination. */
    synchronized void endIfTooLong() {
        long now = nanoTime.getAsLong();
        boolean isSendingTooLong = sendingSinceNanos.isPresent()
                && isNearlyFull.getAsBoolean()
                && now - sendingSinceNanos.getAsLong() > LIMIT_IF_NEARLY_FULL.toNanos();
        if (isSendingTooLong || now - sinceNanos > LIMIT.toNanos()) {
            end();
        }
    }

    /** Ends the hold for good, because nobody limits its time afterward. */
    synchronized void close() {
        closed = true;
        end();
    }

    synchronized void end() {
        if (pin != null) {
            pin.close();
            pin = null;
        }
    }
}
