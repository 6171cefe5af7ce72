package flare.auth.sigv4;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Incremental parser for aws-chunked bodies. It belongs to this package because the framing carries the signatures.
 *
 * <pre>
 *   400;chunk-signature=… CRLF  1,024 bytes CRLF  …  0;chunk-signature=… CRLF  name:value CRLF …  CRLF
 * </pre>
 *
 * The parser buffers at most one line. It is strict: it requires plain hex sizes and CRLF, and rejects other extensions and
 * unexpected trailers. As an exception, a trailer may end with LF followed by CRLF, because a widely used client sends that.
 *
 * <p>This is not HTTP's chunked transfer coding, which looks similar but is decoded by the HTTP layer.
 */
public final class AwsChunkedParser {

    /** Large enough for the chunk size, the extension name and a signature. */
    static final int MAX_CHUNK_LINE_BYTES = 128;

    /** Large enough for the longest trailer name and a Base64-encoded SHA-512 hash. */
    static final int MAX_TRAILER_LINE_BYTES = 1024;

    /** Limits a chunk to less than 2^52 bytes, far more than any client sends. */
    static final int MAX_SIZE_DIGITS = 13;

    private static final String EXTENSION = ";chunk-signature=";
    private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";

    private enum State {
        CHUNK_LINE,
        DATA,
        DATA_END,
        TRAILER_LINE,
        DONE
    }

    private final ChunkedFraming framing;
    private final StringBuilder line = new StringBuilder(MAX_CHUNK_LINE_BYTES);
    private State state = State.CHUNK_LINE;
    /** The position in the encoded body, for error messages. */
    private long offset;

    private long remaining;
    private long decoded;
    private int trailers;
    private boolean afterBareLineFeed;
    private boolean trailerSigned;

    public AwsChunkedParser(ChunkedFraming framing) {
        this.framing = framing;
    }

    /**
     * Parses the next piece of the body. Each event is passed to the sink immediately, so the sink receives all events
     * that precede an error.
     *
     * @throws SignatureRejectedException with MALFORMED_CHUNK, MALFORMED_TRAILER, INCOMPLETE_CHUNKS or
     *     SIGNATURE_MISMATCH
     */
    public void parse(ByteBuffer piece, Consumer<ChunkedEvent> sink) {
        while (piece.hasRemaining()) {
            if (state == State.DATA) {
                data(piece, sink);
            } else {
                step(piece.get(), sink);
                offset++;
            }
        }
    }

    public boolean isDone() {
        return state == State.DONE;
    }

    /** Signals the end of input. Throws {@link SignatureRejectedException} if the body is incomplete. */
    public void finish() {
        if (!isDone()) {
            throw error(SignatureFault.INCOMPLETE_CHUNKS, "The body ended before its last chunk or trailer");
        }
    }

    private void data(ByteBuffer piece, Consumer<ChunkedEvent> sink) {
        int count = (int) Math.min(remaining, piece.remaining());
        sink.accept(new ChunkedEvent.Data(piece.slice(piece.position(), count)));
        piece.position(piece.position() + count);
        offset += count;
        remaining -= count;
        if (remaining == 0) {
            state = State.DATA_END;
        }
    }

    private void step(byte b, Consumer<ChunkedEvent> sink) {
        switch (state) {
            case CHUNK_LINE -> {
                if (endsLine(b, MAX_CHUNK_LINE_BYTES, SignatureFault.MALFORMED_CHUNK)) {
                    chunkLine(takeLine(), sink);
                }
            }
            case DATA_END -> dataEnd(b, sink);
            case TRAILER_LINE -> {
                if (endsLine(b, MAX_TRAILER_LINE_BYTES, SignatureFault.MALFORMED_TRAILER)) {
                    trailerLine(sink);
                }
            }
            case DONE -> throw error(SignatureFault.MALFORMED_CHUNK, "Unexpected data after the end of the body");
            case DATA -> throw new IllegalStateException("Chunk data must not be parsed byte by byte");
        }
    }

    private boolean endsLine(byte b, int maxBytes, SignatureFault malformed) {
        if (b == '\n') {
            return true;
        }
        if (line.length() >= maxBytes) {
            throw error(malformed, "A line is longer than " + maxBytes + " bytes");
        }
        line.append((char) (b & 0xFF));
        return false;
    }

    private String takeLine() {
        int length = line.length();
        if (length == 0 || line.charAt(length - 1) != '\r') {
            throw error(SignatureFault.MALFORMED_CHUNK, "A line does not end with CRLF");
        }
        String text = line.substring(0, length - 1);
        line.setLength(0);
        return text;
    }

