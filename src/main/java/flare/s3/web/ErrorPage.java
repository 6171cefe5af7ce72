package flare.s3.web;

import flare.model.FlareException;
import flare.s3.wire.ErrorMapping;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The built-in HTML page for errors of a website that has no usable error document. */
public final class ErrorPage {

    private static final String TEMPLATE = """
            <!DOCTYPE html>
            <html lang="en">
            <head><meta name="viewport" content="width=device-width"><title>%1$s</title></head>
            <body>
            <h1>%1$s</h1>
            <ul>
            <li>Code: %2$s</li>
            <li>Message: %3$s</li>
            <li>RequestId: %4$s</li>
            </ul>
            </body>
            </html>
            """;

    private ErrorPage() {}

    public static HttpResponse of(FlareException error, String requestId) {
        return render(withStatus(HttpResponse.create(), error), error, requestId);
    }

    /** Gives a response the status of an error, and the error code for the access log. */
    static HttpResponse withStatus(HttpResponse response, FlareException error) {
        ErrorMapping.S3Error mapped = ErrorMapping.of(error.fault());
        return response.withStatus(mapped.status()).addAttribute(Responses.CODE, mapped::code);
    }

    /** Replaces the body of an error response with the page. */
    static HttpResponse render(HttpResponse response, FlareException error, String requestId) {
        String title = response.status().intValue() + " " + response.status().reason();
        String page =
                TEMPLATE.formatted(title, ErrorMapping.of(error.fault()).code(), escape(message(error)), requestId);
        return response.withEntity(ContentTypes.TEXT_HTML_UTF8, page);
    }

    /** Uses fixed messages where the details could distinguish a missing object from a deleted or private one. */
    private static String message(FlareException error) {
        return switch (error.fault()) {
            case NO_SUCH_KEY -> "The page does not exist";
            case ACCESS_DENIED -> "Access denied: a website shows only objects that anonymous requests may read";
            default -> S3Errors.message(error);
        };
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
