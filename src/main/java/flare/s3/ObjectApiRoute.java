package flare.s3;

import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.http.server.SameThreadHandler;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.PercentCode;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.Materializer;

/**
 * The Pekko HTTP route for {@code /object/{key}}. It selects the operation and passes the request to the pipeline of
 * {@link S3Endpoint}, which authenticates and authorizes it. A PUT then streams the request entity into the write path,
 * and a GET streams the read path into the response entity (see {@link flare.s3.op.ObjectHandlers}).
 */
final class ObjectApiRoute extends AllDirectives {

    private static final BucketName BUCKET = new BucketName("object");
    private static final String PREFIX = "/" + BUCKET + "/";
    private static final AttributeKey<Headers> HEADERS = AttributeKey.create("parsed headers", Headers.class);

    private final S3Endpoint endpoint;
    private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;

    ObjectApiRoute(S3Endpoint endpoint, Materializer materializer) {
        this.endpoint = endpoint;
        this.handler = SameThreadHandler.of(route(), materializer);
    }

    /** Builds the inner routes in advance, because a directive would otherwise rebuild them for every request. */
    private Route route() {
        Route upload = operation(ObjectRoute.PUT_OBJECT);
        Route download = operation(ObjectRoute.GET_OBJECT);
        Route describe = operation(ObjectRoute.HEAD_OBJECT);
        Route remove = operation(ObjectRoute.DELETE_OBJECT);
        Route object = concat(put(() -> upload), get(() -> download), head(() -> describe), delete(() -> remove));
        // The S3 route table handles the rest: CORS preflights, other methods, and keys that start with "../".
        return concat(pathPrefix(BUCKET.value(), () -> object), forward(Router::route));
    }

    /** Takes the key from the raw request target, because the parsed URI would turn {@code a/../b} into {@code b}. */
    private Route operation(ObjectRoute operation) {
        return forward((method, target, headers, hostBucket) -> new Operation.OfObject(
                operation,
                BUCKET,
                ObjectKey.of(PercentCode.decodePath(target.rawPath().substring(PREFIX.length())))));
    }

    private Route forward(S3Endpoint.Routing routing) {
        return handle(
                request -> endpoint.serve(request, request.getAttribute(HEADERS).orElseThrow(), routing));
    }

    /** Returns true if a path-style request is for {@code /object/{key}}, without a query or a copy source. */
    static boolean matches(Headers headers) {
        String target = headers.first(GuardHeaders.RAW_TARGET).orElse("");
        return target.startsWith(PREFIX)
                && target.length() > PREFIX.length()
                && target.indexOf('?') < 0
                && !headers.has(Router.COPY_SOURCE);
    }

    CompletionStage<HttpResponse> apply(HttpRequest request, Headers headers) {
        return handler.apply(request.addAttribute(HEADERS, headers));
    }
}
