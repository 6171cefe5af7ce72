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

/** Refuses what {@link RequestGuard} found wrong with a request before the parser smoothed it over. */
final class RequestFraming {

    private RequestFraming() {}

    /** Whose body is what is stored: without a length it would be an empty object that nobody meant. */
    private static final Set<S3Route> STORING =
            Set.of(ObjectRoute.PUT_OBJECT, ObjectRoute.UPLOAD_PART, BucketRoute.POST_OBJECT);

    private static final Set<String> WITH_BODY = Set.of("PUT", "POST");

    private static final Pattern WHOLE = Pattern.compile("bytes 0-(\\d{1,18})/(\\d{1,18})");

    /** Throws {@link FlareException} with INVALID_REQUEST, NOT_IMPLEMENTED or SLOW_DOWN. */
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

    /** Throws {@link FlareException} with MISSING_CONTENT_LENGTH. Elsewhere no length is an empty body (RFC 9112 6.3). */
    static void requireLength(Operation operation, Headers headers) {
        if (STORING.contains(operation.route()) && headers.has(GuardHeaders.NO_LENGTH)) {
            throw new FlareException(
                    Fault.MISSING_CONTENT_LENGTH, operation.name() + " needs a Content-Length or chunked transfer");
        }
    }

    /**
     * A Content-Range says that the body is a piece: stored as it is, the piece would take the place of the whole. Only one that
     * spans the whole body is let pass, as {@code curl -C - -T} sends it. Throws {@link FlareException} with NOT_IMPLEMENTED.
     */
    static void requireWhole(Operation operation, Headers headers, Optional<Long> length) {
        Optional<String> range = headers.first("content-range");
        if (range.isEmpty() || !WITH_BODY.contains(operation.route().rule().method())) {
            return;
        }
        Optional<String> bytes = headers.first("x-amz-decoded-content-length").or(() -> length.map(String::valueOf));
        Matcher whole = WHOLE.matcher(range.get());
        boolean isWhole = bytes.isPresent()
                && whole.matches()
                && whole.group(2).equals(bytes.get())
                && Long.parseLong(whole.group(1)) + 1 == Long.parseLong(bytes.get());
        if (!isWhole) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            "header Content-Range: " + operation.name() + " stores whole bodies only, and '"
                                    + range.get()
                                    + "' is a part of one. To go on with an upload, use a multipart upload")
                    .with("Header", "Content-Range");
        }
    }
}
