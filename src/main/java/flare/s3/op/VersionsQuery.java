package flare.s3.op;

import flare.http.RawTarget;
import flare.model.BucketRef;
import flare.model.FlareException;
import flare.model.VersionId;
import flare.object.ObjectService.VersionsRequest;
import java.util.Optional;

/** The parameters of ListObjectVersions. */
record VersionsQuery(
        BucketRef bucket,
        String prefix,
        String delimiter,
        String keyMarker,
        String versionMarker,
        int maxKeys,
        boolean urlEncoded) {

    static VersionsQuery parse(BucketRef bucket, RawTarget target, int maxListPage) {
        VersionsQuery query = new VersionsQuery(
                bucket,
                ListQuery.bounded("prefix", target),
                ListQuery.bounded("delimiter", target),
                ListQuery.bounded("key-marker", target),
                target.parameter("version-id-marker").orElse(""),
                PageSizes.parse("max-keys", target.parameter("max-keys"), maxListPage),
                ListQuery.urlEncoded(target));
        if (!query.versionMarker.isEmpty() && query.keyMarker.isEmpty()) {
            throw FlareException.ofArgument(
                    "version-id-marker",
                    query.versionMarker,
                    "version-id-marker cannot be specified without key-marker");
        }
        query.request();
        return query;
    }

    VersionsRequest request() {
        return new VersionsRequest(
                bucket,
                ListQuery.utf8(prefix),
                ListQuery.utf8(delimiter),
                ListQuery.utf8(keyMarker),
                versionMarker.isEmpty() ? Optional.empty() : Optional.of(VersionId.parse(versionMarker)),
                maxKeys);
    }
}
