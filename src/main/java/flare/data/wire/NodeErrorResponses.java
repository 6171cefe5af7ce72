package flare.data.wire;

import flare.config.ObjectSettings;
import flare.data.DataNodeException;
import flare.model.FlareException;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts failures to the error responses of the data node API: a status, a header and a JSON body. */
final class NodeErrorResponses {

    private static final Logger LOG = LoggerFactory.getLogger(NodeErrorResponses.class);

    private NodeErrorResponses() {}

    static HttpResponse of(UUID node, HttpRequest request, Throwable failure) {
        String method = request.method().name();
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof NodeRequestException rejection) {
            return of(rejection.error(), rejection.getMessage());
        } else if (cause instanceof DataNodeException known) {
            return of(NodeError.of(known.kind()), known.getMessage());
        } else if (cause instanceof EntityStreamSizeException) {
            return of(NodeError.TOO_LARGE, "The chunk exceeds the maximum size of " + ObjectSettings.MAX_CHUNK);
        }
        if (cause instanceof StreamTcpException
                || cause instanceof EntityStreamException
                || cause instanceof TimeoutException) {
            LOG.info("Data node {}: the body of a {} request ended early: {}", node, method, cause.getMessage());
            return of(NodeError.BODY_ENDED_EARLY, "The request body ended early");
        }
        LOG.warn("Data node {}: {} request failed", node, method, cause);
        return of(NodeError.INTERNAL, "Internal error; see the data node's log");
    }

    static HttpResponse of(NodeError error, @Nullable String message) {
        return HttpResponse.create()
                .withStatus(StatusCodes.get(error.status()))
                .addHeader(RawHeader.create(NodeWire.ERROR, error.name()))
                .withEntity(
                        ContentTypes.APPLICATION_JSON,
                        ByteString.fromString(NodeWire.error(error, message == null ? "no message" : message)));
    }
}
