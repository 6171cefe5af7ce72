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

/** A request body that can be read only once. Every code path must either read it or call {@link #settle}. */
public final class RequestBody {

    /**
     * The minimum number of extra bytes allowed for aws-chunked framing. It exceeds the size of one socket read, so
     * that the decoder can report a framing error before the body is rejected as too large.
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

    /** @param underPressure returns true if memory for uploads is scarce */
    public RequestBody(
            HttpEntity entity, Headers headers, HttpSettings limits, long maxBytes, BooleanSupplier underPressure) {
        this.entity = entity;
        this.headers = headers;
        this.limits = limits;
        this.maxBytes = maxBytes;
        this.underPressure = underPressure;
    }

    static FlareException tooLarge(long bytes, long maxBytes) {
        return new FlareException(
                        Fault.ENTITY_TOO_LARGE,
                        "The request body has " + bytes + " bytes, which exceeds the limit of " + maxBytes + " bytes")
                .with("ProposedSize", bytes)
                .with("MaxSizeAllowed", maxBytes);
    }

    public static void requireAtMost(long bytes, long maxBytes) {
        if (bytes > maxBytes) {
            throw tooLarge(bytes, maxBytes);
        }
    }

    /** Returns the Content-Length, if any. Throws ENTITY_TOO_LARGE if the length exceeds the size limit. */
    Optional<Long> length() {
        return declaredLength().map(this::requireWithinLimit);
    }

    long requireWithinLimit(long length) {
        requireAtMost(length, maxBytes);
        return length;
    }

    ContentType parsedContentType() {
        return entity.getContentType();
    }

    /**
     * Returns the Content-Type as the client sent it. Pekko's parsed value is not used, because Pekko substitutes a
     * default for a missing header, and that would break signature verification.
     */
    public Optional<String> contentType() {
        return headers.first(GuardHeaders.CONTENT_TYPE).or(() -> headers.first("content-type"));
    }

    public boolean expectsContinueWithoutBody() {
        return headers.has("expect") && entity.isKnownEmpty();
    }

    /** Runs the action when a streamed body has been read to its end, or has failed. */
    public void onEnd(Runnable action) {
        var _ = settled.thenRun(action);
    }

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
     * Returns the raw bytes of an aws-chunked body. The size limit applies to the decoded length
     * ({@link #requireWithinLimit}). The raw body may be twice as long, which leaves room for the framing of signed
     * chunks as small as 128 bytes.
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
        // Only the first reader gets the body, because settle() may be discarding it concurrently.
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

    /** Discards the body if it has not been opened. The returned stage completes when the response may be sent. */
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
