package flare.admin.http;

import flare.admin.ClusterTrace;
import flare.telemetry.audit.TraceFilter;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.server.Route;

/** The live trace of S3 requests. A poll is a POST, because it empties the reader's queue. */
final class TraceRoutes extends AdminRoutes {
    private final ClusterTrace trace;

    TraceRoutes(ClusterTrace trace) {
        this.trace = trace;
    }

    @Override
    Route route() {
        return concat(
                postJson(ClusterTrace.PATH, query -> trace.poll(reader(query), filter(query))),
                postJson(
                        ClusterTrace.PEER_PATH,
                        query -> CompletableFuture.completedStage(trace.pollForPeer(reader(query), filter(query)))));
    }

    private static UUID reader(QueryParameters query) {
        return query.parse("reader", UUID::fromString, "a UUID").orElseThrow(() -> query.invalid("reader", "a UUID"));
    }

    private static TraceFilter filter(QueryParameters given) {
        QueryParameters query = given.allowOnly("reader", "bucket", "user", "status", "min-millis");
        return new TraceFilter(
                query.get("bucket").orElse(""),
                query.get("user").orElse(""),
                query.get("status").orElse(""),
                query.getLong("min-millis", 0, Long.MAX_VALUE).orElse(0L));
    }
}
