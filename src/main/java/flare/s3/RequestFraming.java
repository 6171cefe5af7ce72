package flare.s3;

import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.http.server.RequestGuard;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.route.BucketRoute;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.S3Route;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rejects requests with invalid HTTP framing, including requests that {@link RequestGuard} has flagged. */
final class RequestFraming {

    private RequestFraming() {}

    /** Uploads, which require a body length. Without one, they would silently store an empty object. */
    private static final Set<S3Route> UPLOAD_ROUTES =
            Set.of(ObjectRoute.PUT_OBJECT, ObjectRoute.UPLOAD_PART, BucketRoute.POST_OBJECT);

    private static final Set<String> METHODS_WITH_BODY = Set.of("PUT", "POST");

    private static final Pattern FULL_RANGE = Pattern.compile("bytes 0-(\\d{1,18})/(\\d{1,18})");

    /** Rejects the request if {@link RequestGuard} found it invalid or unsupported, or found the server overloaded. */
    static void check(Headers headers) {
        Optional<String> violation = headers.first(GuardHeaders.VIOLATION);
        if (violation.isPresent()) {
            throw new FlareException(
                    headers.has(GuardHeaders.UNIMPLEMENTED) ? Fault.NOT_IMPLEMENTED : Fault.INVALID_REQUEST,
                    violation.get());
        }
        Optional<String> overload = headers.first(GuardHeaders.OVERLOAD);
        if (overload.isPresent()) {
            throw new FlareException(Fault.SLOW_DOWN, overload.get()).shownToClients();
        }
    }

    /** Throws MISSING_CONTENT_LENGTH for an upload without a length. Other requests may omit it (RFC 9112 6.3). */
    static void requireLength(Operation operation, Headers headers) {
        if (UPLOAD_ROUTES.contains(operation.route()) && headers.has(GuardHeaders.NO_LENGTH)) {
            throw new FlareException(
                    Fault.MISSING_CONTENT_LENGTH,
                    operation.name() + " requires a Content-Length header or chunked transfer encoding");
        }
    }

    /**
     * Throws NOT_IMPLEMENTED if Content-Range marks the body as partial, because the partial body would replace the
     * whole object. A range that covers the whole object is accepted, because {@code curl -C - -T} sends one.
     */
    static void requireWholeBody(Operation operation, Headers headers, Optional<Long> length) {
        Optional<String> range = headers.first("content-range");
        if (range.isEmpty()
                || !METHODS_WITH_BODY.contains(operation.route().rule().method())) {
            return;
        }
        Optional<String> bytes = headers.first("x-amz-decoded-content-length").or(() -> length.map(String::valueOf));
        Matcher whole = FULL_RANGE.matcher(range.get());
        boolean isWhole = bytes.isPresent()
                && whole.matches()
                && whole.group(2).equals(bytes.get())
                && Long.parseLong(whole.group(1)) + 1 == Long.parseLong(bytes.get());
        if (!isWhole) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            operation.name() + " does not support partial content (Content-Range: " + range.get()
                                    + "). Use a multipart upload for resumable uploads")
                    .with("Header", "Content-Range");
        }
    }
}
