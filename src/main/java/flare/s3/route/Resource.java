package flare.s3.route;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The resource types that appear in S3 error documents, each with the HTTP methods that it allows. */
public enum Resource {
    SERVICE(ServiceRoute.values()),
    BUCKET(BucketRoute.values(), PreflightRoute.OF_BUCKET),
    OBJECT(ObjectRoute.values(), PreflightRoute.OF_OBJECT);

    /** The element of an error document that holds the resource type. */
    public static final String TYPE = "ResourceType";

    /** The resource type of a delete marker, which allows only DELETE. */
    public static final String DELETE_MARKER = "DeleteMarker";

    private final String methods;

    Resource(S3Route[] routes, S3Route... more) {
        this.methods = Stream.concat(Stream.of(routes), Stream.of(more))
                .map(route -> route.rule().method())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    public static Resource of(S3Route route) {
        if (route instanceof ServiceRoute) {
            return SERVICE;
        }
        return route instanceof ObjectRoute || route == PreflightRoute.OF_OBJECT ? OBJECT : BUCKET;
    }

    /** Returns the value of the Allow header (RFC 9110 section 10.2.1) for a resource type. */
    public static String allowed(String type) {
        return type.equals(DELETE_MARKER) ? "DELETE" : valueOf(type).methods;
    }
}
