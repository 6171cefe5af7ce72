package flare.data.wire;

import flare.config.DataSettings;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.DiskOfflineException;
import flare.http.token.NodeToken;
import flare.model.FlareException;
import java.net.URI;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * Sends requests to one remote data node: signs them, repeats them after a restart of the node, and converts failures to
 * {@link DataNodeException}s. It also makes the health checks, which supply the clock offset that tokens need.
 */
final class NodeCaller {

    /** The size limit for JSON responses, well above the size of an inventory page. */
    private static final long MAX_JSON_BYTES = 1 << 20;

    private final ActorSystem system;
    private final UUID uuid;
    private final URI url;
    private final NodeCredentials credentials;
    private final NodeConnections connections;
    private final NodeClock clock;
    private final Duration stallTimeout;

    NodeCaller(
            ActorSystem system,
            UUID uuid,
            URI url,
            NodeCredentials credentials,
            NodeConnections connections,
            DataSettings settings) {
        this.system = system;
        this.uuid = uuid;
        this.url = url;
        this.credentials = credentials;
        this.connections = connections;
        this.clock = new NodeClock(credentials.clock());
        this.stallTimeout = settings.stallTimeout();
    }

    /** Sends a token with the health check, so that a node with a different secret is not reported as healthy. */
    CompletionStage<NodeHealth> health() {
        NodeCall call = NodeCall.HEALTH;
        return translateErrors(
                call,
                retryAfterRestart(() -> signed(call, request(call)).thenCompose(this::requestHealth))
                        .thenApply(response -> checkIdentity(response).health));
    }

    /** Requests the node's health without a token. The response supplies the clock offset needed to issue tokens. */
    private CompletionStage<HealthResponse> identifiedHealth() {
        return translateErrors(NodeCall.HEALTH, unsignedHealth().thenApply(this::checkIdentity));
    }

    private HealthResponse checkIdentity(HealthResponse response) {
        if (!response.health.uuid().equals(uuid)) {
            throw new DataNodeException(
                    Kind.REFUSED, "a different node responds at " + url + ", probably because its disk was replaced");
        }
        return response;
    }

    /** Returns the health of whichever node responds at the URL, without checking its identity. */
    CompletionStage<NodeHealth> observedHealth() {
        return unsignedHealth().thenApply(HealthResponse::health);
    }

    private CompletionStage<HealthResponse> unsignedHealth() {
        return retryAfterRestart(() -> requestHealth(request(NodeCall.HEALTH)));
    }

    /** @param offsetMillis the node's monotonic clock minus the local one */
    private record HealthResponse(NodeHealth health, long offsetMillis) {}

    private CompletionStage<HealthResponse> requestHealth(HttpRequest request) {
        NodeClock.Reading reading = clock.begin();
        return connections
                .probe(request, stallTimeout)
                .thenCompose(this::checkStatus)
                .thenCompose(response -> text(response)
                        .thenApply(body ->
                                new HealthResponse(NodeWire.health(body), reading.end(NodeWire.tokenClock(response)))));
    }

    static HttpRequest request(NodeCall call) {
        return HttpRequest.create(call.target())
                .withMethod(HttpMethods.lookup(call.method()).orElseThrow());
    }

    /** Sends an idempotent request, and retries it after a stale connection or a rejected token. */
    CompletionStage<HttpResponse> sendWithRetry(NodeCall call, HttpRequest request, Duration timeout) {
        return retryAfterRestart(() -> sendOnce(call, request, timeout));
    }

    CompletionStage<HttpResponse> sendOnce(NodeCall call, HttpRequest request, Duration timeout) {
        return signed(call, request)
                .thenCompose(signed ->
                        call.isChunkRead() ? connections.read(signed, timeout) : connections.call(signed, timeout))
                .thenCompose(this::checkStatus);
    }

