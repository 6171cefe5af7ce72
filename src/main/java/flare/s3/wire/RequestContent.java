package flare.s3.wire;

import flare.auth.sigv4.ChunkedBody;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.RunningChecksum;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The payload of a request, with aws-chunked framing removed. It can be read once. If the payload does not match the
 * signature, the stream fails at the end, so a handler must not commit anything until the stream has completed.
 */
public final class RequestContent {

    private static final int SHA256_BYTES = ChecksumAlgorithm.SHA256.bytes();

    private final RequestBody body;
    private final Binding binding;

    /** The way in which the signature covers the payload. */
    private sealed interface Binding {

        record None() implements Binding {}

        record Hash(byte[] sha256) implements Binding {}

        record Chunks(ChunkedPayload payload) implements Binding {}
    }

    private RequestContent(RequestBody body, Binding binding) {
        this.body = body;
        this.binding = binding;
    }

    public static RequestContent unverified(RequestBody body) {
        return new RequestContent(body, new Binding.None());
    }

    /** Returns content whose stream fails with PAYLOAD_HASH_MISMATCH if the body does not have the given SHA-256. */
    public static RequestContent hashed(RequestBody body, byte[] sha256) {
        if (sha256.length != SHA256_BYTES) {
            throw new IllegalArgumentException(
                    "A SHA-256 hash must have " + SHA256_BYTES + " bytes, but has " + sha256.length);
        }
        return new RequestContent(body, new Binding.Hash(sha256));
    }

    public static RequestContent chunked(RequestBody body, ChunkedBody decoder) {
        return new RequestContent(
                body, new Binding.Chunks(new ChunkedPayload(body.framed(decoder.decodedBytes()), decoder)));
    }

    /** Returns the payload length, if known in advance. Throws ENTITY_TOO_LARGE if it exceeds the size limit. */
    public Optional<Long> length() {
        if (binding instanceof Binding.Chunks chunks) {
            return Optional.of(body.requireWithinLimit(chunks.payload().length()));
        }
        return body.length();
    }

    public ContentType parsedContentType() {
        return body.parsedContentType();
    }

    public Optional<String> contentType() {
        return body.contentType();
    }

    boolean hasTrailers() {
        return binding instanceof Binding.Chunks;
    }

    /** Returns the trailers by lower-case name. Call the supplier only after the payload has ended. */
    Supplier<Map<String, String>> trailers() {
        return binding instanceof Binding.Chunks chunks ? chunks.payload()::trailers : Map::of;
    }

    /** Returns the whole payload if it arrived together with the headers. Throws the same errors as the stream. */
    public Optional<ByteString> buffered() {
        Optional<ByteString> whole = body.buffered();
        if (whole.isPresent() && binding instanceof Binding.Hash hash) {
            RunningChecksum sha256 = RunningChecksum.of(ChecksumAlgorithm.SHA256);
            whole.get().getByteBuffers().forEach(sha256::update);
            require(hash, sha256.finish());
        } else if (whole.isPresent() && binding instanceof Binding.Chunks chunks) {
            return Optional.of(chunks.payload().decodeAll(whole.get()));
        }
        return whole;
    }

    public Source<ByteString, ?> bytes() {
        if (binding instanceof Binding.Hash hash) {
            // Append an empty element to mark the end, so that the hash is checked only if the body completes normally.
            return body.bytes()
                    .map(Optional::of)
                    .concat(Source.single(Optional.<ByteString>empty()))
                    .statefulMapConcat(() -> new Hashing(hash)::next);
        } else if (binding instanceof Binding.Chunks chunks) {
            return chunks.payload().bytes();
        }
        return body.bytes();
    }

    /** Collects a small payload in memory. Fails with ENTITY_TOO_LARGE as soon as it exceeds {@code maxBytes}. */
    public CompletionStage<ByteString> collect(long maxBytes, Materializer materializer) {
        return bytes().runFold(
                        ByteString.emptyByteString(),
                        (received, piece) -> {
                            RequestBody.requireAtMost((long) received.size() + piece.size(), maxBytes);
                            // A piece may be a small slice that keeps a whole network buffer in memory.
                            return received.concat(piece).compact();
                        },
                        materializer);
    }

    private static void require(Binding.Hash hash, byte[] sha256) {
        if (!MessageDigest.isEqual(sha256, hash.sha256())) {
            throw new FlareException(
                    Fault.PAYLOAD_HASH_MISMATCH,
                    "The x-amz-content-sha256 header does not match the SHA-256 of the request body");
        }
    }

    private static final class Hashing {

        private final Binding.Hash hash;
        private final RunningChecksum sha256 = RunningChecksum.of(ChecksumAlgorithm.SHA256);

        Hashing(Binding.Hash hash) {
            this.hash = hash;
        }

        List<ByteString> next(Optional<ByteString> piece) {
            if (piece.isPresent()) {
                piece.get().getByteBuffers().forEach(sha256::update);
                return List.of(piece.get());
            }
            require(hash, sha256.finish());
            return List.of();
        }
    }
}
