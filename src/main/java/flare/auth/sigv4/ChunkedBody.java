package flare.auth.sigv4;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes an aws-chunked body and verifies its signatures. A chunk may be too large to buffer, so its bytes are
 * returned before its signature is verified. Callers must not commit anything until {@link #finish} has returned. Not
 * thread-safe.
 */
public final class ChunkedBody {

    private final ChunkedFraming framing;
    private final AwsChunkedParser parser;
    private final @Nullable ChunkSignatures signatures;
    private final Map<String, String> trailers = new LinkedHashMap<>();
    private @Nullable Signature claimed;

    private ChunkedBody(ChunkedFraming framing, @Nullable ChunkSignatures signatures) {
        this.framing = framing;
        this.parser = new AwsChunkedParser(framing);
        this.signatures = signatures;
    }

    /** Creates a decoder that verifies chunk signatures if the request's payload mode has them. */
    public static ChunkedBody of(VerifiedRequest request) {
        ChunkedFraming framing = ChunkedFraming.of(request.payload().mode(), request.request());
        return new ChunkedBody(framing, framing.mode().hasSignedChunks() ? request.chunkSignatures() : null);
    }

    /** Creates a decoder for an unauthenticated request. It parses chunk signatures but does not verify them. */
    public static ChunkedBody unverified(ChunkedFraming framing) {
        return new ChunkedBody(framing, null);
    }

    public long decodedBytes() {
        return framing.decodedBytes();
    }

    /**
     * Decodes the next piece of the body and returns the object data in it. The results are views of {@code piece}.
     *
     * @throws SignatureRejectedException if the body is malformed or a signature does not match
     */
    public List<ByteBuffer> decode(ByteBuffer piece) {
        List<ByteBuffer> decoded = new ArrayList<>();
        parser.parse(piece, event -> onEvent(event, decoded));
        return decoded;
    }

    /** Checks that the body is complete and returns the trailers by lower-case name. */
    public Map<String, String> finish() {
        parser.finish();
        return Map.copyOf(trailers);
    }

    private void onEvent(ChunkedEvent event, List<ByteBuffer> decoded) {
        switch (event) {
            case ChunkedEvent.Data data -> {
                if (signatures != null) {
                    signatures.update(data.bytes().duplicate());
                }
                decoded.add(data.bytes());
            }
            case ChunkedEvent.ChunkBegins begins -> claimed = begins.signature().orElse(null);
            case ChunkedEvent.ChunkEnds _ -> {
                if (signatures != null && claimed != null) {
                    signatures.verifyChunk(claimed);
                }
            }
            case ChunkedEvent.Trailer trailer -> add(trailer);
            case ChunkedEvent.TrailerSignature trailer -> {
                if (signatures != null) {
                    signatures.verifyTrailer(lines(), trailer.signature());
                }
            }
            case ChunkedEvent.End _ -> {
                if (trailers.size() < framing.trailers().size()) {
                    throw new SignatureRejectedException(
                            SignatureFault.MALFORMED_TRAILER,
                            "The request declared the trailers " + framing.trailers() + " but sent "
                                    + trailers.keySet());
                }
            }
        }
    }

    private void add(ChunkedEvent.Trailer trailer) {
        if (!framing.trailers().contains(trailer.name()) || trailers.put(trailer.name(), trailer.value()) != null) {
            throw new SignatureRejectedException(
                    SignatureFault.MALFORMED_TRAILER,
                    "The trailer " + trailer.name() + " is duplicated or not declared in x-amz-trailer");
        }
    }

    private String lines() {
        StringBuilder lines = new StringBuilder();
        trailers.forEach(
                (name, value) -> lines.append(name).append(':').append(value).append('\n'));
        return lines.toString();
    }
}
