package flare.warmup;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.List;

/**
 * One connection, and as little of HTTP as Flare's own answers need. A library's client would take the compiler's time from the
 * server's code.
 */
final class WarmUpClient implements Closeable {

    private static final int ANSWER_MILLIS = 30_000;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int CONTINUE = 100;
    private static final int STATUS_AT = "HTTP/1.1 ".length();
    private static final String LENGTH = "Content-Length: ";

    private final Socket socket;
    private final InputStream in;
    private final byte[] discarded = new byte[BUFFER_BYTES];

    WarmUpClient(URI server) throws IOException {
        socket = new Socket(server.getHost(), server.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(ANSWER_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Throws unless it gets the status that it must. */
    void call(Request request) throws IOException {
        List<byte[]> writes = request.writes();
        for (int i = 0; i < writes.size(); i++) {
            socket.getOutputStream().write(writes.get(i));
            if (i == 0 && request.awaitsContinue()) {
                expect(request, CONTINUE);
            }
        }
        long left = expect(request, request.status());
        while (left > 0 && !request.isAnsweredWithoutBody()) {
            int count = in.read(discarded, 0, (int) Math.min(left, discarded.length));
            if (count < 0) {
                throw new EOFException("the answer to " + request.name() + " broke off");
            }
            left -= count;
        }
    }

    /** Reads a head; answers the length that it announces. */
    private long expect(Request request, int status) throws IOException {
        String first = line();
        if (!first.startsWith(Integer.toString(status), STATUS_AT)) {
            throw new IOException(request.name() + " was answered " + first + ", and not " + status);
        }
        long length = 0;
        for (String line = line(); !line.isEmpty(); line = line()) {
            if (line.startsWith(LENGTH)) {
                length = Long.parseLong(line.substring(LENGTH.length()));
            }
        }
        return length;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection was closed");
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
