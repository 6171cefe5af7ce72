package flare.http.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMessage;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Handles a connection's requests strictly one at a time, and ignores requests after a response that closes the
 * connection (RFC 9112 section 9.6). Pekko alone would start a pipelined request while the previous response body is
 * still being sent. That request would then hold its resources until the client has read the previous body.
 */
final class RequestSequencer {

    private volatile CompletionStage<Done> previousSent = CompletableFuture.completedStage(Done.getInstance());

    /** Calls the handler after the previous response has ended, unless that response closes the connection. */
    CompletionStage<HttpResponse> next(HttpRequest request, Supplier<CompletionStage<HttpResponse>> handler) {
        return previousSent.thenCompose(done -> handler.get()).thenApply(response -> {
            CompletableFuture<Done> sent = new CompletableFuture<>();
            previousSent = sent;
            if (isLast(request, response)) {
                return response;
            }
            if (response.entity().isStrict()) {
                sent.complete(Done.getInstance());
                return response;
            }
            return watched(response, sent);
        });
    }

    /** Returns true while a streamed response is being sent, and after a response that closes the connection. */
    boolean isSending() {
        return !previousSent.toCompletableFuture().isDone();
    }

    private static boolean isLast(HttpRequest request, HttpResponse response) {
        boolean old = request.protocol().equals(HttpProtocols.HTTP_1_0);
        return has(request, "close") || has(response, "close") || (old && !has(request, "keep-alive"));
    }

    private static boolean has(HttpMessage message, String option) {
        return message.getHeader("connection").stream()
                .flatMap(header -> Stream.of(header.value().split(",")))
                .anyMatch(given -> given.strip().equalsIgnoreCase(option));
    }

    private static HttpResponse watched(HttpResponse response, CompletableFuture<Done> sent) {
        Flow<ByteString, ByteString, NotUsed> watching =
                Flow.fromGraph(new ResponseCompletion(bytes -> sent.complete(Done.getInstance())));
        ResponseEntity entity = response.entity();
        // Preserve the Content-Length, which transformEntityDataBytes would drop.
        return entity.getContentLengthOption().isPresent()
                ? response.withEntity(HttpEntities.create(
                        entity.getContentType(),
                        entity.getContentLengthOption().getAsLong(),
                        entity.getDataBytes().via(watching)))
                : response.transformEntityDataBytes(watching);
    }
}
