package flare.s3;

import flare.telemetry.FinishedRequest;
import flare.telemetry.RequestIds;
import flare.telemetry.audit.AuditLog;
import flare.telemetry.audit.RequestTrace;
import java.time.Clock;
import java.util.function.Consumer;

/**
 * Generates request ids, and receives finished requests for metrics and the access log.
 *
 * @param finished called for each request after its response has ended
 */
public record RequestTelemetry(
        RequestIds ids, Clock clock, Consumer<FinishedRequest> finished, AuditLog audit, RequestTrace trace) {
    public RequestTelemetry(RequestIds ids, Clock clock, Consumer<FinishedRequest> finished, AuditLog audit) {
        this(ids, clock, finished, audit, new RequestTrace(System::nanoTime));
    }
}
