package flare.s3.wire;

import flare.auth.sigv4.ChunkedBody;
import flare.auth.sigv4.SignatureRejectedException;
import flare.util.memory.BufferPool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Decodes an aws-chunked body and verifies its signatures.
 *
 * <pre>
 *   request body ──► ChunkedBody ──decoded bytes──► checksums, chunker, …
 * </pre>
 *
 * Bytes are emitted before their chunk's signature is verified, because a chunk may not fit in memory. This is safe:
 * the stream completes only if every signature is valid, and nothing is committed before it completes.
 * The stream can be run only once.
 */
final class ChunkedPayload {

    /** Tiny chunks remain separate elements, so that the chunker copies them together. */
    private static final int MAX_JOINED_CHUNKS = 16;

    private final Source<ByteString, ?> body;
    private final ChunkedBody decoder;
    private volatile Optional<Map<String, String>> trailers = Optional.empty();

    ChunkedPayload(Source<ByteString, ?> body, ChunkedBody decoder) {
        this.body = body;
        this.decoder = decoder;
    }

    /** Returns the declared length of the decoded data. {@link #bytes} fails if the actual length differs. */
    long length() {
        return decoder.decodedBytes();
    }

    Source<ByteString, ?> bytes() {
        // Append an empty element to mark the end, so that the final check runs only if the body completes normally.
        return body.map(Optional::of).concat(Source.single(Optional.empty())).mapConcat(this::step);
    }

    /** Returns the trailers by lower-case name. They are available once {@link #bytes} has completed. */
    Map<String, String> trailers() {
        return trailers.orElseThrow(
                () -> new IllegalStateException("The trailers are not available before the body has ended"));
    }

    /** Decodes a body that is already in memory. Throws the same errors as {@link #bytes}. */
    ByteString decodeAll(ByteString whole) {
        ByteString decoded = ByteString.emptyByteString();
        for (ByteString part : step(Optional.of(whole))) {
            decoded = decoded.concat(part);
        }
        step(Optional.empty());
        return decoded;
    }

    private List<ByteString> step(Optional<ByteString> piece) {
        try {
            if (piece.isPresent()) {
                return decode(piece.get());
            }
            trailers = Optional.of(decoder.finish());
            return List.of();
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    private List<ByteString> decode(ByteString piece) {
        List<ByteString> decoded = new ArrayList<>();
        for (ByteBuffer bytes : decoder.decode(ByteBuffer.wrap(piece.toArrayUnsafe()))) {
            decoded.add(ByteString.fromArrayUnsafe(
                    bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()));
        }
        if (decoded.isEmpty() || decoded.size() > MAX_JOINED_CHUNKS) {
            return decoded;
        }
        return List.of(BufferPool.replace(
                piece, decoded.stream().reduce(ByteString::concat).orElseThrow()));
    }
}
