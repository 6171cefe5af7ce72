package flare.s3;

import flare.http.Headers;
import flare.http.server.AuditedHandler;
import flare.s3.wire.RequestInfo;
import flare.s3.wire.Responses;
import flare.telemetry.FinishedRequest;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.io.Inet;

/**
 * Renders an S3 error response for a request that Pekko's HTTP parser rejects. The method, target and client are
 * unknown here, but the response is still counted in metrics and the access log.
 *
 * <p>Pekko creates this class by reflection and passes it only the server settings. The telemetry is therefore carried
 * in those settings, as a socket option that has no effect on sockets.
 */
public final class ParseErrorHandler extends ParsingErrorHandler {

    private static final String UNKNOWN = "-";

    private record TelemetryOption(RequestTelemetry telemetry) implements Inet.SocketOption {}

    static org.apache.pekko.http.javadsl.settings.ServerSettings install(
            org.apache.pekko.http.javadsl.settings.ServerSettings settings, RequestTelemetry telemetry) {
        List<Inet.SocketOption> options = new ArrayList<>();
        settings.getSocketOptions().forEach(options::add);
        options.add(new TelemetryOption(telemetry));
        return settings.withSocketOptions(options).withParsingErrorHandler(ParseErrorHandler.class.getName());
    }

    @Override
    public HttpResponse handle(StatusCode status, ErrorInfo info, LoggingAdapter log, ServerSettings settings) {
        RequestTelemetry telemetry = telemetry(settings);
        String id = telemetry.ids().next();
        String code = code(status.intValue());
        RequestInfo request = new RequestInfo(
                id,
                telemetry.ids().host(),
                UNKNOWN,
                "",
                Headers.of(Map.<String, String>of()),
                Optional.empty(),
                AuditEntry.NONE);
        HttpResponse response = Responses.error(status.intValue(), code, info.summary(), Map.of(), request);
        telemetry
                .finished()
                .accept(new FinishedRequest(
                        id,
                        telemetry.clock().instant(),
                        UNKNOWN,
                        UNKNOWN,
                        UNKNOWN,
                        Exchange.UNKNOWN,
                        status.intValue(),
                        code,
                        0,
                        response.entity().getContentLengthOption().orElse(0),
                        Duration.ZERO));
        AuditedHandler.beginUnreadable(settings, status.intValue())
                .set(AuditField.REQUEST, id)
                .set(AuditField.ERROR, code)
                .finish();
        return response.addHeaders(Exchange.idHeaders(request));
    }

    private static RequestTelemetry telemetry(ServerSettings settings) {
        for (Inet.SocketOption option : settings.getSocketOptions()) {
            if (option instanceof TelemetryOption carrier) {
                return carrier.telemetry();
            }
        }
        throw new IllegalStateException("The server settings were not created by S3EndpointSettings");
    }

    private static String code(int status) {
        return switch (status) {
            case 414 -> "RequestURITooLong";
            case 431 -> "RequestHeaderSectionTooLarge";
            case 501 -> "NotImplemented";
            default -> "InvalidRequest";
        };
    }
}
