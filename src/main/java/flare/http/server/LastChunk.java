package flare.http.server;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Fails a chunked request body that lacks its final chunk (RFC 9112 section 8). If the connection breaks while there is
 * no demand, Pekko completes the body normally, and the partial upload would be stored as an object.
 */
final class LastChunk {

    private LastChunk() {}

    static HttpRequest required(HttpRequest request) {
        if (!(request.entity() instanceof HttpEntity.Chunked entity)) {
            return request;
        }
        AtomicBoolean received = new AtomicBoolean();
        Source<ByteString, Object> bytes = entity.getChunks()
                .map(chunk -> {
                    received.set(chunk.isLastChunk());
                    return chunk.data();
                })
                .filter(data -> !data.isEmpty())
                // Concatenate lazily, or the check would run before the first chunk arrives.
                .concatLazy(Source.lazySource(() -> received.get() ? Source.empty() : Source.failed(truncated())));
        return request.withEntity(HttpEntities.createChunked(entity.getContentType(), bytes));
    }

    /** Returns the same exception that Pekko raises if the connection breaks while there is demand. */
    private static EntityStreamException truncated() {
        return new EntityStreamException(new ErrorInfo("Entity stream truncation", "the final chunk was not received"));
    }
}