    private CompletionStage<HttpRequest> signed(NodeCall call, HttpRequest request) {
        return clock.offsetMillis(() -> identifiedHealth().thenApply(HealthResponse::offsetMillis))
                .thenApply(offset -> request.addHeader(RawHeader.create(
                        NodeToken.HEADER,
                        credentials.token(new NodeToken.Call(call.method(), call.target(), uuid), offset))));
    }

    /** Retries once after a stale connection and once after a rejected token. A restart of the node can cause both. */
    private static <T> CompletionStage<T> retryAfterRestart(Supplier<CompletionStage<T>> attempt) {
        return retryIf(
                () -> retryIf(
                        attempt,
                        failure -> failure instanceof NodeConnection.ClosedBeforeResponseException closed
                                && closed.reused()),
                failure -> failure instanceof ErrorResponseException rejected
                        && rejected.error == NodeError.TOKEN_REFUSED);
    }

    private static <T> CompletionStage<T> retryIf(
            Supplier<CompletionStage<T>> attempt, Predicate<Throwable> isTransient) {
        return attempt.get().exceptionallyCompose(failure -> {
            Throwable cause = FlareException.unwrap(failure);
            return isTransient.test(cause) ? attempt.get() : CompletableFuture.failedFuture(cause);
        });
    }

    /** An error response from the node, before it is converted to a {@link DataNodeException}. */
    static final class ErrorResponseException extends RuntimeException {

        final NodeError error;

        ErrorResponseException(NodeError error, String message) {
            super(message);
            this.error = error;
        }
    }

    private CompletionStage<HttpResponse> checkStatus(HttpResponse response) {
        if (response.status().isSuccess()) {
            return CompletableFuture.completedFuture(response);
        }
        NodeError error = response.getHeader(NodeWire.ERROR)
                .flatMap(header -> NodeError.named(header.value()))
                .orElse(NodeError.INTERNAL);
        if (error == NodeError.TOKEN_REFUSED) {
            clock.invalidate();
        }
        return text(response).handle((body, failure) -> {
            if (response.getHeader(NodeWire.ERROR).isEmpty()) {
                throw new ErrorResponseException(
                        error,
                        "HTTP status " + response.status().intValue() + " from a server that is not a Flare data node."
                                + " Check that the URL has the data node's port (flare.data.port)");
            }
            String message = failure == null ? NodeWire.errorMessage(body) : "no message";
            if (error == NodeError.DISK_OFFLINE) {
                throw new DiskOfflineException(message);
            }
            throw new ErrorResponseException(error, response.status().intValue() + " " + error + ": " + message);
        });
    }

    CompletionStage<String> text(HttpResponse response) {
        if (response.entity() instanceof HttpEntity.Strict strict) {
            return CompletableFuture.completedFuture(strict.getData().utf8String());
        }
        return response.entity()
                .withSizeLimit(MAX_JSON_BYTES)
                .getDataBytes()
                .runFold(ByteString.emptyByteString(), ByteString::concat, system)
                .thenApply(ByteString::utf8String);
    }

    /** Converts every failure to a {@link DataNodeException} whose message names the call and the node. */
    <T> CompletionStage<T> translateErrors(NodeCall call, CompletionStage<T> stage) {
        return stage.exceptionallyCompose(failure -> {
            Throwable cause = FlareException.unwrap(failure);
            if (cause instanceof DataNodeException) {
                return CompletableFuture.failedFuture(cause);
            }
            Kind kind = cause instanceof ErrorResponseException rejected ? rejected.error.kind() : Kind.UNREACHABLE;
            return CompletableFuture.failedFuture(new DataNodeException(
                    kind, call.method() + " " + call.target() + " on " + this + ": " + messageOf(cause), cause));
        });
    }

    DataNodeException unreachable(Throwable cause) {
        return cause instanceof DataNodeException known
                ? known
                : new DataNodeException(Kind.UNREACHABLE, "Cannot read from " + this + ": " + messageOf(cause), cause);
    }

    private static String messageOf(Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    @Override
    public String toString() {
        return "data node " + uuid + " at " + url;
    }
}
