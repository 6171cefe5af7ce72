package flare.s3.route;

import java.util.Set;
import java.util.TreeSet;

/** What requests are made of, as S3's error documents call it, and by which methods. */
public enum Resource {
    SERVICE(ServiceRoute.values()),
    BUCKET(BucketRoute.values(), PreflightRoute.OF_BUCKET),
    OBJECT(ObjectRoute.values(), PreflightRoute.OF_OBJECT);

    /** The element of an error document that names one. */
    public static final String TYPE = "ResourceType";

    /** An object that is a delete marker: it can be deleted, and nothing else. */
    public static final String DELETE_MARKER = "DeleteMarker";

    private final String methods;

    Resource(S3Route[] routes, S3Route... more) {
        Set<String> names = new TreeSet<>();
        for (S3Route[] some : new S3Route[][] {routes, more}) {
            for (S3Route route : some) {
                names.add(route.rule().method());
            }
        }
        this.methods = String.join(", ", names);
    }

    public static Resource of(S3Route route) {
        if (route instanceof ServiceRoute) {
            return SERVICE;
        }
        return route instanceof ObjectRoute || route == PreflightRoute.OF_OBJECT ? OBJECT : BUCKET;
    }

    /** For the header Allow (RFC 9110 section 10.2.1), by what an error document calls the resource. */
    public static String allowed(String type) {
        return type.equals(DELETE_MARKER) ? "DELETE" : valueOf(type).methods;
    }
}
