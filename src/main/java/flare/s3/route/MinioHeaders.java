package flare.s3.route;

import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Locale;
import java.util.Set;

/**
 * Classifies the {@code x-minio-*} headers and form fields. Flare implements none of MinIO's extensions, so it accepts
 * such a header only if ignoring it cannot change the result.
 */
final class MinioHeaders {

    private static final String PREFIX = "x-minio-";
    private static final String FORCE_DELETE = PREFIX + "force-delete";
    private static final String EXTRACT = PREFIX + "extract";

    /** The text that separates an archive from the path inside it. */
    private static final String INSIDE_ARCHIVE = ".zip/";

    private static final Set<String> HARMLESS = Set.of(
            // The header matters only for the requests that rejectPathInArchive rejects.
            EXTRACT,
            // A bucket that exists is never changed.
            PREFIX + "force-create",
            // These headers describe the sender, or forbid MinIO to forward the request to another site.
            PREFIX + "deployment-id",
            PREFIX + "from-peer",
            PREFIX + "origin-endpoint",
            PREFIX + "source-proxy-request");

    /** The lower-case values that turn an option off. */
    private static final Set<String> OFF = Set.of("", "0", "f", "false");

    private MinioHeaders() {}

    /** @param name a header name in lower case */
    static boolean isMinioHeader(String name) {
        return name.startsWith(PREFIX);
    }

    static boolean isAccepted(String name, String value, S3Route route) {
        if (name.equals(FORCE_DELETE)) {
            // DeleteBucket either removes the bucket or reports that it is not empty.
            return route == BucketRoute.DELETE_BUCKET
                    || OFF.contains(value.strip().toLowerCase(Locale.ROOT));
        }
        return HARMLESS.contains(name);
    }

    static String advice(String name) {
        if (name.equals(FORCE_DELETE)) {
            return "Delete each object and version instead (mc rm --recursive --force --versions)";
        }
        return name.startsWith(PREFIX + "meta-") ? "Use " + HeaderList.META_PREFIX + "* instead" : "Remove it";
    }

    /** Rejects a request for the files inside an archive. The path is the key of a read or the prefix of a listing. */
    static void rejectPathInArchive(String path, Headers headers) {
        if (path.contains(INSIDE_ARCHIVE) && headers.first(EXTRACT).orElse("").equals("true")) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            "Flare does not read inside archives (" + EXTRACT + "). Download the whole archive")
                    .with("Header", EXTRACT);
        }
    }
}
