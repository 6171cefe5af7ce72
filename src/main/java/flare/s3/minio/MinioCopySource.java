package flare.s3.minio;

import flare.config.MinioBehavior;
import flare.model.FlareException;
import flare.model.PercentCode;
import flare.s3.route.Router;
import flare.s3.wire.S3Request;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a copy source as MinIO does, which parses it as a URL. The header is rewritten in S3's encoding before the
 * authorization, so that every later step sees the same key.
 */
public final class MinioCopySource {

    private static final Pattern SOURCE = Pattern.compile("(?:https?://[^/]*)?([^?#]*)(?:\\?versionId=([^?#&]*))?");
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");

    private MinioCopySource() {}

    public static S3Request resolve(S3Request head, MinioBehavior minio) {
        return head.headers()
                .first(Router.COPY_SOURCE)
                .filter(source -> minio.has(MinioBehavior.Rule.COPY_SOURCES))
                .map(source -> head.withHeaders(head.headers().with(Router.COPY_SOURCE, encodeForS3(source))))
                .orElse(head);
    }

    private static String encodeForS3(String header) {
        Matcher source = SOURCE.matcher(header);
        if (!source.matches()) {
            // MinIO would cut the key at that character, and so copy another object than the client probably means.
            throw FlareException.ofArgument(
                    Router.COPY_SOURCE, header, "In " + Router.COPY_SOURCE + ", write '?' as %3F and '#' as %23");
        }
        String path = source.group(1);
        String version = source.group(2);
        // MinIO uses a path that it cannot decode as it is.
        return (INVALID_ESCAPE.matcher(path).find() ? PercentCode.encodePath(path) : path.replace("+", "%2B"))
                + (version == null || version.isBlank() ? "" : "?versionId=" + version.strip());
    }
}
