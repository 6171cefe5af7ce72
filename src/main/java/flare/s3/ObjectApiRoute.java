package flare.s3;

import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.model.BucketName;
import flare.model.ObjectKey;
import flare.model.PercentCode;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.scaladsl.server.RejectionHandler;
import org.apache.pekko.http.scaladsl.server.Route$;
import org.apache.pekko.http.scaladsl.server.RoutingLog$;
import org.apache.pekko.http.scaladsl.settings.ParserSettings$;
import org.apache.pekko.http.scaladsl.settings.RoutingSettings;
import org.apache.pekko.http.scaladsl.settings.RoutingSettings$;
import org.apache.pekko.stream.Materializer;
import scala.Function1;
import scala.concurrent.ExecutionContext;
import scala.concurrent.ExecutionContextExecutor;
import scala.concurrent.Future;

/**
 * The Pekko HTTP route for {@code /object/{key}}. It selects the operation and passes the request to the pipeline of
 * {@link S3Endpoint}, which authenticates and authorizes it. A PUT then streams the request entity into the write path,
 * and a GET streams the read path into the response entity (see {@link flare.s3.op.ObjectHandlers}).
 */
final class ObjectApiRoute extends AllDirectives {

    private static final BucketName BUCKET = new BucketName("object");
    private static final String PREFIX = "/" + BUCKET + "/";
    private static final AttributeKey<Headers> HEADERS = AttributeKey.create("parsed headers", Headers.class);

    private static final ExecutionContextExecutor SAME_THREAD = ExecutionContext.fromExecutor(Runnable::run);

    private final S3Endpoint endpoint;
    private final Function1<
                    org.apache.pekko.http.scaladsl.model.HttpRequest,
                    Future<org.apache.pekko.http.scaladsl.model.HttpResponse>>
            handler;

    // Use the deprecated asyncHandler because it accepts an executor. Route.handler always uses the dispatcher.
    @SuppressWarnings("deprecation")
    ObjectApiRoute(S3Endpoint endpoint, Materializer materializer) {
        this.endpoint = endpoint;
        ActorSystem system = materializer.system();
        this.handler = Route$.MODULE$.asyncHandler(
                route().asScala(),
                (RoutingSettings) RoutingSettings$.MODULE$.apply(system),
                ParserSettings$.MODULE$.forServer(system),
                materializer,
                RoutingLog$.MODULE$.apply(system.log()),
                SAME_THREAD,
                RejectionHandler.newBuilder().result(),
                null);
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
        // Convert the future by hand, because Scala's converter would run the callbacks on another thread.
        CompletableFuture<HttpResponse> response = new CompletableFuture<>();
        handler.apply((org.apache.pekko.http.scaladsl.model.HttpRequest) request.addAttribute(HEADERS, headers))
                .onComplete(result -> result.fold(response::completeExceptionally, response::complete), SAME_THREAD);
        return response;
    }
}
