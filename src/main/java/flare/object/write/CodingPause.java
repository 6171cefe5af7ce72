package flare.object.write;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.Coding;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes new uploads use copies for a short time after a stripe has failed whose scheme cannot spare a shard. Until the
 * health probes notice that a node has crashed, every such stripe on that node fails, and a client's retries would all
 * fall into that time. Copies need only a quorum. Thread-safe.
 */
final class CodingPause {

    /** Longer than the health probes take with their default settings. */
    private static final Duration LENGTH = Duration.ofSeconds(10);

    private final LongSupplier nanos;
    private volatile long endNanos;

    CodingPause(LongSupplier nanos) {
        this.nanos = nanos;
        this.endNanos = nanos.getAsLong();
    }

    /** @param failure null if the stripes were stored */
    void record(Coding scheme, @Nullable Throwable failure) {
        if (scheme.parity() == scheme.requiredSpares() && FlareException.hasFault(failure, Fault.UNAVAILABLE)) {
            endNanos = nanos.getAsLong() + LENGTH.toNanos();
        }
    }

    boolean isActive() {
        return nanos.getAsLong() - endNanos < 0;
    }
}
