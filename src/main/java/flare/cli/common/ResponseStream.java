package flare.cli.common;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A response body that fails if a read waits too long for data. The HTTP client's own timeout only covers the time
 * until the headers arrive.
 */
public final class ResponseStream extends FilterInputStream {

    private final HttpClient client;
    private final String server;
    private final Duration idleTimeout;

    /** @param server the server's name for error messages */
    public ResponseStream(InputStream bytes, HttpClient client, String server, Duration idleTimeout) {
        super(bytes);
        this.client = client;
        this.server = server;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** Throws {@link CommandFailedException} if no data arrives in time. */
    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        CompletableFuture<Void> idle =
                new CompletableFuture<Void>().orTimeout(idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
        var _ = idle.whenComplete((result, timeout) -> {
            if (timeout != null) {
                abort();
            }
        });
        try {
            return in.read(into, offset, length);
        } catch (IOException e) {
            if (idle.isCompletedExceptionally()) {
                throw new CommandFailedException(
                        ExitCode.UNREACHABLE,
                        server + " started to respond but has sent nothing for "
                                + Text.duration(idleTimeout.toSeconds())
                                + ". The server is stuck or the connection is lost.");
            }
            throw e;
        } finally {
            idle.complete(null);
        }
    }

    /** Closes the stream so that the blocked read fails. */
    private void abort() {
        try {
            in.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            super.close();
        } finally {
            // An unreferenced HttpClient may shut down before the response is complete.
            Reference.reachabilityFence(client);
        }
    }
}
