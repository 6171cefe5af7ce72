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
 * Has a connection's requests handled one after the other, and none behind the last answer (RFC 9112 section 9.6). Pekko passes on
 * the next one, of a client that did not wait, once it has the head of the answer before: what is opened for it would wait as long as
 * the client takes for that answer's body.
 */
final class RequestSequencer {

    private volatile CompletionStage<Done> over = CompletableFuture.completedStage(Done.getInstance());

    /** Asks the handler when all of the answer before has been sent, or was broken off; never, where the connection ends with that. */
    CompletionStage<HttpResponse> next(HttpRequest request, Supplier<CompletionStage<HttpResponse>> handler) {
        return over.thenCompose(done -> handler.get()).thenApply(response -> {
            CompletableFuture<Done> sent = new CompletableFuture<>();
            over = sent;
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

    /** Returns true from the start of a streamed response until its last byte was passed on, and after the last response. */
    boolean isSending() {
        return !over.toCompletableFuture().isDone();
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
        // Of a known length it stays so.
        return entity.getContentLengthOption().isPresent()
                ? response.withEntity(HttpEntities.create(
                        entity.getContentType(),
                        entity.getContentLengthOption().getAsLong(),
                        entity.getDataBytes().via(watching)))
                : response.transformEntityDataBytes(watching);
    }
}
