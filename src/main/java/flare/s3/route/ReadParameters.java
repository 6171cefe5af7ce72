package flare.s3.route;

import java.util.Set;
import java.util.stream.Stream;

/**
 * Query parameters that no route knows. Links to objects carry versions of files and campaigns, clients add hints to listings: S3
 * takes no notice of them, nor does Flare. What asks for another answer than that of the plain read is not among them.
 */
final class ReadParameters {

    private static final Set<S3Route> READS = Set.of(
            ObjectRoute.GET_OBJECT,
            ObjectRoute.HEAD_OBJECT,
            BucketRoute.LIST_OBJECTS,
            BucketRoute.LIST_OBJECTS_V2,
            BucketRoute.LIST_VERSIONS,
            BucketRoute.LIST_UPLOADS);

    /** Sub-resources of S3 that Flare has not; and {@code events}, by which MinIO's clients wait for news of a bucket. */
    private static final Set<String> LACKING = Set.of(
            "abac",
            "accelerate",
            "analytics",
            "annotation",
            "default-storage-class",
            "encryption",
            "events",
            "intelligent-tiering",
            "inventory",
            "lifecycle",
            "logging",
            "metadataConfiguration",
            "metadataTable",
            "metrics",
            "notification",
            "renameObject",
            "replication",
            "restore",
            "select",
            "select-type",
            "session",
            "torrent",
            "website");

    private ReadParameters() {}

    /** Whether the route answers as if the parameter, which it does not know, were not there. */
    static boolean isIgnored(S3Route route, String parameter) {
        return READS.contains(route)
                && !LACKING.contains(parameter)
                && Stream.of(ServiceRoute.values(), BucketRoute.values(), ObjectRoute.values())
                        .flatMap(Stream::<S3Route>of)
                        .noneMatch(other -> isMeant(parameter, other, route));
    }

    /** A listing that ignored the marker of another kind would begin anew with each page. */
    private static boolean isMeant(String parameter, S3Route other, S3Route route) {
        boolean sameLevel = other.getClass() == route.getClass();
        return other.rule().selector().filter(parameter::equals).isPresent()
                || (sameLevel && other.rule().parameters().contains(parameter));
    }
}
