package flare.http.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectorTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration LONG = Duration.ofMinutes(1);

    private static SocketConnection connect(ServerSocket server, Duration timeout) {
        return connect(new InetSocketAddress(LOOPBACK, server.getLocalPort()), timeout);
    }

    private static SocketConnection connect(InetSocketAddress address, Duration timeout) {
        return Connector.connect(address, timeout, LONG).toCompletableFuture().join();
    }

    /** The selector thread ends after each connection, so this also tests that it starts again. */
    @Test
    void connectsAndClosesRepeatedly() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            for (int number = 0; number < 100; number++) {
                SocketConnection connection = connect(server, LONG);
                try (Socket accepted = server.accept()) {
                    connection.write(ByteString.fromInts(number));
                    connection.close();
                    assertThat(accepted.getInputStream().readAllBytes()).containsExactly(number);
                }
            }
        }
    }

    @Test
    void reportsARefusedConnection() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(LOOPBACK, 0));
            assertThatThrownBy(() -> connect(new InetSocketAddress(LOOPBACK, notListening.getLocalPort()), LONG))
                    .hasCauseInstanceOf(ConnectException.class);
        }
    }

    @Test
    void reportsAnUnresolvedHost() {
        assertThatThrownBy(() -> connect(InetSocketAddress.createUnresolved("nowhere.invalid", 1), LONG))
                .hasCauseInstanceOf(UnknownHostException.class)
                .hasMessageContaining("nowhere.invalid");
    }

    @Test
    void timesOutIfTheAcceptQueueIsFull() throws IOException {
        List<SocketConnection> queued = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            assertThatThrownBy(() -> {
                        while (queued.size() < 100) {
                            queued.add(connect(server, Duration.ofMillis(200)));
                        }
                    })
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(SocketTimeoutException.class);
        } finally {
            queued.forEach(SocketConnection::abort);
        }
    }
}
