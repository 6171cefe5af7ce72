package flare.http.token;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that starts at the current wall-clock time. Processes exchange times on this clock, so that a jump
 * of the wall clock does not invalidate tokens. It ignores later corrections of the wall clock, and stops while the
 * machine is suspended, like {@link System#nanoTime}.
 */
public final class SteadyClock extends Clock {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long startMillis;
    private final long startNanos;
    private final LongSupplier nanoTime;

    public SteadyClock() {
        this(Clock.systemUTC(), System::nanoTime);
    }

    public SteadyClock(Clock wall, LongSupplier nanoTime) {
        this.startMillis = wall.millis();
        this.startNanos = nanoTime.getAsLong();
        this.nanoTime = nanoTime;
    }

    @Override
    public long millis() {
        return startMillis + (nanoTime.getAsLong() - startNanos) / NANOS_PER_MILLI;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException("A monotonic clock has no time zone");
    }
}
