package flare.s3.route;

import flare.http.Headers;
import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.PercentCode;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a request's method, target and headers to an {@link Operation}. Each query parameter must be known to the route
 * or safe to ignore ({@link IgnoredParameters}). An unknown subresource causes NOT_IMPLEMENTED, so that
 * {@code PUT /bucket/key?unknown}, for example, is never mistaken for PutObject.
 */
public final class Router {

    public static final String COPY_SOURCE = "x-amz-copy-source";

    /**
     * Parameters with this prefix are always allowed. They stand for headers ({@code x-amz-}), name the operation
     * ({@code x-id}), or add custom information to the access log, as described in the S3 user guide.
     */
    private static final String EXTENSION_PREFIX = "x-";

    /** MinIO's parameter that adds metadata to a listing. The route table omits it, because other listings ignore it. */
    public static final String WITH_METADATA = "metadata";

    public static final String V2_ACCESS_KEY = "AWSAccessKeyId";

    /**
     * The query parameters of a Signature Version 2 URL. Content-Type and Content-MD5 are included because some clients
     * copy these headers into the query.
     */
    private static final Set<String> V2_PARAMETERS =
            Set.of(V2_ACCESS_KEY, "Signature", "Expires", "content-type", "content-md5");

    private Router() {}

    /** @param hostBucket the bucket from the Host header; if empty, the path starts with the bucket */
    public static Operation route(String method, RawTarget target, Headers headers, Optional<BucketName> hostBucket) {
        String path = target.rawPath();
        int slash = hostBucket.isPresent() ? 0 : path.indexOf('/', 1);
        if (path.equals("/") && hostBucket.isEmpty()) {
            return new Operation.OfService(select(ServiceRoute.values(), method, target, headers));
        }
        BucketName name = hostBucket.orElseGet(
                () -> new BucketName(PercentCode.decodePath(slash < 0 ? path.substring(1) : path.substring(1, slash))));
        if (method.equals(PreflightRoute.METHOD)) {
            boolean ofBucket = slash < 0 || slash == path.length() - 1;
            return new Operation.OfPreflight(ofBucket ? PreflightRoute.OF_BUCKET : PreflightRoute.OF_OBJECT, name);
        }
        String key = slash < 0 ? "" : PercentCode.decodePath(path.substring(slash + 1));
        MinioHeaders.rejectPathInArchive(
                key.isEmpty() ? target.parameter("prefix").orElse("") : key, headers);
        return key.isEmpty()
                ? new Operation.OfBucket(select(BucketRoute.values(), method, target, headers), name)
                : new Operation.OfObject(
                        select(ObjectRoute.values(), method, target, headers), name, ObjectKey.of(key));
    }

    /** Returns true if a presigned URL has the header as a query parameter. The comparison ignores case. */
    private static boolean isInQuery(String header, RawTarget target) {
        return target.query().stream().anyMatch(parameter -> parameter.name().equalsIgnoreCase(header));
    }

    /**
     * Selects the route. A route that is identified by a query parameter, such as {@code ?acl}, takes precedence over
     * the default route of the HTTP method.
     */
    private static <R extends S3Route> R select(R[] routes, String method, RawTarget target, Headers headers) {
        boolean copies = headers.has(COPY_SOURCE) || isInQuery(COPY_SOURCE, target);
        @Nullable R plain = null;
        for (R route : routes) {
            S3Route.Rule rule = route.rule();
            if (!rule.method().equals(method) || rule.copies() != copies) {
                continue;
            }
            if (rule.selector().isEmpty()) {
                plain = route;
            } else if (target.parameter(rule.selector().get()).isPresent()) {
                return requireKnownParameters(route, target, headers);
            }
        }
        if (plain == null && copies) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            "The header " + COPY_SOURCE + " is not implemented for " + method + " on this resource")
                    .with("Header", COPY_SOURCE);
        } else if (plain == null) {
            throw target.query().isEmpty() || isMethodUnknown(routes, method)
                    ? new FlareException(
                                    Fault.METHOD_NOT_ALLOWED,
                                    "The method " + method + " is not allowed on this resource")
                            .with(Resource.TYPE, Resource.of(routes[0]))
                    : unknown(target.query().get(0).name(), method + " on this resource");
        }
        return requireKnownParameters(plain, target, headers);
    }

    private static boolean isMethodUnknown(S3Route[] routes, String method) {
        return Stream.of(routes).noneMatch(route -> route.rule().method().equals(method));
    }

    private static <R extends S3Route> R requireKnownParameters(R route, RawTarget target, Headers headers) {
        boolean signedWithV2 = target.parameter(V2_ACCESS_KEY).isPresent();
        for (RawTarget.Parameter parameter : target.query()) {
            String name = parameter.name();
            if (!route.rule().parameters().contains(name)
                    && !name.toLowerCase(Locale.ROOT).startsWith(EXTENSION_PREFIX)
                    && !HeaderList.isHeader(name)
                    && !(signedWithV2 && V2_PARAMETERS.contains(name))
                    && !IgnoredParameters.isIgnoredInRead(route, name)
                    && !(isSigned(target, headers) && IgnoredParameters.isIgnoredInSignedWrite(route, parameter))) {
                throw unknown(name, route.operation());
            }
        }
        return route;
    }

    /** Returns true if a parameter of a request that has been routed successfully has no effect on the operation. */
    public static boolean isIgnored(S3Route route, String parameter) {
        return !route.rule().parameters().contains(parameter)
                && !HeaderList.isHeader(parameter)
                && !(route instanceof BucketRoute && parameter.equals(WITH_METADATA));
    }

    public static boolean isSigned(RawTarget target, Headers headers) {
        return headers.has("authorization") || isInQuery("X-Amz-Signature", target) || isInQuery(V2_ACCESS_KEY, target);
    }

    private static FlareException unknown(String parameter, String operation) {
        return new FlareException(
                Fault.NOT_IMPLEMENTED, "The parameter '" + parameter + "' is not implemented for " + operation);
    }
}
