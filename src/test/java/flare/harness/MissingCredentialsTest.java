package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a store that had root credentials and is started without them. */
@Tag("slow")
class MissingCredentialsTest {

    private static final String WARNING = "this store had root credentials";
    private static final String DIRECT = "HTTP/1.1\r\nHost: localhost:8000";
    private static final List<String> PROXIED = List.of(
            DIRECT + "\r\nX-Forwarded-For: 192.0.2.1",
            DIRECT + "\r\nForwarded: for=192.0.2.1",
            "HTTP/1.1\r\nHost: s3.example.com",
            "HTTP/1.0\r\nHost: 127.0.0.1");

    @TempDir
    Path root;

    @Test
    void warnsAndRejectsProxiedRequestsOnBothPorts() throws IOException {
        Path directory = root.resolve("store");
        try (EmbeddedServer open = new EmbeddedServer(directory, "flare.data.nodes = 3")) {
            assertThat(open.objects.put("a", new byte[1])).isEqualTo(200);
            assertThat(get(open.flare.objects().resolve("/object/a"), PROXIED.get(0)))
                    .contains(" 200 OK");
            assertThat(open.admin("/admin/status").body()).doesNotContain(WARNING);
        }
        new EmbeddedServer(
                        directory,
                        "flare { data.nodes = 3, s3.root-access-key = admin, s3.root-secret-key = password }")
                .close();

        try (ServerProcess server =
                new ServerProcess("server", directory).start().awaitReady()) {
            for (URI url :
                    List.of(server.object("/object/a"), server.admin("/admin/status"), server.admin("/console/"))) {
                for (String head : PROXIED) {
                    assertThat(get(url, head)).as("%s %s", url, head).contains(" 403 Forbidden", "through a proxy");
                }
            }
            assertThat(get(server.object("/object/a"), DIRECT)).contains(" 200 OK");
            assertThat(get(server.admin("/admin/status"), DIRECT)).contains(WARNING);
            await().atMost(Duration.ofSeconds(45))
                    .untilAsserted(() -> assertThat(server.log()).contains("  WARNING     " + WARNING));
        }
    }

    private static String get(URI url, String versionAndHeaders) throws IOException {
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout(60_000);
            String request = "GET " + url.getPath() + " " + versionAndHeaders + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
