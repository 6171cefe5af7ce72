package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.http.tls.TlsFiles;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests more clients than fit into the heap, although fewer than any configured limit. */
class SmallHeapTest {

    private static final String OK = "HTTP/1.1 200 OK";
    private static final String REFUSED = "HTTP/1.1 503 Service Unavailable";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Tag("long")
    @Test
    void rejectsExcessClientsWithTinyHeap() throws Exception {
        assertRejectsExcessClients(192, 150, 4_000);
    }

    @Tag("full")
    @Test
    void rejectsExcessClientsAndKeepsRunning() throws Exception {
        assertRejectsExcessClients(256, 300, 8_000);
    }

    private void assertRejectsExcessClients(int heapMebibytes, int readerCount, int idleCount) throws Exception {
        byte[] large = new byte[32 * 1024 * 1024];
        new Random(1).nextBytes(large);
        // Use the launcher's garbage collector, which cannot fill the heap as tightly as the one in other tests.
        try (ServerProcess server = new ServerProcess("small", directory.resolve("data"))
                .jvm("-Xmx" + heapMebibytes + "m", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:G1HeapRegionSize=4m")) {
            server.start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            assertThat(client.put("large", large)).isEqualTo(200);
            assertThat(client.put("small", new byte[1024])).isEqualTo(200);
            int descriptors = server.descriptors();

            ConnectionSwarm.Behavior slow = ConnectionSwarm.Behavior.slowRead(get("large"), Duration.ofSeconds(1), 512);
            try (ConnectionSwarm readers = new ConnectionSwarm(server.object("/"), readerCount, slow)) {
                await().atMost(LIMIT).until(() -> !answers(readers).contains(""));
                assertThat(answers(readers)).containsOnly(OK, REFUSED);
                try (ConnectionSwarm others = new ConnectionSwarm(
                        server.object("/"), idleCount, ConnectionSwarm.Behavior.idle(get("small")))) {
                    await().atMost(LIMIT).until(() -> answers(others).contains(REFUSED) || !server.isAlive());
                    await().during(Duration.ofSeconds(5)).until(server::isAlive);
                    // Besides the rejected connections, more are waiting to be accepted.
                    assertThat(answers(others)).contains(OK, REFUSED).isSubsetOf(OK, REFUSED, "");
                }
            }

            await().atMost(LIMIT).until(() -> server.descriptors() <= descriptors + 10);
            assertThat(client.get("large")).hasValue(large);
        }
    }

    @Tag("full")
    @Test
    void idleHttpsConnectionsDoNotRetainTheirLastResponse() throws Exception {
        byte[] object = new byte[250_000];
        SSLSocketFactory sockets = TlsFiles.trusting("ec.crt").getSocketFactory();
        List<Socket> idle = new ArrayList<>();
        try (ServerProcess server = new ServerProcess("small", directory.resolve("data"))
                .jvm("-Xmx256m")
                .set("flare.http.tls.certificate", TlsFiles.path("ec.crt"))
                .set("flare.http.tls.key", TlsFiles.path("ec.key"))
                .set("flare.http.idle-timeout", "10m")) {
            server.start().awaitReady();
            String put = "PUT /object/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + object.length + "\r\n\r\n";
            // Together, the responses are larger than the heap.
            for (int i = 0; i < 1_200; i++) {
                Socket socket = sockets.createSocket(
                        InetAddress.getLoopbackAddress(), server.ports().http());
                idle.add(socket);
                socket.setTcpNoDelay(true);
                socket.setSoTimeout((int) LIMIT.toMillis());
                socket.getOutputStream().write((i == 0 ? put : get("a")).getBytes(StandardCharsets.US_ASCII));
                socket.getOutputStream().write(object, 0, i == 0 ? object.length : 0);
                byte[] response = socket.getInputStream().readNBytes(i == 0 ? OK.length() : object.length);
                assertThat(response).startsWith(OK.getBytes(StandardCharsets.US_ASCII));
            }
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    private static String get(String key) {
        return "GET /object/" + key + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    private static List<String> answers(ConnectionSwarm swarm) {
        return swarm.connections().stream()
                .map(ConnectionSwarm.Connection::status)
                .distinct()
                .toList();
    }
}
