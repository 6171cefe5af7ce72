package flare.admin.http;

import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles S3 requests that were sent to the admin port by mistake. The error is in S3's XML format so that clients display it. */
final class MisdirectedS3Requests {

    private static final Pattern ADMIN_PATH = Pattern.compile("/(admin|metrics)(/.*)?");
    private static final Pattern SIGNED_QUERY = Pattern.compile("(^|&)(X-Amz-Credential|AWSAccessKeyId)=");
    private static final String ERROR = """
            <?xml version="1.0" encoding="UTF-8"?>
            <Error><Code>InvalidArgument</Code><Message>This is the port of Flare's console and admin API. \
            Send S3 requests to the S3 port (flare.http.port).</Message></Error>""";

    private MisdirectedS3Requests() {}

    /** Responds with 400 to a signed S3 request outside the admin API's paths. Other requests continue to the next route. */
    static Route route(HttpRequest request) {
        return isSigned(request) && !ADMIN_PATH.matcher(request.getUri().path()).matches()
                ? Directives.complete(HttpResponse.create()
                        .withStatus(StatusCodes.BAD_REQUEST)
                        .withEntity(ContentTypes.TEXT_XML_UTF8, ERROR))
                : Directives.reject();
    }

    private static boolean isSigned(HttpRequest request) {
        return request.getHeader("Authorization")
                        .filter(header -> header.value().startsWith("AWS"))
                        .isPresent()
                || request.getUri()
                        .rawQueryString()
                        .filter(query -> SIGNED_QUERY.matcher(query).find())
                        .isPresent();
    }
}
