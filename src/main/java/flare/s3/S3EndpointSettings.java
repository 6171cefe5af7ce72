package flare.s3;

import flare.s3.wire.ObjectHeaders;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** What the object port wants of Pekko HTTP beside every port, where defaults would refuse or alter what S3 allows. */
public final class S3EndpointSettings {

    /** S3 bounds names and values of user metadata together, to 2 KiB, and so does {@link ObjectHeaders}. */
    private static final int MAX_HEADER_NAME_LENGTH = 2 * 1024 + "x-amz-meta-".length();

    /** S3 counts metadata in bytes, not in entries. {@link flare.http.server.RequestGuard} bounds a head's bytes. */
    private static final int MAX_HEADERS = 256;

    private S3EndpointSettings() {}

    public static ServerSettings of(ServerSettings base, RequestTelemetry telemetry) {
        // uri-parsing-mode relaxed: the parsed URI is not used, only the raw target is.
        ServerSettings settings = asSent(base);
        return ParseRefusals.installed(
                settings.withParserSettings(settings.getParserSettings().withUriParsingMode(Uri.RELAXED)), telemetry);
    }

    /** For a port that has other answers, too: headers of objects arrive as they were sent. */
    public static ServerSettings asSent(ServerSettings base) {
        // modeled-header-parsing off: header values reach us as sent, and a malformed one is ours to judge.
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
