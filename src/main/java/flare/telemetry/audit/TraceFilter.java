package flare.telemetry.audit;

import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.FinishedRequest;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Selects the requests of a trace. An empty text matches every request.
 *
 * @param user a user name, {@code root}, {@code anonymous} or an access key. A name also matches the rejected
 *     requests that were sent with the user's keys.
 * @param status a code such as {@code 403}, or a class such as {@code 5xx}
 */
public record TraceFilter(String bucket, String user, String status, long minMillis) {
    public TraceFilter {
        if (!status.matches("|[1-5]([0-9][0-9]|xx)")) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "Invalid status '" + status + "'; expected a code such as 403, or 4xx or 5xx");
        }
    }

    boolean matches(FinishedRequest request, Map<AuditField, Object> fields) {
        return request.duration().toMillis() >= minMillis
                && Integer.toString(request.status()).startsWith(status.replace("x", ""))
                && (bucket.isEmpty() || bucket.equals(fields.get(AuditField.BUCKET)))
                && (user.isEmpty()
                        || Stream.of(AuditField.USER, AuditField.IDENTITY, AuditField.ACCESS_KEY, AuditField.KEY_OWNER)
                                .map(fields::get)
                                .anyMatch(user::equals));
    }
}
