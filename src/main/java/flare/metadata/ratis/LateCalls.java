package flare.metadata.ratis;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;

/**
 * Detects calls that arrive after their caller has timed out. When a network partition heals, delayed packets may be
 * delivered, and a write that was abandoned long ago could then overwrite newer writes. Thread-safe.
 */
public final class LateCalls {

    /** The maximum number of tracked callers. Each restart of a process counts as a new caller. */
    private static final int MAX_CALLERS = 256;
    /** Two clocks are assumed to differ in speed by less than 1/DRIFT. For comparison, chrony slews by up to 1/12. */
    private static final long DRIFT = 5;
    /** If a caller's calls are all late for this long, its clock probably paused. Its offset is then measured again. */
    static final Duration RESYNC_AFTER = Duration.ofSeconds(10);

    private final long limitMicros;
    private final LongSupplier nanoTime;
    private final Map<ClientId, Caller> callers = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ClientId, Caller> eldest) {
            return size() > MAX_CALLERS;
        }
    };

    public LateCalls(Duration timeout, LongSupplier nanoTime) {
        // Reduce the limit by the drift allowance, so that no call older than the timeout is accepted.
        this.limitMicros = micros(timeout.toNanos()) * DRIFT / (DRIFT + 1);
        this.nanoTime = nanoTime;
    }

    /** Always returns false for a caller's first call, and for older releases that do not use {@link CallIds}. */
    public synchronized boolean isLate(ClientId caller, long callId) {
        if (callId < CallIds.FIRST) {
            return false;
        }
        long now = micros(nanoTime.getAsLong());
        return callers.computeIfAbsent(caller, id -> new Caller(callId - now, now))
                .isLate(callId - now, now);
    }

    private static long micros(long nanos) {
        return TimeUnit.NANOSECONDS.toMicros(nanos);
    }

    /**
     * Tracks a caller's clock offset in microseconds. A call id is the caller's send time, so the offset is the id
     * minus the local time. A delayed call has a lower offset.
     */
    private final class Caller {
        private long maxOffset;
        private long driftedUntil;
        private boolean suspect;
        private long suspectSince;
        private long maxSuspectOffset;

        Caller(long offset, long now) {
            this.maxOffset = offset;
            this.driftedUntil = now;
        }

        boolean isLate(long offset, long now) {
            // Cap the drift allowance. Otherwise, delayed calls after a long partition would look recent.
            long drift = Math.min(now - driftedUntil, limitMicros) / DRIFT;
            driftedUntil = now;
            maxOffset = Math.max(offset, maxOffset - drift);
            if (offset >= maxOffset - limitMicros) {
                suspect = false;
                return false;
            }
            if (!suspect) {
                suspect = true;
                suspectSince = now;
                maxSuspectOffset = offset;
            }
            maxSuspectOffset = Math.max(offset, maxSuspectOffset);
            if (now - suspectSince < micros(RESYNC_AFTER.toNanos())) {
                return true;
            }
            suspect = false;
            maxOffset = maxSuspectOffset;
            return offset < maxOffset - limitMicros;
        }
    }
}
