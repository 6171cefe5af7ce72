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
 * Fails a chunked request body that lacks its final chunk (RFC 9112 section 8). Pekko completes the body normally if
 * the connection breaks while the handler is not reading, so without this check a partial upload would be stored.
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

    /** Returns the exception that Pekko itself raises if the connection breaks while the handler is reading. */
    private static EntityStreamException truncated() {
        return new EntityStreamException(new ErrorInfo("Entity stream truncation", "the final chunk was not received"));
    }
}
