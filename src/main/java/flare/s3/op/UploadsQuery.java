package flare.s3.op;

import flare.http.RawTarget;
import flare.model.BucketId;
import flare.model.BucketRef;
import flare.model.FlareException;
import flare.model.UploadId;
import flare.object.MultipartService.UploadsRequest;
import java.util.Optional;

/** The parameters of ListMultipartUploads. */
record UploadsQuery(
        BucketRef bucket,
        String prefix,
        String delimiter,
        String keyMarker,
        Optional<UploadId> uploadMarker,
        int maxUploads,
        boolean urlEncoded) {

    private static final String MARKER = "upload-id-marker";

    static UploadsQuery parse(BucketRef bucket, RawTarget target, int maxListPage) {
        String keyMarker = ListQuery.bounded("key-marker", target);
        // S3 ignores upload-id-marker if there is no key-marker.
        Optional<UploadId> uploadMarker = keyMarker.isEmpty()
                ? Optional.empty()
                : target.parameter(MARKER).filter(text -> !text.isEmpty()).map(UploadsQuery::marker);
        int maxUploads = PageSizes.parse("max-uploads", target.parameter("max-uploads"), maxListPage);
        if (maxUploads == 0) {
            throw FlareException.ofArgument("max-uploads", "0", "max-uploads must be at least 1");
        }
        return new UploadsQuery(
                bucket,
                ListQuery.bounded("prefix", target),
                ListQuery.bounded("delimiter", target),
                keyMarker,
                uploadMarker,
                maxUploads,
                ListQuery.urlEncoded(target));
    }

    private static UploadId marker(String text) {
        try {
            return UploadId.parse(text);
        } catch (FlareException none) {
            throw FlareException.ofArgument(MARKER, text, MARKER + " '" + text + "' is not a valid upload id");
        }
    }

    UploadsRequest request(BucketId id) {
        return new UploadsRequest(
                id,
                ListQuery.utf8(prefix),
                ListQuery.utf8(delimiter),
                ListQuery.utf8(keyMarker),
                uploadMarker,
                maxUploads);
    }
}
