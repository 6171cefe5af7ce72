package flare.s3.wire;

import flare.http.RawTarget;
import flare.model.BucketName;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.s3.route.CopySource;
import flare.s3.route.Operation;
import flare.s3.route.PreflightRoute;
import flare.s3.route.Resource;
import flare.s3.route.Router;
import flare.s3.route.S3Route;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the elements of an error document other than the code and message. SDKs display these details and act on
 * some of them.
 *
 * <p>The details come from the exception ({@link FlareException#with}) and from the parts of the request that
 * {@link ErrorMapping} lists. The exception takes precedence because it is more specific. For example, if a copy fails
 * with NoSuchBucket, only the exception identifies which of the two buckets is missing.
 */
final class ErrorDetails {

    private static final String HEADER = "Header";
    private static final List<String> WRITE_CONDITIONS = List.of("If-Match", "If-None-Match");

    private final RequestInfo request;
    private final Map<String, String> details;

    private ErrorDetails(RequestInfo request, Map<String, String> given) {
        this.request = request;
        this.details = new LinkedHashMap<>(given);
    }

    /** @param object the object that the failed request tried to read, if known */
    static Map<String, String> of(FlareException error, RequestInfo requested, Optional<ObjectInfo> object) {
        ErrorMapping.S3Error mapped = ErrorMapping.of(error.fault());
        if (mapped.status() == 500) {
            return Map.of();
        }
        ErrorDetails all = new ErrorDetails(requested, error.details());
        if (all.details.containsKey(HEADER)) {
            all.add("additionalMessage", S3Errors.message(error));
        }
        for (ErrorMapping.RequestPart repeated : mapped.echoes()) {
            switch (repeated) {
                case BUCKET -> all.add("BucketName", all.bucket());
                case KEY -> all.add("Key", all.key());
                case VERSION -> all.add("VersionId", all.version());
                case UPLOAD -> all.add("UploadId", all.query().parameter("uploadId"));
                case METHOD -> all.method(error);
                case CONDITION -> all.add("Condition", all.condition());
                case RANGE -> object.ifPresent(all::range);
            }
        }
        return all.details;
    }

    private void add(String name, String value) {
        details.putIfAbsent(name, value);
    }

    private void add(String name, Optional<String> value) {
        value.ifPresent(known -> add(name, known));
    }

    private Optional<String> bucket() {
        return request.operation().flatMap(Operation::inBucket).map(BucketName::value);
    }

    /** Returns the key that was not found. For a copy request, this is always the source key. */
    private Optional<String> key() {
        return source().map(source -> source.key().text())
                .or(() -> request.operation()
                        .filter(Operation.OfObject.class::isInstance)
                        .map(of -> ((Operation.OfObject) of).key().text()));
    }

    private Optional<String> version() {
        return source().isPresent()
                ? source().flatMap(CopySource::version).map(Object::toString)
                : query().parameter("versionId");
    }

    private Optional<CopySource> source() {
        return request.operation()
                .filter(of -> of.route().rule().copies())
                .flatMap(of -> header(Router.COPY_SOURCE))
                .map(CopySource::parse);
    }

    private void method(FlareException error) {
        Optional<S3Route> route = request.operation().map(Operation::route);
        boolean preflight = route.filter(PreflightRoute.class::isInstance).isPresent();
        add(
                "Method",
                preflight ? header(PreflightRoute.REQUEST_METHOD_HEADER).orElse(request.method()) : request.method());
        if (error.deleteMarker().isPresent()) {
            add(Resource.TYPE, Resource.DELETE_MARKER);
        }
        add(Resource.TYPE, route.map(of -> (preflight ? Resource.BUCKET : Resource.of(of)).name()));
    }

    /** Returns the name of the failed precondition. It is inferred from the request, because the error omits it. */
    private Optional<String> condition() {
        List<String> conditions = WRITE_CONDITIONS.stream()
                .filter(name -> header(name.toLowerCase(Locale.ROOT)).isPresent())
                .toList();
        return conditions.size() == 1 ? Optional.of(conditions.get(0)) : Optional.empty();
    }

    /**
     * Adds the requested range and the object's size. AWS CRT clients start every download with a range request, and
     * need the size to recognize an empty object.
     */
    private void range(ObjectInfo object) {
        add("RangeRequested", request.headers().first("range"));
        add("ActualObjectSize", Long.toString(object.size()));
    }

    /** Looks up a header. SDKs put headers into the query of a presigned URL, so the query is searched too. */
    private Optional<String> header(String name) {
        return request.headers()
                .first(name)
                .or(() -> query().query().stream()
                        .filter(parameter -> parameter.name().equalsIgnoreCase(name))
                        .map(RawTarget.Parameter::value)
                        .findFirst());
    }

    /**
     * Parses the request's path and query. If the request failed before routing, the path and query may be invalid, so
     * "/" is parsed instead.
     */
    private RawTarget query() {
        return RawTarget.parse(request.operation().isPresent() ? request.target() : "/");
    }
}
