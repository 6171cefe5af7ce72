package flare.telemetry;

import java.time.Duration;
import java.time.Instant;

/**
 * The data that the access log and the metrics record about a request that has completed or was aborted.
 *
 * @param id the request id sent in the response
 * @param time the time of arrival
 * @param remote the client's address
 * @param target the raw path and query; the access log redacts secrets
 * @param operation the operation name, such as {@code PutObject}. It is a metric label, so it must come from a
 *     small set of values.
 * @param error the S3 error code, such as {@code NoSuchKey}, or empty
 * @param duration the time until the last byte of the response was passed to the connection
 */
public record FinishedRequest(
        String id,
        Instant time,
        String remote,
        String method,
        String target,
        String operation,
        int status,
        String error,
        long bytesIn,
        long bytesOut,
        Duration duration) {}
