package flare.s3;

import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.authz.PolicyDenial;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The phases of a traced request, and the reason why it was denied. Thread-safe. */
final class TraceDetails {
    /** The phases in their order. A request may skip a phase. */
    enum Phase {
        AUTHORIZE,
        RECEIVE,
        PROCESS,
        SEND
    }

    private final Map<Phase, Long> endNanos = new EnumMap<>(Phase.class);
    private final long startedNanos;
    private String denied = "";

    TraceDetails(long startedNanos) {
        this.startedNanos = startedNanos;
    }

    /** Ignores a phase that ends after the response is ready, as it does when an unread body is discarded. */
    synchronized void end(Phase phase) {
        if (!endNanos.containsKey(Phase.PROCESS)) {
            endNanos.put(phase, System.nanoTime());
        }
    }

    synchronized void setError(FlareException error) {
        if (error.getCause() instanceof PolicyDenial denial) {
            denied = denial.explanation();
        } else if (error.fault() == Fault.ACCESS_DENIED || error.fault() == Fault.UNKNOWN_ACCESS_KEY) {
            denied = String.valueOf(error.getMessage());
        }
    }

    /** Returns the members for the trace record, such as {@code receiveMillis}. */
    synchronized Map<String, Object> finish() {
        endNanos.put(Phase.SEND, System.nanoTime());
        Map<String, Object> members = new LinkedHashMap<>();
        long lastMillis = 0;
        for (Phase phase : Phase.values()) {
            long endMillis = Math.max(
                    lastMillis,
                    TimeUnit.NANOSECONDS.toMillis(endNanos.getOrDefault(phase, startedNanos) - startedNanos));
            members.put(phase.name().toLowerCase(Locale.ROOT) + "Millis", endMillis - lastMillis);
            lastMillis = endMillis;
        }
        members.put("denied", denied);
        return members;
    }
}
