package flare.s3.wire;

import flare.config.HttpSettings;
import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A request body, readable once through the {@link UploadGuard}. Every code path must read or settle it. */
public final class RequestBody {

    /**
     * The minimum allowance for aws-chunked framing. It exceeds the size of one socket read, so that a framing error is
     * reported by the decoder and not as an oversized body.
     */
    private static final long FRAMING_BYTES = 512 * 1024;

    private final HttpEntity entity;
    private final Headers headers;
    private final HttpSettings limits;
    private final long maxBytes;
    private final BooleanSupplier underPressure;
    private final AtomicLong received = new AtomicLong();
    private final AtomicBoolean opened = new AtomicBoolean();
    private final CompletableFuture<Done> settled = new CompletableFuture<>();

    /** @param underPressure returns true if other uploads need the memory that slow uploads hold */
    public RequestBody(
            HttpEntity entity, Headers headers, HttpSettings limits, long maxBytes, BooleanSupplier underPressure) {
        this.entity = entity;
        this.headers = headers;
        this.limits = limits;
        this.maxBytes = maxBytes;
        this.underPressure = underPressure;
    }

    public static FlareException tooLarge(long bytes, long maxBytes) {
        return new FlareException(
                        Fault.ENTITY_TOO_LARGE,
                        "The request body has " + bytes + " bytes, which exceeds the limit of " + maxBytes + " bytes")
                .with("ProposedSize", bytes)
                .with("MaxSizeAllowed", maxBytes);
    }

    /** Returns the Content-Length, or empty for chunked transfer. Throws ENTITY_TOO_LARGE if it exceeds the limit. */
    Optional<Long> length() {
        return declaredLength().map(this::requireWithinLimit);
    }

    /** Returns the length. Throws ENTITY_TOO_LARGE if it exceeds the limit. */
    long requireWithinLimit(long length) {
        if (length > maxBytes) {
            throw tooLarge(length, maxBytes);
        }
        return length;
    }

    /** Returns the content type as Pekko parsed it. Only forms need it. */
    ContentType parsedContentType() {
        return entity.getContentType();
    }

    /** Returns the Content-Type as sent. Pekko's default for a missing header would break signature verification. */
    public Optional<String> contentType() {
        return headers.first(GuardHeaders.CONTENT_TYPE).or(() -> headers.first("content-type"));
    }

    /** Returns true if the client expects "100 Continue" for an empty body. */
    public boolean expectsContinueWithoutBody() {
        return headers.has("expect") && entity.isKnownEmpty();
    }

    /** Returns the number of body bytes received so far. */
    public long received() {
        return received.get();
    }

    /** Returns the whole body if it arrived together with the headers. */
    Optional<ByteString> buffered() {
        if (entity instanceof HttpEntity.Strict strict) {
            received.set(strict.getData().size());
            return Optional.of(strict.getData());
        }
        return Optional.empty();
    }

    /**
     * Returns an aws-chunked body. The size limit applies to the decoded length ({@link #requireWithinLimit}). The framing may add
     * as many bytes again, which is enough for signed chunks of 128 bytes.
     */
    Source<ByteString, ?> framed(long decodedBytes) {
        return bytes(decodedBytes + Math.max(decodedBytes, FRAMING_BYTES));
    }

    Source<ByteString, ?> bytes() {
        return bytes(maxBytes);
    }

    private Source<ByteString, ?> bytes(long limit) {
        Optional<ByteString> whole = buffered();
        if (whole.isPresent()) {
            return whole.get().isEmpty() ? Source.empty() : Source.single(whole.get());
        }
        // The first materialization gets the body. A consumer can race with {@link #settle}.
        return Source.fromMaterializer((materializer, attributes) -> {
            if (!opened.compareAndSet(false, true)) {
                return Source.<ByteString>failed(new FlareException(
                                Fault.INCOMPLETE_BODY, "The request body has already been read or discarded"))
                        .mapMaterializedValue(none -> (Object) none);
            }
            return guarded(limit);
        });
    }

    private Source<ByteString, Object> guarded(long limit) {
        UploadGuard.Body body = new UploadGuard.Body(declaredLength().orElse(-1L), headers.has("expect"), limit);
        return entity.withoutSizeLimit()
                .getDataBytes()
                .via(new UploadGuard(limits, underPressure, body, received, settled));
    }

    /** Discards the body if nobody has opened it. Completes when the response may be sent. */
    public CompletionStage<Done> settle(Materializer materializer) {
        if (entity.isStrict()) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        if (opened.compareAndSet(false, true)) {
            guarded(maxBytes).runWith(Sink.cancelled(), materializer);
        }
        return settled;
    }

    /** Returns the Content-Length without checking the limit, or empty for chunked transfer. */
    public Optional<Long> declaredLength() {
        return entity.getContentLengthOption().isPresent()
                ? Optional.of(entity.getContentLengthOption().getAsLong())
                : Optional.empty();
    }
}
