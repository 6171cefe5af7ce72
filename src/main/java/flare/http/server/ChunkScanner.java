package flare.http.server;

import org.apache.pekko.util.ByteString;

/**
 * A strict parser for the chunked transfer coding (RFC 9112 section 7.1) that re-encodes data as it arrives.
 *
 * <p>This is needed because Pekko's parser buffers each chunk completely and rejects chunks above 1 MiB, while clients
 * send larger ones, sometimes slowly. Chunk extensions and trailers are dropped, which the RFC allows.
 */
final class ChunkScanner {

    private static final ByteString LINE_END = ByteString.fromString("\r\n");
    private static final ByteString LAST = ByteString.fromString("0\r\n\r\n");

    /** Limits chunk sizes to below 2^52 bytes, which prevents overflow. */
    private static final int MAX_SIZE_DIGITS = 13;

    private static final int MAX_LINE_BYTES = 8 * 1024;

    private enum State {
        SIZE,
        EXTENSION,
        SIZE_LF,
        DATA,
        DATA_CR,
        DATA_LF,
        TRAILER_START,
        TRAILER,
        TRAILER_LF,
        END_LF,
        DONE,
        BAD
    }

    private State state = State.SIZE;
    private long size;
    private int digits;
    private int lineBytes;
    private ByteString data = ByteString.emptyByteString();

    boolean isDone() {
        return state == State.DONE;
    }

    boolean isBad() {
        return state == State.BAD;
    }

    /** Consumes input up to the end of the body or the first invalid byte. Returns the number of bytes consumed. */
    int scan(ByteString bytes) {
        int at = 0;
        while (at < bytes.size() && state != State.DONE && state != State.BAD) {
            if (state == State.DATA) {
                int take = (int) Math.min(size, bytes.size() - at);
                data = data.concat(bytes.slice(at, at + take));
                size -= take;
                at += take;
                state = size == 0 ? State.DATA_CR : State.DATA;
            } else {
                state = next(bytes.apply(at));
                at += state == State.BAD ? 0 : 1;
            }
        }
        return at;
    }

    /** Returns the data scanned since the last call as one chunk, followed by the final chunk if the body has ended. */
    ByteString takeRecoded() {
        ByteString recoded = ByteString.emptyByteString();
        if (!data.isEmpty()) {
            // Compact the data, because many tiny chunks would produce a fragmented ByteString that is slow to index.
            recoded = ByteString.fromString(Integer.toHexString(data.size()))
                    .concat(LINE_END)
                    .concat(data.compact())
                    .concat(LINE_END);
            data = ByteString.emptyByteString();
        }
        return isDone() ? recoded.concat(LAST) : recoded;
    }

    private State next(byte b) {
        return switch (state) {
            case SIZE -> inSize(b);
            case EXTENSION -> b == '\r' ? State.SIZE_LF : inLine(b, State.EXTENSION);
            case SIZE_LF -> b != '\n' ? State.BAD : afterSize();
            case DATA_CR -> b == '\r' ? State.DATA_LF : State.BAD;
            case DATA_LF -> b == '\n' ? startSize() : State.BAD;
            case TRAILER_START -> b == '\r' ? State.END_LF : inLine(b, State.TRAILER);
            case TRAILER -> b == '\r' ? State.TRAILER_LF : inLine(b, State.TRAILER);
            case TRAILER_LF -> b == '\n' ? State.TRAILER_START : State.BAD;
            case END_LF -> b == '\n' ? State.DONE : State.BAD;
            case DATA, DONE, BAD -> throw new IllegalStateException("Unexpected byte in state " + state);
        };
    }

    private State inSize(byte b) {
        int digit = Character.digit((char) (b & 0xFF), 16);
        if (digit >= 0 && b > 0) {
            size = size << 4 | digit;
            digits++;
            return digits > MAX_SIZE_DIGITS ? State.BAD : State.SIZE;
        }
        if (digits == 0) {
            return State.BAD;
        }
        return b == '\r' ? State.SIZE_LF : b == ';' ? State.EXTENSION : State.BAD;
    }

    private State inLine(byte b, State line) {
        lineBytes++;
        return b == '\n' || lineBytes > MAX_LINE_BYTES ? State.BAD : line;
    }

    private State afterSize() {
        lineBytes = 0;
        return size == 0 ? State.TRAILER_START : State.DATA;
    }

    private State startSize() {
        digits = 0;
        size = 0;
        return State.SIZE;
    }
}