    private void chunkLine(String text, Consumer<ChunkedEvent> sink) {
        int end = 0;
        while (end < text.length() && HexFormat.isHexDigit(text.charAt(end))) {
            end++;
        }
        if (end == 0 || end > MAX_SIZE_DIGITS) {
            throw error(
                    SignatureFault.MALFORMED_CHUNK, "The chunk size must be 1 to " + MAX_SIZE_DIGITS + " hex digits");
        }
        long size = Long.parseLong(text.substring(0, end), 16);
        sink.accept(new ChunkedEvent.ChunkBegins(size, signature(text.substring(end))));
        decoded += size;
        if (decoded > framing.decodedBytes() || (size == 0 && decoded < framing.decodedBytes())) {
            throw error(
                    SignatureFault.INCOMPLETE_CHUNKS,
                    "The chunks contain " + (size == 0 ? "" : "at least ") + decoded
                            + " bytes, but x-amz-decoded-content-length is " + framing.decodedBytes());
        }
        remaining = size;
        if (size == 0) {
            sink.accept(new ChunkedEvent.ChunkEnds());
            state = State.TRAILER_LINE;
        } else {
            state = State.DATA;
        }
    }

    private Optional<Signature> signature(String extension) {
        if (!framing.mode().hasSignedChunks()) {
            if (!extension.isEmpty()) {
                throw error(SignatureFault.MALFORMED_CHUNK, "Chunk extensions are not allowed in an unsigned body");
            }
            return Optional.empty();
        }
        if (extension.isEmpty()) {
            throw error(SignatureFault.SIGNATURE_MISMATCH, "A chunk has no signature");
        }
        if (!extension.startsWith(EXTENSION)) {
            throw error(SignatureFault.MALFORMED_CHUNK, "The only allowed chunk extension is chunk-signature");
        }
        return Optional.of(Signature.of(extension.substring(EXTENSION.length())));
    }

    private void dataEnd(byte b, Consumer<ChunkedEvent> sink) {
        line.append((char) (b & 0xFF));
        if (!"\r\n".startsWith(line.toString())) {
            throw error(SignatureFault.INCOMPLETE_CHUNKS, "A chunk is longer than its declared size");
        }
        if (line.length() == 2) {
            line.setLength(0);
            sink.accept(new ChunkedEvent.ChunkEnds());
            state = State.CHUNK_LINE;
        }
    }

    private void trailerLine(Consumer<ChunkedEvent> sink) {
        boolean bareLineFeed = line.length() > 0 && line.charAt(line.length() - 1) != '\r';
        if (bareLineFeed) {
            line.append('\r');
        }
        String text = takeLine();
        if (!text.isEmpty()) {
            trailer(text, sink);
        } else if (!afterBareLineFeed) {
            end(sink);
        }
        afterBareLineFeed = bareLineFeed;
    }

    private void trailer(String text, Consumer<ChunkedEvent> sink) {
        int colon = text.indexOf(':');
        String name = colon < 0 ? "" : text.substring(0, colon).toLowerCase(Locale.ROOT);
        String value = text.substring(colon + 1);
        if (!framing.mode().hasTrailer() || !isName(name) || !isValue(value) || trailerSigned) {
            throw error(SignatureFault.MALFORMED_TRAILER, "A trailer is malformed or unexpected");
        }
        if (name.equals(TRAILER_SIGNATURE)) {
            trailerSigned = true;
            sink.accept(new ChunkedEvent.TrailerSignature(Signature.of(value.strip())));
            return;
        }
        trailers++;
        if (trailers > ChunkedFraming.MAX_TRAILERS) {
            throw error(
                    SignatureFault.MALFORMED_TRAILER,
                    "The body has more than " + ChunkedFraming.MAX_TRAILERS + " trailers");
        }
        sink.accept(new ChunkedEvent.Trailer(name, value.strip()));
    }

    private void end(Consumer<ChunkedEvent> sink) {
        if (framing.mode().hasSignedChunks() && framing.mode().hasTrailer() && !trailerSigned) {
            throw error(SignatureFault.SIGNATURE_MISMATCH, "The trailer has no signature");
        }
        sink.accept(new ChunkedEvent.End());
        state = State.DONE;
    }

    private SignatureRejectedException error(SignatureFault fault, String message) {
        return new SignatureRejectedException(fault, message + " (at byte " + offset + " of the aws-chunked body)");
    }

    private static boolean isName(String text) {
        return !text.isEmpty()
                && text.chars().allMatch(c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-');
    }

    /** Returns true if a trailer value is printable ASCII, so that trimming it cannot hide control characters. */
    private static boolean isValue(String text) {
        return text.chars().allMatch(c -> c >= ' ' && c < 0x7F);
    }
}
