package flare.telemetry.audit;

import static flare.telemetry.audit.AuditLines.awaitTrue;
import static flare.telemetry.audit.AuditLines.fieldValues;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flare.config.InvalidSettingException;
import flare.config.Settings;
import flare.model.ByteSize;
import flare.sync.events.send.RecordingWebhook;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLogTest {

    private final ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();

    @TempDir
    private Path directory;

    private AuditLog start(String settings) throws IOException {
        return AuditLog.start(
                Settings.load("flare.audit { " + settings + " }").audit(),
                directory,
                Optional.empty(),
                new PrintStream(stdout, false, UTF_8),
                metrics,
                Clock.systemUTC());
    }

    private static void write(AuditLog log, int count) {
        for (int i = 0; i < count; i++) {
            log.begin(AuditApi.S3).finish();
        }
    }

    private static List<Long> numbers(String lines) {
        return AuditLines.parse(lines).stream()
                .map(line -> line.get("seq").asLong())
                .toList();
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    private long dropped(String destination) {
        return (long) metrics.get("flare.audit.dropped")
                .tag("destination", destination)
                .counter()
                .count();
    }

    private boolean isFailing(String destination) {
        return metrics.get("flare.audit.failing")
                        .tag("destination", destination)
                        .gauge()
                        .value()
                == 1;
    }

    @Test
    void isOffByDefault() throws IOException {
        assertThat(start("").begin(AuditApi.S3)).isSameAs(AuditEntry.NONE);
        assertThat(metrics.getMeters()).isEmpty();
    }

    @Test
    void numbersConcurrentLinesInOrderAndWritesEachOnce() throws IOException {
        try (AuditLog log = start("stdout = true")) {
            IntStream.range(0, 2000).parallel().forEach(i -> {
                AuditEntry entry = log.begin(AuditApi.S3);
                entry.finish();
                entry.finish();
            });
        }
        assertThat(numbers(stdout.toString(UTF_8))).isEqualTo(upTo(2000));
    }

    @Test
    void keepsTextAsData() throws IOException {
        String key = "a\"}\r\n{\"seq\":1}\\ \u001b[2J \u2028 猫 ${x} $1";
        try (AuditLog log = start("stdout = true")) {
            log.begin(AuditApi.S3)
                    .set(AuditField.KEY, key)
                    .set(AuditField.USER_AGENT, "x".repeat(100_000))
                    .finish();
        }
        assertThat(stdout.toString(UTF_8)).matches("[ -~]+\n");
        JsonNode line = AuditLines.parse(stdout.toString(UTF_8)).get(0);
        assertThat(line.get("key").asText()).isEqualTo(key);
        assertThat(line.get("userAgent").asText()).hasSize(AuditJson.MAX_TEXT_LENGTH + "...".length());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-Amz-Signature=SECRET",
                "X-Amz-Security-%54oken=SECRET",
                "x-amz-server-side-encryption-customer-key=SECRET",
                "a=1&amp;X-Amz-Signature=SECRET",
                "unknown=SECRET&SECRET&%zz=SECRET",
                "versionId=1;X-Amz-Signature=SECRET",
                "versionId=1%26X-Amz-Security-Token%3DSECRET",
                "prefix=a%253FSignature%253DSECRET",
                "url=http://name:SECRET@host.invalid/"
            })
    void omitsSecretsInTheQuery(String query) throws IOException {
        try (AuditLog log = start("stdout = true")) {
            for (AuditApi api : AuditApi.values()) {
                log.begin(api).set(AuditField.QUERY, "partNumber=7&" + query).finish();
            }
        }
        assertThat(stdout.toString(UTF_8)).contains("\"partNumber\":\"7\"").doesNotContain("SECRET");
    }

    @Test
    void showsWhichEventsAnOperatorHasSkipped() throws IOException {
        try (AuditLog log = start("stdout = true")) {
            log.begin(AuditApi.ADMIN)
                    .set(AuditField.QUERY, "bucket=photos&target=app&through=all")
                    .finish();
        }
        assertThat(stdout.toString(UTF_8)).contains("\"target\":\"app\",\"through\":\"all\"");
    }

    @Test
    void rotatesTheFileAndDeletesTheOldest() throws IOException {
        Path file = directory.resolve("logs/audit.log");
        RotatingFile rotating = RotatingFile.open(file, new ByteSize(4), 3);
        for (int i = 1; i <= 7; i++) {
            rotating.write((i + "\n").getBytes(UTF_8));
        }
        assertThat(file).hasContent("7\n");
        assertThat(directory.resolve("logs/audit.log.1")).hasContent("5\n6\n");
        assertThat(directory.resolve("logs/audit.log.2")).hasContent("3\n4\n");
        assertThat(directory.resolve("logs/audit.log.3")).doesNotExist();
    }

    @Test
    void startsANewLineAfterAnIncompleteOne() throws IOException {
        Path file = Files.writeString(directory.resolve("audit.log"), "{\"log\":\"au");
        try (AuditLog log = start("file = \"" + file + "\"")) {
            write(log, 1);
        }
        assertThat(numbers(Files.readAllLines(file).get(1))).containsExactly(1L);
    }

    @Test
    void keepsLinesUntilTheFileIsWritableAgain() throws IOException {
        Path file = directory.resolve("logs/audit.log");
        try (AuditLog log = start("file = \"" + file + "\"")) {
            Files.move(directory.resolve("logs"), directory.resolve("moved"));
            write(log, 3);
            awaitTrue(() -> isFailing("file"));
            Files.createDirectory(directory.resolve("logs"));
            awaitTrue(() -> !isFailing("file"));
        }
        assertThat(numbers(Files.readString(file))).isEqualTo(upTo(3));
    }

    @Test
    void rejectsALinkOrADirectoryAsTheFile() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Files.createFile(directory.resolve("file")));
        for (Path path : List.of(link, directory)) {
            assertThatThrownBy(() -> start("file = \"" + path + "\"")).hasMessageContaining("a directory, a link");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "url = \"ftp://host.invalid/SECRET\"",
                "url = \"host.invalid/SECRET\"",
                "url = \"http://name:SECRET@host.invalid/\"",
                "url = \"http://host.invalid/a SECRET\"",
                "authorization = \"SECRET\\nX: y\""
            })
    void rejectsInvalidWebhookSettingsWithoutShowingThem(String setting) {
        assertThatThrownBy(() -> Settings.load("flare.audit.webhook." + setting))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("flare.audit.webhook.")
                .hasMessageNotContaining("SECRET");
    }

    @Test
    void retriesTheWebhookAndCountsWhatDoesNotFit() throws IOException {
        try (Receiver receiver = new Receiver(503)) {
            try (AuditLog log = start(receiver.settings() + ", queue-size = 2KiB, stdout = true")) {
                write(log, 1);
                awaitTrue(() -> isFailing("webhook"));
                write(log, 99);
                receiver.status = 200;
            }
            assertThat(dropped("webhook")).isBetween(70L, 99L);
            assertThat(numbers(String.join("", receiver.accepted))).isEqualTo(upTo(100 - dropped("webhook")));
            assertThat(receiver.requests).containsOnly("/in Bearer t application/x-ndjson");
            assertThat(numbers(stdout.toString(UTF_8))).hasSize((int) (100 - dropped("stdout")));
        }
    }

    @Test
    void acceptsASuccessStatusWhoseBodyNeverEnds() throws IOException {
        try (RecordingWebhook receiver = new RecordingWebhook();
                AuditLog log = start("webhook { batch-size = 1, url = \"http://" + receiver.authority() + "\" }")) {
            receiver.responder = exchange -> {
                exchange.sendResponseHeaders(200, 5);
                exchange.getResponseBody().flush();
            };
            write(log, 2);
            awaitTrue(() -> receiver.requests.stream()
                    .anyMatch(request -> numbers(request.body()).contains(2L)));
        }
    }

    @Test
    void retriesAfterAFailedThreadStart() {
        Destination destination = new Destination() {
            @Override
            public String name() {
                return "fake";
            }

            @Override
            public int maxLinesPerWrite() {
                return 1;
            }

            @Override
            public void write(byte[] lines) {
                if (!isFailing("fake")) {
                    throw new OutOfMemoryError("no thread");
                }
                stdout.writeBytes(lines);
            }
        };
        LineQueue queue = LineQueue.start(destination, new ByteSize(1), line -> {}, metrics);
        queue.offer(new byte[1]);
        awaitTrue(() -> stdout.size() == 1);
        queue.beginClose();
    }

    @Test
    void followsNoRedirect() throws IOException {
        try (Receiver receiver = new Receiver(307)) {
            try (AuditLog log = start(receiver.settings())) {
                write(log, 2);
                awaitTrue(() -> isFailing("webhook"));
            }
            assertThat(receiver.requests).isNotEmpty().allMatch(request -> request.startsWith("/in "));
            assertThat(dropped("webhook")).isEqualTo(2);
        }
    }

    @Test
    void skipsLinesThatTheWebhookRejects() throws IOException {
        try (Receiver receiver = new Receiver(413)) {
            try (AuditLog log = start(receiver.settings() + ", webhook.batch-size = 1")) {
                write(log, 1);
                awaitTrue(() -> dropped("webhook") == 1);
                receiver.status = 204;
                write(log, 2);
            }
            assertThat(receiver.accepted.stream().map(AuditLogTest::numbers)).containsExactly(List.of(2L), List.of(3L));
            assertThat(receiver.requests).containsOnly("/in Bearer t application/json");
        }
    }

    @Test
    void writesTheFileWhileTheWebhookHangs() throws IOException {
        Path file = directory.resolve("audit.log");
        try (Receiver receiver = new Receiver(Receiver.HANG);
                AuditLog log = start(receiver.settings() + ", webhook.timeout = 200ms, file = \"" + file + "\"")) {
            write(log, 50);
            awaitTrue(() -> isFailing("webhook") && AuditLines.read(file).size() == 50);
            assertThat(fieldValues(AuditLines.read(file).get(49), "log seq api"))
                    .isEqualTo("audit 50 s3");
        }
        assertThat(dropped("webhook")).isEqualTo(50);
    }

    @Test
    void keepsAllRotatedFilesByDefault() throws IOException {
        Path file = directory.resolve("audit.log");
        RotatingFile rotating = RotatingFile.open(
                file, new ByteSize(1), Settings.load("").audit().maxFiles());
        for (int i = 1; i <= 13; i++) {
            rotating.write((i + "\n").getBytes(UTF_8));
        }
        assertThat(directory.resolve("audit.log.12")).hasContent("1\n");
    }

    @Test
    void syncsTheFile() throws IOException {
        Path file = directory.resolve("audit.log");
        RotatingFile rotating = RotatingFile.open(file, new ByteSize(100), 2);
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            rotating.write("1\n".getBytes(UTF_8));
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events).stream().map(event -> event.getString("path")))
                .contains(file.toString(), directory.toString());
    }

    /** The lines overflow the queue, remain in it at the stop, or are rejected. */
    @ParameterizedTest
    @ValueSource(ints = {503, 400})
    void storesTheLinesThatTheWebhookDoesNotGet(int status) throws IOException {
        try (Receiver receiver = new Receiver(status);
                AuditLog log = start(receiver.settings() + ", queue-size = 2KiB")) {
            write(log, 100);
        }
        assertThat(numbers(Files.readString(directory.resolve("audit-undelivered.log"))))
                .containsExactlyInAnyOrderElementsOf(upTo(100));
    }

    @Test
    void deletesTheOldestFilesUntilTheyUseNoMoreSpaceThanIsLeft() throws IOException {
        Path file = directory.resolve("audit.log");
        long size = (long) (Files.getFileStore(directory).getUsableSpace() / 4.5);
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(size);
        }
        for (int i = 1; i <= 29; i++) {
            Files.writeString(directory.resolve("audit.log." + i), "" + i);
        }

        new RotatingFile(file, new ByteSize(size), 0).write("new\n".getBytes(UTF_8));

        // Of 30 full files, 17 remain, and the disk then has space for another 17.
        assertThat(directory.resolve("audit.log.17")).hasContent("16");
        assertThat(directory.toFile().list()).hasSize(18);
    }

    private static final class Receiver implements AutoCloseable {

        static final int HANG = 0;

        final List<String> requests = new CopyOnWriteArrayList<>();
        final List<String> accepted = new CopyOnWriteArrayList<>();
        volatile int status;
        private final HttpServer server;

        Receiver(int status) throws IOException {
            this.status = status;
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", this::handle);
            server.start();
        }

        String settings() {
            return "webhook { url = \"http://127.0.0.1:%d/in\", authorization = \"Bearer t\" }"
                    .formatted(server.getAddress().getPort());
        }

        private void handle(HttpExchange exchange) throws IOException {
            int current = status;
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + exchange.getRequestHeaders().getFirst("Content-Type"));
            if (current / 100 == 2) {
                accepted.add(body);
            }
            if (current != HANG) {
                exchange.getResponseHeaders().add("Location", "/elsewhere");
                exchange.sendResponseHeaders(current, -1);
                exchange.close();
            }
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }
}
