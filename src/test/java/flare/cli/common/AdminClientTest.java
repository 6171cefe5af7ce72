package flare.cli.common;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdminClientTest {

    @Test
    void distinguishesUnresponsiveServerFromUnreachableServer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = "http://127.0.0.1:" + silent.getLocalPort();
            AdminClient client = new AdminClient(url, Optional::empty, "", false);

            assertThatThrownBy(() -> client.open(
                            "/admin/status", HttpRequest.newBuilder().timeout(Duration.ofSeconds(3))))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining(url + " accepted the connection but did not respond within 3 s");
        }
    }
}
