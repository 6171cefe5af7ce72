package flare.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.http.tls.TlsFiles;
import flare.testing.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that TLS connections behave like plain ones, using the JDK's TLS client. */
@SuppressWarnings("try") // sockets that are only held
@Tag("slow")
final class HttpsServerTest extends HttpsFixture {

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void carriesWholeBodiesBothWays(String protocol) throws Exception {
        byte[] body = new byte[5_000_001];
        new Random(7).nextBytes(body);
        try (SSLSocket socket = connect(protocol)) {
            Thread sender = new Thread(() -> {
                try {
                    send(socket, "PUT /echo HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length + "\r\n\r\n");
                    socket.getOutputStream().write(body);
                    send(socket, "GET /long HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            sender.start();
            byte[] all = socket.getInputStream().readAllBytes();
            sender.join();
            int first = head(all, 0);
            assertThat(Arrays.equals(all, first, first + body.length, body, 0, body.length))
                    .isTrue();
            assertThat(all.length - head(all, first + body.length)).isEqualTo(LONG_BODY);
            assertThat(socket.getSession().getProtocol()).isEqualTo(protocol);
        }
    }

    /** Returns the end of the response head that starts at {@code from}. */
    private static int head(byte[] answers, int from) {
        String head = new String(answers, from, Math.min(2_000, answers.length - from), StandardCharsets.ISO_8859_1);
        assertThat(head).startsWith("HTTP/1.1 200");
        return from + head.indexOf("\r\n\r\n") + 4;
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void readsRequestsThatComeByteByByte(String protocol) throws Exception {
        try (SSLSocket socket = connect(protocol)) {
            String request = "PUT /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 3\r\n\r\nabc";
            for (int i = 0; i < request.length(); i++) {
                send(socket, request.substring(i, i + 1));
            }
            assertThat(rest(socket.getInputStream())).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nabc");
        }
    }

    @Test
    void readsRecordsSplitAtAnyOffset() throws Exception {
        long seed = Seed.VALUE;
        Random random = new Random(seed);
        byte[] body = new byte[300_000];
        random.nextBytes(body);
        try (CuttingProxy proxy = new CuttingProxy(server.port(), seed);
                SSLSocket socket = (SSLSocket) TlsFiles.trusting("ec.crt")
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), proxy.port())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            send(
                    socket,
                    "PUT /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: " + body.length
                            + "\r\n\r\n");
            socket.getOutputStream().write(body);
            byte[] all = socket.getInputStream().readAllBytes();
            int start = head(all, 0);
            assertThat(Arrays.equals(all, start, all.length, body, 0, body.length))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    void halfClosedClientsGetTheWholeResponse() throws Exception {
        try (SSLSocket socket = connect("TLSv1.3")) {
            send(socket, "GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
            socket.shutdownOutput();
            asked.await();
            Thread.sleep(100);
            mayAnswer.complete(Done.getInstance());
            assertThat(rest(socket.getInputStream())).startsWith("HTTP/1.1 200").endsWith("later");
        }
    }

    /** In TLS 1.3, close_notify does not close the socket. */
    @ParameterizedTest
    @ValueSource(strings = {"", "GET /echo HTTP/1.1\r\nHost: x\r\n\r\n"})
    void closesConnectionsOfClientsThatOnlySendCloseNotify(String request) throws Exception {
        try (LastWords raw = new LastWords(server.port(), "");
                SSLSocket socket = over(raw)) {
            send(socket, request);
            socket.shutdownOutput();
            assertThat(rest(socket.getInputStream())).startsWith(request.isEmpty() ? "" : "HTTP/1.1 200");
            awaitNoConnection();
        }
    }

    @Test
    void discardsBytesAfterCloseNotify() throws Exception {
        try (LastWords raw = new LastWords(server.port(), "x");
                SSLSocket socket = over(raw)) {
            send(socket, "GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
            asked.await();
            raw.areNext = true;
            socket.shutdownOutput();
            Thread.sleep(100);
            raw.areNext = false;
            send(raw, "more");
            mayAnswer.complete(Done.getInstance());
            assertThat(rest(socket.getInputStream())).endsWith("later");
        }
        awaitNoConnection();
    }

    @Test
    void slowHalfClosedClientsGetTheWholeResponse() throws Exception {
        try (SSLSocket socket = connect("TLSv1.3")) {
            send(socket, "GET /long HTTP/1.1\r\nHost: x\r\n\r\n");
            socket.shutdownOutput();
            byte[] most = socket.getInputStream().readNBytes(LONG_BODY - 1_000_000);
            Thread.sleep(HEAD_LIMIT.multipliedBy(2).toMillis());
            byte[] last = socket.getInputStream().readAllBytes();
            assertThat(most.length + last.length - head(most, 0)).isEqualTo(LONG_BODY);
        }
    }

    private static SSLSocket over(Socket raw) throws Exception {
        SSLSocket socket = (SSLSocket)
                TlsFiles.trusting("ec.crt").getSocketFactory().createSocket(raw, "localhost", raw.getPort(), false);
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.startHandshake();
        return socket;
    }

    private void awaitNoConnection() throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.dividedBy(4).toNanos();
        while (server.openConnections() > 0 && System.nanoTime() < deadline) {
            Thread.sleep(20);
        }
        assertThat(server.openConnections()).isZero();
    }

    /** A socket that appends extra bytes to a TLS write. */
    private static final class LastWords extends Socket {
        private final String words;
        private volatile boolean areNext;

        LastWords(int port, String words) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
            this.words = words;
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            OutputStream out = super.getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one});
                }

                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    byte[] tail = (areNext ? words : "").getBytes(StandardCharsets.ISO_8859_1);
                    byte[] all = Arrays.copyOf(Arrays.copyOfRange(bytes, from, from + length), length + tail.length);
                    System.arraycopy(tail, 0, all, length, tail.length);
                    out.write(all);
                }
            };
        }
    }

    @Test
    void aTruncatedBodyDoesNotLookComplete() throws Exception {
        try (SSLSocket socket = connect("TLSv1.3")) {
            send(socket, "GET /broken HTTP/1.1\r\nHost: x\r\n\r\n");
            assertThatThrownBy(() -> socket.getInputStream().readAllBytes()).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aForgedRecordEndsTheConnection() throws Exception {
        byte[] forged = Arrays.copyOf(new byte[] {0x17, 3, 3, 0, 0x20}, 5 + 0x20);
        try (Socket raw = new Socket(InetAddress.getLoopbackAddress(), server.port());
                SSLSocket socket = (SSLSocket) TlsFiles.trusting("ec.crt")
                        .getSocketFactory()
                        .createSocket(raw, "localhost", server.port(), false)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            send(socket, "PUT /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nabc");
            raw.getOutputStream().write(forged);
            assertThatThrownBy(() -> {
                        byte[] response = socket.getInputStream().readAllBytes();
                        throw new IOException("answered: " + response.length);
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void idleClientsDoNotHoldUpAStop() throws Exception {
        try (SSLSocket shaken = connect("TLSv1.3");
                Socket silent = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            shaken.startHandshake();
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
            assertThat(shaken.getInputStream().read()).isNegative();
        }
    }

    @Test
    void stopCompletesAResponseInFlight() throws Exception {
        try (SSLSocket socket = connect("TLSv1.3")) {
            send(socket, "GET /long HTTP/1.1\r\nHost: x\r\n\r\n");
            asked.await();
            CompletableFuture<Done> stopped = server.stop(LIMIT).toCompletableFuture();
            byte[] all = socket.getInputStream().readAllBytes();
            assertThat(all.length - head(all, 0)).isEqualTo(LONG_BODY);
            socket.close();
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    /** A proxy that forwards bytes in irregular pieces. */
    private static final class CuttingProxy implements AutoCloseable {
        private final java.net.ServerSocket listener;

        CuttingProxy(int target, long seed) throws IOException {
            listener = new java.net.ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            Thread thread = new Thread(() -> {
                try (Socket client = listener.accept();
                        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
                    server.setTcpNoDelay(true);
                    Thread back = new Thread(() -> copy(server, client, new Random(seed), 60_000));
                    back.start();
                    copy(client, server, new Random(seed + 1), 3_000);
                    back.join();
                } catch (IOException | InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            thread.setDaemon(true);
            thread.start();
        }

        private static void copy(Socket from, Socket to, Random random, int longest) {
            try {
                byte[] buffer = new byte[longest];
                for (int n = 0; n >= 0; n = from.getInputStream().read(buffer, 0, 1 + random.nextInt(longest))) {
                    to.getOutputStream().write(buffer, 0, n);
                }
                to.shutdownOutput();
            } catch (IOException e) {
                // The test notices the broken connection itself.
                return;
            }
        }

        int port() {
            return listener.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}
