package flare.s3;

import flare.s3.wire.ObjectHeaders;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** Pekko HTTP settings for the S3 endpoint. Pekko's defaults would reject or alter requests that S3 allows. */
public final class S3EndpointSettings {

    /** S3 and {@link ObjectHeaders} limit the names and values of user metadata to 2 KiB in total. */
    private static final int MAX_HEADER_NAME_LENGTH = 2 * 1024 + "x-amz-meta-".length();

    /** S3 limits metadata by size, not by count. {@link flare.http.server.RequestGuard} limits the header size. */
    private static final int MAX_HEADERS = 256;

    private S3EndpointSettings() {}

    public static ServerSettings of(ServerSettings base, RequestTelemetry telemetry) {
        // URI parsing can be relaxed because keys come from the raw request target, not from the parsed URI.
        ServerSettings settings = withRawHeaders(base);
        return ParseErrorHandler.install(
                settings.withParserSettings(settings.getParserSettings().withUriParsingMode(Uri.RELAXED)), telemetry);
    }

    /** Returns settings that leave headers unchanged. Any other server that forwards S3 requests must use them too. */
    public static ServerSettings withRawHeaders(ServerSettings base) {
        // Without modeled header parsing, values arrive exactly as sent and the handlers validate them.
        return base.withParserSettings(base.getParserSettings()
                .withModeledHeaderParsing(false)
                .withMaxHeaderNameLength(MAX_HEADER_NAME_LENGTH)
                .withMaxHeaderCount(MAX_HEADERS)
                .withIllegalHeaderWarnings(false)
                .withErrorLoggingVerbosity(
                        org.apache.pekko.http.scaladsl.settings.ParserSettings.ErrorLoggingVerbosity$.MODULE$.apply(
                                "off")));
    }
}
