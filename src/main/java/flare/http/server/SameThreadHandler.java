package flare.http.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.scaladsl.server.RejectionHandler;
import org.apache.pekko.http.scaladsl.server.Route$;
import org.apache.pekko.http.scaladsl.server.RoutingLog$;
import org.apache.pekko.http.scaladsl.settings.ParserSettings$;
import org.apache.pekko.http.scaladsl.settings.RoutingSettings;
import org.apache.pekko.http.scaladsl.settings.RoutingSettings$;
import org.apache.pekko.stream.Materializer;
import scala.concurrent.ExecutionContext;
import scala.concurrent.ExecutionContextExecutor;

/**
 * Converts a route to a request handler. Unlike {@link Route#handler}, this handler does not switch threads: it routes
 * on the connection's thread and responds on the thread that completes the work.
 */
public final class SameThreadHandler {

    private static final ExecutionContextExecutor SAME_THREAD = ExecutionContext.fromExecutor(Runnable::run);

    private SameThreadHandler() {}

    /** Rejections and exceptions that the route does not handle get Pekko's default responses. */
    @SuppressWarnings("deprecation") // asyncHandler is deprecated, but its replacement takes no execution context.
    public static Function<HttpRequest, CompletionStage<HttpResponse>> of(Route route, Materializer materializer) {
        ActorSystem system = materializer.system();
        var handler = Route$.MODULE$.asyncHandler(
                route.asScala(),
                (RoutingSettings) RoutingSettings$.MODULE$.apply(system),
                ParserSettings$.MODULE$.forServer(system),
                materializer,
                RoutingLog$.MODULE$.apply(system.log()),
                SAME_THREAD,
                RejectionHandler.newBuilder().result(),
                null);
        return request -> {
            // Convert the future by hand, because Scala's converter would run the callbacks on another thread.
            CompletableFuture<HttpResponse> response = new CompletableFuture<>();
            handler.apply((org.apache.pekko.http.scaladsl.model.HttpRequest) request)
                    .onComplete(
                            result -> result.fold(response::completeExceptionally, response::complete), SAME_THREAD);
            return response;
        };
    }
}
