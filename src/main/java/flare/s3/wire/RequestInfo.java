package flare.s3.wire;

import flare.http.Headers;
import flare.s3.route.Operation;
import flare.telemetry.audit.AuditEntry;
import java.util.Optional;

/**
 * Request details that may be included in an error response.
 *
 * @param id the request id
 * @param host the host id of this process
 * @param target the raw request target
 * @param operation empty if the request was rejected before routing
 * @param audit the request's entry in the audit log, to which handlers add what they learn
 */
public record RequestInfo(
        String id,
        String host,
        String method,
        String target,
        Headers headers,
        Optional<Operation> operation,
        AuditEntry audit) {

    String path() {
        int mark = target.indexOf('?');
        return mark < 0 ? target : target.substring(0, mark);
    }
}
