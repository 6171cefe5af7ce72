package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the warm-up leaves no trace in the server's store, metrics or log, except for its own two log lines. */
@Tag("full")
class WarmUpTest {

    private static final Pattern ENDED = Pattern.compile("Warm-up finished after \\d+ s and [1-9]\\d* requests");
    private static final Duration SOON = Duration.ofSeconds(90);

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private Path scratch;

    @BeforeEach
    void needsFreeSpace() throws IOException {
        FileStore disk = Files.getFileStore(directory);
        assumeTrue(disk.getUsableSpace() - disk.getTotalSpace() / 20 > 5L << 30, "a warm-up needs 4 GiB of disk");
        scratch = directory.resolve("server/.warm-up-scratch");
    }

    private ServerProcess server() {
        return new ServerProcess("server", directory.resolve("server"))
                .jvm("-Xmx768m")
                .set("flare.warm-up.when", "idle");
    }

    @Test
    void warmsUpBeforeReadinessWithoutTouchingServerState() throws Exception {
        Path disk = directory.resolve("disk");
        try (ServerProcess server = server()) {
            server.set("flare.warm-up.when", "start")
                    .set("flare.warm-up.limit", "4s")
                    .set("flare.data.dirs.0", disk)
                    .set("flare.s3.root-access-key", "root")
                    .set("flare.s3.root-secret-key", "a secret of the test")
                    .start();
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> get(server.admin("/health/ready")).contains("is warming up"));
            server.awaitReady();

            String log = server.log();
            assertThat(log).containsPattern(ENDED).doesNotContain("WARN", "ERROR", "feature level");
            assertThat(log.lines().filter(line -> line.matches(".*Opened metadata session \\d+")))
                    .hasSize(1);
            assertThat(scratch).doesNotExist();
            assertThat(get(server.admin("/metrics"))).doesNotContain("PutObject", "warm-up");
            try (Stream<Path> files = Files.walk(disk)) {
                assertThat(files.filter(Files::isRegularFile))
                        .noneMatch(file -> file.startsWith(disk.resolve("chunks"))
                                || file.toString().endsWith(".pack"));
            }
        }
    }

    @Test
    void warmsUpOnAScratchClusterAndRemovesIt() throws Exception {
        try (ServerProcess server = server()) {
            server.set("flare.warm-up.when", "start")
                    .set("flare.warm-up.limit", "3s")
                    .set("flare.warm-up.cluster", true)
                    .start();
            await().atMost(SOON).until(() -> Files.exists(scratch.resolve("warm-up-3/data-1/chunks")));
            await().atMost(SOON).until(() -> ENDED.matcher(server.log()).find());
            server.awaitReady();

            assertThat(server.log()).doesNotContain("Warm-up aborted");
            assertThat(scratch).doesNotExist();
            assertThat(get(server.admin("/metrics"))).doesNotContain("PutObject", "warm-up");
        }
    }

    @Test
    void servesStopsAndSurvivesKillDuringWarmUp() throws Exception {
        try (ServerProcess server = server()) {
            server.start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            byte[] kept = new Body(1, 20_000).bytes();
            assertThat(client.put("kept", kept)).isEqualTo(200);
            await().atMost(SOON).until(() -> Files.exists(scratch.resolve("data-1/packs")));
            assertThat(client.get("kept")).contains(kept);

            assertThat(server.stop()).isZero();
            assertThat(scratch).doesNotExist();
            assertThat(server.log()).doesNotContain("Warm-up aborted", "ERROR");

            server.start().awaitReady();
            await().atMost(SOON).until(() -> Files.exists(scratch.resolve("meta")));
            server.kill();
            server.set("flare.warm-up.when", "never").start().awaitReady();

            await().atMost(SOON).until(() -> !Files.exists(scratch));
            assertThat(client.get("kept")).contains(kept);
        }
    }

    @Test
    void doesNotWarmUpDuringUpload() throws Exception {
        try (ServerProcess server = server()) {
            server.set("flare.warm-up.limit", "1s").start();
            URI object = server.object("/");
            await().atMost(SOON)
                    .pollInterval(Duration.ofMillis(20))
                    .ignoreExceptions()
                    .until(() -> !get(object).isEmpty());
            try (Socket upload = new Socket(object.getHost(), object.getPort())) {
                upload.getOutputStream()
                        .write("PUT /object/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\nx"
                                .getBytes(StandardCharsets.US_ASCII));
                await().during(Duration.ofSeconds(6))
                        .atMost(SOON)
                        .until(() -> !server.log().contains("Warming up"));
            }
            await().atMost(SOON).untilAsserted(() -> assertThat(server.log()).contains("Warm-up finished"));
        }
    }

    private String get(URI url) throws Exception {
        return http.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
