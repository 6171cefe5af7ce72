package flare;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.Settings;
import flare.testing.Seed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs concurrent transfers and aborts some at random points. The buffer pool overwrites every array that they release. */
class BufferReuseTest {

    private static final int CLIENTS = 3;
    private static final int ROUNDS = 2;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data.nodes = 1, copies = 1",
                "data.nodes = 3, copies = 3, write-quorum = 3",
                "data.nodes = 4, copies = 3, write-quorum = 3, coding = \"2+2\""
            })
    void eachTransferSeesOnlyItsOwnBytes(String layout, @TempDir Path directory) throws Exception {
        Settings settings = Settings.load(
                "flare { data-dir = \"%s\", http.port = 0, admin.port = 0, raft.port = 0, data.port = 0, %s }"
                        .formatted(directory, layout));
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (Flare flare = Flare.start(settings)) {
            new Client(flare.objects(), "/reuse", new Random(Seed.VALUE)).put("", new byte[0]);
            for (Future<Boolean> client : threads.invokeAll(IntStream.range(0, CLIENTS)
                    .mapToObj(index -> new Client(flare.objects(), "/reuse/" + index, new Random(Seed.VALUE + index)))
                    .toList())) {
                client.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private record Client(URI server, String path, Random random) implements Callable<Boolean> {

        @Override
        public Boolean call() throws IOException {
            for (int round = 0; round < ROUNDS; round++) {
                byte[] content = new byte[2_000_000 + random.nextInt(4_000_000)];
                random.nextBytes(content);
                try (Socket aborted = send("PUT", "-aborted", "Content-Length: " + content.length + "\r\n")) {
                    aborted.getOutputStream().write(content, 0, random.nextInt(content.length));
                }
                if (round % 2 == 0) {
                    put("", content);
                } else {
                    putAwsChunked(content);
                }
                assertStartsWith(content, random.nextInt(content.length));

                assertStartsWith(content, content.length);
            }
            return true;
        }

        private void putAwsChunked(byte[] content) throws IOException {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            for (int at = 0; at < content.length; ) {
                int length = Math.min(content.length - at, 8192 + random.nextInt(400_000));
                body.write(ascii(Integer.toHexString(length) + "\r\n"));
                body.write(content, at, length);
                body.write(ascii("\r\n"));
                at += length;
            }
            body.write(ascii("0\r\n\r\n"));
            put(
                    "Content-Encoding: aws-chunked\r\nx-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\r\nx-amz-decoded-content-length: "
                            + content.length + "\r\n",
                    body.toByteArray());
        }

        private void put(String headers, byte[] body) throws IOException {
            try (Socket socket = send("PUT", "", headers + "Content-Length: " + body.length + "\r\n")) {
                socket.getOutputStream().write(body);
                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .startsWith("HTTP/1.1 200")
                        .doesNotContain("<Error>");
            }
        }

        private void assertStartsWith(byte[] content, int length) throws IOException {
            try (Socket socket = send("GET", "", "")) {
                InputStream response = socket.getInputStream();
                StringBuilder head = new StringBuilder();
                while (head.indexOf("\r\n\r\n") < 0) {
                    head.append((char) response.readNBytes(1)[0]);
                }
                assertThat(Arrays.mismatch(response.readNBytes(length), Arrays.copyOf(content, length)))
                        .as("first wrong byte of %s, seed %s", head, Seed.VALUE)
                        .isEqualTo(-1);
            }
        }

        private Socket send(String method, String suffix, String headers) throws IOException {
            Socket socket = new Socket(server.getHost(), server.getPort());
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(ascii(method + " " + path + suffix + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                            + headers + "\r\n"));
            return socket;
        }

        private static byte[] ascii(String text) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }
    }
}
