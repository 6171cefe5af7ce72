package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.config.ObjectSettings;
import flare.data.DataNode.PullRequest;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import flare.http.token.SteadyClock;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.testing.SetClock;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends invalid requests to a data node's server over a raw socket. */
@Tag("slow")
class DataNodeServerTest {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(5, 9), 2);
    private static final String PATH = "/chunks/" + CHUNK;
    private static final List<NodeCall> CALLS = List.of(
            NodeCall.put(CHUNK),
            NodeCall.get(CHUNK),
            NodeCall.verify(CHUNK),
            NodeCall.delete(CHUNK, 9),
            NodeCall.inventory(Optional.of(CHUNK), 10),
            NodeCall.EMPTY_TRASH,
            NodeCall.RELEASE_TRASH,
            NodeCall.MEASURE_SYNCS,
            NodeCall.reconstruct(
                    CHUNK,
                    new ReconstructRequest(
                            List.of(new ShardSource(1, 1, new UUID(1, 1), URI.create("http://127.0.0.1:9001"), 77, 5)),
                            77,
                            5,
                            12)),
            NodeCall.pull(
                    CHUNK, new PullRequest(new UUID(1, 1), URI.create("http://127.0.0.1:9001"), 77, 0x80000001, 12)));

    private final NodePort port = new NodePort();

    @AfterEach
    void stop() {
        port.close();
    }

    /** The node itself must never be called. */
    @Test
    void rejectsEveryCallWithoutAMatchingToken() throws IOException {
        for (NodeCall call : CALLS) {
            for (Map.Entry<String, String> wrong : wrongTokens(call).entrySet()) {
                String response = exchange(call.method(), call.target(), wrong.getValue(), "");
                assertThat(status(response))
                        .as("%s %s with %s", call.method(), call.target(), wrong.getKey())
                        .isEqualTo(wrong.getKey().equals("another cluster's") ? 403 : 401);
            }
        }
        assertThat(port.fake.calls).hasValue(0);
        for (NodeCall call : CALLS) {
            String right = port.token(call.method(), call.target());
            assertThat(status(exchange(call.method(), call.target(), right, "")))
                    .isNotIn(401, 403);
        }
    }

    /** Setting the node's wall clock back must not extend the life of a captured token. */
    @Test
    void rejectsAnExpiredTokenRegardlessOfTheWallClock() throws IOException {
        SetClock wall = new SetClock();
        AtomicLong nanos = new AtomicLong();
        port.startAgain(new SteadyClock(wall, nanos::get));
        port.fake.copies.put(CHUNK, new FakeDataNode.Copy(ByteString.fromString("hello"), 0));
        NodeCall call = NodeCall.verify(CHUNK);
        long life = port.settings.tokenTtl().toMillis();
        String captured = NodeToken.issue(
                NodePort.SECRET,
                NodePort.CLUSTER,
                new NodeToken.Call(call.method(), call.target(), port.fake.uuid),
                SetClock.START.toEpochMilli() + life);
        nanos.set(TimeUnit.MILLISECONDS.toNanos(life - 1));
        wall.move(Duration.ofDays(1));
        assertThat(status(exchange(call.method(), call.target(), captured, ""))).isEqualTo(200);
        nanos.set(TimeUnit.MILLISECONDS.toNanos(life));
        wall.move(Duration.ofDays(-2));
        assertThat(status(exchange(call.method(), call.target(), captured, ""))).isEqualTo(401);
    }

    private Map<String, String> wrongTokens(NodeCall call) {
        ClusterSecret otherSecret = ClusterSecret.of("another secret, 32 bytes and more of it");
        long later = System.currentTimeMillis() + 60_000;
        NodeToken.Call own = new NodeToken.Call(call.method(), call.target(), port.fake.uuid);
        Map<String, String> wrong = new LinkedHashMap<>();
        wrong.put("none", "");
        wrong.put("rubbish", "v1.rubbish");
        wrong.put("an expired", NodeToken.issue(NodePort.SECRET, NodePort.CLUSTER, own, later - 60_001));
        wrong.put(
                "one that would live for an hour",
                NodeToken.issue(NodePort.SECRET, NodePort.CLUSTER, own, later + 3_600_000));
        wrong.put("another secret's", NodeToken.issue(otherSecret, NodePort.CLUSTER, own, later));
        wrong.put("another cluster's", NodeToken.issue(NodePort.SECRET, new UUID(6, 6), own, later));
        NodeToken.Call other = new NodeToken.Call(call.method(), call.target(), new UUID(6, 6));
        wrong.put("another node's", NodeToken.issue(NodePort.SECRET, NodePort.CLUSTER, other, later));
        for (NodeCall replayed : CALLS) {
            if (!replayed.method().equals(call.method()) || !replayed.target().equals(call.target())) {
                wrong.put(
                        "that of " + replayed.method() + " " + replayed.target(),
                        port.token(replayed.method(), replayed.target()));
            }
        }
        wrong.put("that of another query", port.token(call.method(), call.target() + "0"));
        wrong.put(
                "that of another chunk", port.token(call.method(), call.target().replace(PATH, "/chunks/0/0") + "?"));
        return wrong;
    }

    /** The request declares 8 MiB but never sends them. */
    @Test
    void rejectsWithoutReadingTheBody() throws IOException {
        assertThat(status(exchange("PUT", PATH, "", "Content-Length: 8388608\r\n")))
                .isEqualTo(401);
        assertThat(port.fake.calls).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/chunks/../../etc/passwd",
                "/chunks/..%2f..%2fetc/0",
                "/chunks/0000000000000005000000000000000%00/0",
                "/chunks/0000000000000005000000000000000G/0",
                "/chunks/0000000000000005000000000000000A/0",
                "/chunks/ffffffffffffffff0000000000000009/0",
                "/chunks/00000000000000050000000000000009",
                "/chunks/00000000000000050000000000000009/",
                "/chunks/00000000000000050000000000000009/-1",
                "/chunks/00000000000000050000000000000009/01",
                "/chunks/00000000000000050000000000000009/99999999999",
                "/chunks/00000000000000050000000000000009/0/",
                "/chunks/00000000000000050000000000000009/0/0",
                "/chunks/00000000000000050000000000000009/0?x=1",
                "/chunks/00000000000000050000000000000009/0?x",
                "/chunks?limit=0",
                "/chunks?limit=10001",
                "/chunks?limit=1e400",
                "/chunks?limit=5&limit=6",
                "/chunks?limit=5&after=..",
                "/chunks"
            })
    void rejectsAnInvalidChunkIdOrQuery(String target) throws IOException {
        assertThat(status(exchange("GET", target, port.token("GET", target), "")))
                .isEqualTo(400);
        assertThat(port.fake.calls).hasValue(0);
    }

    @Test
    void rejectsAnOverlongTarget() throws IOException {
        String target = "/chunks/" + "a".repeat(10 * 1024) + "/0";
        assertThat(status(exchange("GET", target, port.token("GET", target), "")))
                .isIn(400, 414);
        assertThat(port.fake.calls).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"?freed=0", "?freed=-1", "?freed=9223372036854775808", "?freed=", "", "?freed=1&generation=2"})
    void rejectsADeleteWithoutAValidFreedIndex(String query) throws IOException {
        assertThat(status(exchange("DELETE", PATH + query, port.token("DELETE", PATH + query), "")))
                .isEqualTo(400);
        assertThat(port.fake.calls).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bytes=0-1",
                "bytes=1-65535",
                "bytes=65536-65535",
                "bytes=-65536",
                "bytes=0-65535,65536-131071",
                "x",
                "bytes=999999999999999936-"
            })
    void rejectsARangeThatIsNotWholeBlocks(String range) throws IOException {
        assertThat(status(exchange("GET", PATH, port.token("GET", PATH), "Range: " + range + "\r\n")))
                .isEqualTo(400);
        assertThat(port.fake.calls).hasValue(0);
    }

    @Test
    void storesNothingOnAChecksumMismatch() throws IOException {
        ByteString bytes = ByteString.fromString("hello");
        String right = String.format("%08x", FakeDataNode.receipt(bytes).crc32c());
        String headers = "Content-Length: 5\r\n" + NodeWire.CRC32C + ": ";
        assertThat(status(exchange("PUT", PATH, port.token("PUT", PATH), headers + "00000001\r\n", "hello")))
                .isEqualTo(422);
        assertThat(status(exchange("PUT", PATH, port.token("PUT", PATH), headers + "rubbish\r\n", "hello")))
                .isEqualTo(400);
        assertThat(port.fake.copies).isEmpty();
        assertThat(status(exchange("PUT", PATH, port.token("PUT", PATH), headers + right + "\r\n", "hello")))
                .isEqualTo(200);
        assertThat(port.fake.bytes(CHUNK)).isEqualTo(bytes);
    }

    /** The request is rejected based on its declared length alone. */
    @Test
    void rejectsABodyAboveTheMaximumChunkSize() throws IOException {
        long tooLong = ObjectSettings.MAX_CHUNK.bytes() + 1;
        assertThat(status(exchange("PUT", PATH, port.token("PUT", PATH), "Content-Length: " + tooLong + "\r\n")))
                .isEqualTo(413);
        assertThat(status(exchange("PUT", PATH, port.token("PUT", PATH), "Content-Length: 0\r\n")))
                .isEqualTo(400);
        assertThat(port.fake.calls).hasValue(0);
    }

    @Test
    void rejectsABodyOnRequestsOtherThanPut() throws IOException {
        NodeCall pull = CALLS.get(5);
        String nested = "[".repeat(10_000);
        String response = exchange(
                pull.method(),
                pull.target(),
                port.token(pull.method(), pull.target()),
                "Content-Type: application/json\r\nContent-Length: " + nested.length() + "\r\n",
                nested);
        assertThat(status(response)).isEqualTo(400);
        assertThat(port.fake.calls).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/metrics", "/admin", "/debug", "/", "/chunks?limit=1", "/health?x=1", "//health"})
    void servesOnlyHealthWithoutAToken(String target) throws IOException {
        assertThat(status(exchange("GET", target, "", ""))).isEqualTo(401);
    }

    @Test
    void servesHealthToAnyoneWithoutRevealingSecrets() throws IOException {
        String response = exchange("GET", "/health", "", "");
        assertThat(status(response)).isEqualTo(200);
        assertThat(response)
                .contains(port.fake.uuid.toString(), "\"disk\":\"full\"")
                .doesNotContain("secret", System.getProperty("user.dir"));
        assertThat(status(exchange("POST", "/health", "", "Content-Length: 0\r\n")))
                .isEqualTo(405);
    }

    @Test
    void identifiesTheErrorInStatusHeaderAndBody() throws IOException {
        assertThat(exchange("GET", PATH, port.token("GET", PATH), ""))
                .contains("404 Not Found", NodeWire.ERROR + ": NOT_FOUND", "\"kind\":\"NOT_FOUND\"", CHUNK.toString());
        assertThat(status(exchange("PATCH", PATH, port.token("PATCH", PATH), "")))
                .isEqualTo(405);
        assertThat(status(exchange("GET", "/nothing", port.token("GET", "/nothing"), "")))
                .isEqualTo(404);
    }

    /** Nodes of different versions call each other, so these errors must not change. */
    @ParameterizedTest
    @CsvSource({
        "POST, /chunks/ID/0, METHOD_NOT_ALLOWED",
        "GET, /chunks/ID/0/pull, METHOD_NOT_ALLOWED",
        "GET, /chunks/x/pull, METHOD_NOT_ALLOWED",
        "PUT, /chunks, METHOD_NOT_ALLOWED",
        "HEAD, /health, METHOD_NOT_ALLOWED",
        "GET, /trash, METHOD_NOT_ALLOWED",
        "GET, /syncs, METHOD_NOT_ALLOWED",
        "POST, /chunks/x/pull, MALFORMED",
        "POST, /chunks/ID/0/pull, MALFORMED",
        "POST, /chunks/ID/0/reconstruct, MALFORMED",
        "POST, /chunks/ID/0/reconstruct?length=1&crc32c=00000000&generation=1&sources=, MALFORMED",
        "POST, /chunks/ID/0/reconstruct?length=1&crc32c=00000000&generation=1"
                + "&sources=1%2C256%2C1%2C00000000%2C0-0-0-0-1%2Chttp://127.0.0.1:9001, MALFORMED",
        "GET, /chunks/pull, MALFORMED",
        "PATCH, /chunks/x/0, MALFORMED",
        "GET, /chunks/, MALFORMED",
        "GET, /chunks/ID/%30, MALFORMED",
        "GET, /chunks/x/../ID/0, MALFORMED",
        "GET, /chunks/IDa/0, MALFORMED",
        "GET, /health?x=1, MALFORMED",
        "GET, /nothing?x, MALFORMED",
        "GET, /chunksx, NO_SUCH_ROUTE",
        "GET, /%68ealth, NO_SUCH_ROUTE",
        "GET, /x/../health, NO_SUCH_ROUTE",
        "GET, /health/, NO_SUCH_ROUTE",
        "GET, http://x/health, NO_SUCH_ROUTE",
    })
    void routesByTheRawTargetWithStableErrors(String method, String template, NodeError error) throws IOException {
        String target = template.replace("ID", CHUNK.blob().toString());
        String response = exchange(method, target, port.token(method, target), "Content-Length: 0\r\n");
        assertThat(status(response)).isEqualTo(error.status());
        assertThat(response).contains(NodeWire.ERROR + ": " + error);
        assertThat(response.contains("\r\nAllow: ")).isEqualTo(error == NodeError.METHOD_NOT_ALLOWED);
        assertThat(port.fake.calls).hasValue(0);
    }

    /** A truncated or badly framed body must store no copy, and must not be parsed as a second request. */
    @Test
    void storesNothingOfATruncatedBody() throws IOException {
        String token = port.token("PUT", PATH);
        exchange("PUT", PATH, token, "Content-Length: 100\r\n", "hello", true);
        exchange("PUT", PATH, token, "Transfer-Encoding: chunked\r\n", "5\r\nhello\r\n", true);
        String smuggled = exchange(
                "PUT", PATH, token, "Transfer-Encoding: chunked\r\n", "zz\r\nGET /health HTTP/1.1\r\n\r\n", true);
        assertThat(smuggled).doesNotContain("clockMillis");
        await().until(() -> port.fake.putsEnded.get() == port.fake.puts.get());
        assertThat(port.fake.copies).isEmpty();
    }

    private String exchange(String method, String target, String token, String headers) throws IOException {
        return exchange(method, target, token, headers, "");
    }

    private String exchange(String method, String target, String token, String headers, String body)
            throws IOException {
        return exchange(method, target, token, headers, body, false);
    }

    /** Treats a reset as the end of the stream if allowed, because a truncated request may be reset. */
    private static int read(Socket socket, boolean mayBeReset) throws IOException {
        try {
            return socket.getInputStream().read();
        } catch (SocketException e) {
            if (mayBeReset) {
                return -1;
            }
            throw e;
        }
    }

    /** Sends a request and reads until the response is complete or the connection closes. */
    private String exchange(
            String method, String target, String token, String headers, String body, boolean endOfRequests)
            throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.server.port())) {
            socket.setSoTimeout(10_000);
            OutputStream out = socket.getOutputStream();
            String tokenHeader = token.isEmpty() ? "" : NodeToken.HEADER + ": " + token + "\r\n";
            out.write((method + " " + target + " HTTP/1.1\r\nHost: x\r\n" + tokenHeader + headers + "\r\n" + body)
                    .getBytes(StandardCharsets.UTF_8));
            out.flush();
            if (endOfRequests) {
                socket.shutdownOutput();
            }
            StringBuilder response = new StringBuilder();
            while (!whole(response, method)) {
                int read = read(socket, endOfRequests);
                if (read < 0) {
                    break;
                }
                response.append((char) read);
            }
            return response.toString();
        }
    }

    private static boolean whole(StringBuilder response, String method) {
        int end = response.indexOf("\r\n\r\n");
        if (end < 0) {
            return false;
        }
        int at = response.indexOf("Content-Length: ");
        int length = at < 0 || method.equals("HEAD")
                ? 0
                : Integer.parseInt(response.substring(at + 16, response.indexOf("\r\n", at)));
        return response.length() >= end + 4 + length;
    }

    private static int status(String response) {
        assertThat(response).startsWith("HTTP/1.1 ");
        return Integer.parseInt(response.substring(9, 12));
    }
}
