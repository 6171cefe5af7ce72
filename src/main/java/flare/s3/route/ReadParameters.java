package flare.s3.route;

import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which unknown query parameters a read ignores. Links often carry cache busters or tracking parameters, and
 * clients add hints to listings. Flare ignores them as S3 does, unless they select a different operation or result.
 */
final class ReadParameters {

    private static final Set<S3Route> READS = Set.of(
            ObjectRoute.GET_OBJECT,
            ObjectRoute.HEAD_OBJECT,
            BucketRoute.LIST_OBJECTS,
            BucketRoute.LIST_OBJECTS_V2,
            BucketRoute.LIST_VERSIONS,
            BucketRoute.LIST_UPLOADS);

    /** S3 subresources that a plain read must not ignore, and MinIO's {@code events} for bucket notifications. */
    private static final Set<String> SUBRESOURCES = Set.of(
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

    /** Returns true if the route ignores this parameter, which its rule does not list. */
    static boolean isIgnored(S3Route route, String parameter) {
        return READS.contains(route)
                && !SUBRESOURCES.contains(parameter)
                && Stream.of(ServiceRoute.values(), BucketRoute.values(), ObjectRoute.values())
                        .flatMap(Stream::<S3Route>of)
                        .noneMatch(other -> belongsTo(parameter, other, route));
    }

    /** Returns true if the other route uses the parameter. Ignoring another listing's marker would loop forever. */
    private static boolean belongsTo(String parameter, S3Route other, S3Route route) {
        boolean sameLevel = other.getClass() == route.getClass();
        return other.rule().selector().filter(parameter::equals).isPresent()
                || (sameLevel && other.rule().parameters().contains(parameter));
    }
}
