package flare.sync.events.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import flare.http.tls.TlsFiles;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.sync.client.Proxies;
import flare.sync.targets.JvmAuthorities;
import flare.sync.targets.SendLimits;
import flare.sync.targets.TargetDefinition;
import flare.sync.targets.TargetOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the senders against mock servers. The compatibility job "targets" uses real brokers. */
@Timeout(60)
@Tag("slow")
class SendersTest {

    private static final EventMessage EVENT =
            new EventMessage("id-1", "photos/a", "{}".getBytes(StandardCharsets.UTF_8));
    private static final Duration SHORT = Duration.ofMillis(300);

    @ParameterizedTest
    @CsvSource({"'', token, Bearer token", "'', Splunk token, Splunk token", "u:p%2B+@, '', Basic dTpwKys="})
    void postsTheEventWithItsIdAndCredentials(String userInfo, String token, String authorization) throws IOException {
        try (RecordingWebhook webhook = new RecordingWebhook()) {
            send(Map.of("url", "http://" + userInfo + webhook.authority() + "/a%20b?c=d", "auth-token", token));

            RecordingWebhook.Request request = webhook.requests.get(0);
            assertThat(request.uri() + " " + request.body()).isEqualTo("/a%20b?c=d {}");
            assertThat(request.headers().getFirst("Authorization")).isEqualTo(authorization);
            assertThat(request.headers().getFirst(EventMessage.ID_HEADER)).isEqualTo("id-1");
        }
    }

    @Test
    void verifiesTheCertificateOfAWebhook() throws Exception {
        HttpsServer https = HttpsServer.create();
        https.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.serving("ec.crt", "ec.key")));
        try (RecordingWebhook webhook = new RecordingWebhook(https)) {
            String url = "https://" + webhook.authority();
            assertThatThrownBy(() -> send(Map.of("url", url))).hasMessageContaining("--ca-file");

            send(Map.of("url", url, "ca", Files.readString(TlsFiles.path("ec.crt"))));
            assertThat(webhook.requests).hasSize(1);
        }
    }

    @Test
    void neverFollowsARedirect() throws IOException {
        try (RecordingWebhook webhook = new RecordingWebhook();
                RecordingWebhook other = new RecordingWebhook()) {
            webhook.responder = exchange -> {
                exchange.getResponseHeaders().add("Location", "http://" + other.authority());
                exchange.sendResponseHeaders(307, -1);
                exchange.close();
            };
            assertThatThrownBy(() -> send(Map.of("url", "http://" + webhook.authority() + "/SECRET")))
                    .hasMessageContaining("status 307. Redirects are not followed")
                    .hasMessageNotContaining("SECRET");
            assertThat(other.requests).isEmpty();
        }
    }

    @Test
    void repeatsARequestOnceIfTheConnectionBreaks() throws IOException {
        try (RecordingWebhook webhook = new RecordingWebhook()) {
            webhook.responder = HttpExchange::close;

            assertThatThrownBy(() -> send(Map.of("url", "http://" + webhook.authority())))
                    .hasMessageContaining("closed the connection");
            assertThat(webhook.requests).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"WEBHOOK, http, auth-token", "KAFKA, kafka, topic", "AMQP, amqp, exchange", "NATS, nats, subject"})
    void timesOutIfTheServerNeverResponds(TargetKind kind, String scheme, String option) throws IOException {
        try (ServerSocket silent = listen();
                Sender sender = Senders.open(
                        target(kind, Map.of("url", scheme + "://127.0.0.1:" + silent.getLocalPort(), option, "x")),
                        SHORT)) {
            assertThatThrownBy(sender.send(EVENT).toCompletableFuture()::join)
                    .hasCauseInstanceOf(SendException.class)
                    .hasMessageFindingMatch("no acknowledgment within|no broker responded");
        }
    }

    @ParameterizedTest
    @CsvSource({"204, false", "200, false", "200, true"})
    void acceptsASuccessStatusWhoseBodyNeverArrives(int status, boolean closes) throws IOException {
        try (ServerSocket server = listen();
                Sender sender = Senders.open(
                        target(TargetKind.WEBHOOK, Map.of("url", "http://127.0.0.1:" + server.getLocalPort())))) {
            CompletionStage<Void> sent = sender.send(EVENT);
            try (Socket socket = server.accept()) {
                new Scanner(socket.getInputStream(), StandardCharsets.UTF_8).findWithinHorizon("\\{}", 0);
                socket.getOutputStream()
                        .write(("HTTP/1.1 " + status + " OK\r\nContent-Length: 5\r\n\r\n")
                                .getBytes(StandardCharsets.UTF_8));
                if (closes) {
                    socket.shutdownOutput();
                }
                assertThat(sent).succeedsWithin(SendLimits.BROKER.timeout());
            }
        }
    }

    @Test
    @Tag("full")
    void closesTheConnectionToAnAmqpBrokerThatStopsReading() throws IOException {
        byte[] largerThanSocketBuffers = ("{}" + " ".repeat(32 << 20)).getBytes(StandardCharsets.UTF_8);
        try (ServerSocket server = listen();
                Sender sender = Senders.open(
                        target(
                                TargetKind.AMQP,
                                Map.of("url", "amqp://127.0.0.1:" + server.getLocalPort(), "exchange", "x")),
                        SendLimits.BROKER.timeout())) {
            CompletionStage<Void> sent = sender.send(new EventMessage("large", "photos/a", largerThanSocketBuffers));
            try (Socket frozen = server.accept()) {
                openAmqpChannel(frozen);
                assertThatThrownBy(sent.toCompletableFuture()::join).hasMessageContaining("no acknowledgment");

                server.setSoTimeout(100);
                await("a new connection")
                        .ignoreException(SocketTimeoutException.class)
                        .untilAsserted(() -> {
                            var _ = sender.send(EVENT);
                            server.accept().close();
                        });
            }
        }
    }

    @Test
    void aPrivateAuthorityForKafkaIsTrustedInAdditionToThePublicOnes() throws IOException {
        String own = Files.readString(TlsFiles.path("ec.crt")).strip();
        Target target =
                target(TargetKind.KAFKA, Map.of("url", "kafka://broker", "topic", "x", "tls", "true", "ca", own));

        assertThat(KafkaPublisher.configure(TargetOptions.of(target), SHORT).get("ssl.truststore.certificates"))
                .asString()
                .contains(own)
                .contains(JvmAuthorities.read());
    }

    @Test
    void kafkaHasTimeToTryASecondBrokerWithinOneSend() {
        Target target = target(TargetKind.KAFKA, Map.of("url", "kafka://broker", "topic", "x"));
        Map<String, Object> config = KafkaPublisher.configure(TargetOptions.of(target), Duration.ofSeconds(10));

        assertThat((Integer) config.get("socket.connection.setup.timeout.ms")).isLessThan(5000);
    }

    /** The responses are a TLS alert, and the greetings of RabbitMQ and of a web server. */
    @ParameterizedTest
    @CsvSource({
        "KAFKA, topic, 1503030002020a, requires --tls",
        "KAFKA, topic, 414d515000000901, Check the port",
        "KAFKA, topic, 48545450, Check the port",
        "AMQP, exchange, 1503030002020a, requires amqps://"
    })
    void reportsAPortWithAnotherProtocol(TargetKind kind, String option, String responseHex, String advice)
            throws IOException {
        try (ServerSocket server = listen();
                Sender sender = Senders.open(
                        target(
                                kind,
                                Map.of("url", kind.label() + "://127.0.0.1:" + server.getLocalPort(), option, "x")),
                        Duration.ofMinutes(1))) {
            CompletionStage<Void> sent = sender.send(EVENT);
            try (Socket socket = server.accept()) {
                socket.getInputStream().skipNBytes(8);
                socket.getOutputStream().write(HexFormat.of().parseHex(responseHex));
                assertThatThrownBy(sent.toCompletableFuture()::join).hasMessageContaining(advice);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "sasl-user"})
    void kafkaRejectsAnOversizedResponseAfterAReconnect(String user) throws Exception {
        try (ServerSocket server = listen()) {
            Target target = target(
                    TargetKind.KAFKA,
                    Map.of("url", "127.0.0.1:" + server.getLocalPort(), "topic", "x", "user", user, "password", user));
            FutureTask<Publisher> connecting =
                    new FutureTask<>(() -> KafkaPublisher.connect(TargetOptions.of(target), Duration.ofHours(1)));
            QueuedSender.newThread(connecting).start();
            announceResponse(server, 100);
            Publisher publisher = connecting.get();
            try {
                server.accept().close();
                announceResponse(server, 20 << 20);
            } finally {
                publisher.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'MSG inbox 1 20000000', 0",
        "'HMSG inbox 1 12 20000000', 0",
        "HMSG a 1 20000000 5, 0",
        "MSG a 1 r 20000000 x, 0",
        "MSG a 1 2000000/, 0",
        "INFO, 1048572"
    })
    void natsRejectsAnOversizedResponse(String start, int padding) throws IOException {
        try (ServerSocket server = listen();
                Sender sender = Senders.open(
                        target(TargetKind.NATS, Map.of("url", "127.0.0.1:" + server.getLocalPort(), "subject", "x")),
                        Duration.ofMinutes(1))) {
            CompletionStage<Void> sent = sender.send(EVENT);
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write((start + " ".repeat(padding) + "\r\n").getBytes(StandardCharsets.UTF_8));
                assertThatThrownBy(sent.toCompletableFuture()::join).hasMessageContaining("response is too large");
            }
        }
    }

    @Test
    void theKafkaProbeTriesTheNextAddressOfAName() throws Exception {
        try (ServerSocket server = listen()) {
            TargetOptions options = TargetOptions.of(
                    target(TargetKind.KAFKA, Map.of("url", "broker:" + server.getLocalPort(), "topic", "x")));
            InetAddress[] addresses = {server.getInetAddress(), server.getInetAddress()};
            FutureTask<?> probing =
                    new FutureTask<>(() -> KafkaResponseGuard.findBroker(options, host -> addresses, 60_000));
            QueuedSender.newThread(probing).start();
            server.accept().close();
            announceResponse(server, 100);

            assertThat(probing.get()).isEqualTo(options.url().server());
        }
    }

    /** Sends only the length of a response, and fails unless the client then closes the connection. */
    private static void announceResponse(ServerSocket server, int length) throws IOException {
        try (Socket socket = server.accept()) {
            socket.setSoTimeout(server.getSoTimeout());
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SSL required by server., the server requires TLS. Add --tls",
        "'#method<channel.close>(reply-code=404, reply-text=NOT_FOUND - no exchange, class-id=60)', NOT_FOUND - no exchange"
    })
    void simplifiesTheMessagesOfLibraries(String message, String expected) {
        TargetOptions options = TargetOptions.of(target(TargetKind.WEBHOOK, Map.of("url", "http://app")));

        assertThat(new FailureText(options, SHORT, new Proxies(Map.of())).describe(new IOException(message)))
                .endsWith(":80: " + expected);
    }

    @Test
    void natsConnectionsShareOnePoolOfDaemonThreads() throws Exception {
        TargetOptions options =
                TargetOptions.of(target(TargetKind.NATS, Map.of("url", "nats://broker", "subject", "x")));
        ExecutorService pool = NatsPublisher.configure(options, SHORT).build().getExecutor();

        assertThat(NatsPublisher.configure(options, SHORT).build().getExecutor())
                .isSameAs(pool);
        assertThat(pool.submit(() -> Thread.currentThread().isDaemon()).get()).isTrue();
    }

    /** Plays the broker's part of the handshake. */
    private static void openAmqpChannel(Socket socket) throws IOException {
        socket.getInputStream().skipNBytes(8);
        respond(socket, 0, 0, "000a000a00090000000000000005504c41494e00000000"); // connection.start with PLAIN
        respond(socket, 1, 0, "000a001e0000000200000000"); // connection.tune
        respond(socket, 2, 0, "000a002900"); // connection.open-ok
        respond(socket, 1, 1, "0014000b00000000"); // channel.open-ok
        respond(socket, 1, 1, "0055000b"); // confirm.select-ok
    }

    private static void respond(Socket socket, int framesToSkip, int channel, String methodHex) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        for (int i = 0; i < framesToSkip; i++) {
            in.skipNBytes(3);
            in.skipNBytes(in.readInt() + 1L);
        }
        socket.getOutputStream()
                .write(HexFormat.of().parseHex("01%04x%08x%sce".formatted(channel, methodHex.length() / 2, methodHex)));
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        server.setSoTimeout(30_000);
        return server;
    }

    @Test
    void recoversFromAFailedThreadStart() {
        AtomicBoolean fails = new AtomicBoolean(true);
        ThreadFactory threads = task -> {
            if (fails.getAndSet(false)) {
                throw new OutOfMemoryError("no thread");
            }
            return QueuedSender.newThread(task);
        };
        CompletableFuture<Publisher> connection = CompletableFuture.failedFuture(new IOException("tried to connect"));
        try (Sender sender = new QueuedSender(connection::get, Duration.ofMinutes(1), Throwable::getMessage, threads)) {
            for (String expected : List.of("no thread", "tried to connect")) {
                assertThatThrownBy(sender.send(EVENT).toCompletableFuture()::join)
                        .hasMessageContaining(expected);
            }
        }
    }

    @Test
    void closesItsConnectionAtTheThreadLimit() {
        AtomicBoolean hasThread = new AtomicBoolean();
        ThreadFactory oneThread = task -> {
            if (hasThread.getAndSet(true)) {
                throw new OutOfMemoryError("no thread");
            }
            return QueuedSender.newThread(task);
        };
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Publisher blocksUntilClosed = new Publisher() {
            @Override
            public void publish(List<PendingSend> sends) {
                sends.forEach(PendingSend::acknowledge);
                closed.join();
            }

            @Override
            public boolean isUsable() {
                return true;
            }

            @Override
            public void close() {
                closed.complete(true);
            }
        };
        try (Sender sender =
                new QueuedSender(() -> blocksUntilClosed, Duration.ofMinutes(1), Throwable::getMessage, oneThread)) {
            sender.send(EVENT).toCompletableFuture().join();
        }
        assertThat(closed).isCompleted();
    }

    @Test
    void boundsItsQueueWhileConnectingAndFailsItWhenClosed() {
        CompletableFuture<Publisher> connection = new CompletableFuture<>();
        Sender sender = new QueuedSender(connection::get, Duration.ofHours(1), Throwable::getMessage);
        List<CompletableFuture<Void>> queued = Stream.generate(
                        () -> sender.send(EVENT).toCompletableFuture())
                .limit(QueuedSender.MAX_QUEUED)
                .toList();

        assertThatThrownBy(sender.send(EVENT).toCompletableFuture()::join).hasMessageContaining("already waiting");
        assertThat(queued).noneMatch(CompletableFuture::isDone);
        sender.close();
        assertThat(queued).allMatch(CompletableFuture::isCompletedExceptionally);
        connection.cancel(false);
    }

    @Test
    void removesSecretsFromTheMessagesOfLibraries() {
        Target target = target(TargetKind.WEBHOOK, Map.of("url", "http://u:pass@app/path"));

        assertThat(new FailureText(TargetOptions.of(target), SHORT, new Proxies(Map.of()))
                        .describe(new IOException("password\n'pass' at app/path")))
                .isEqualTo("Cannot send to http://app:80: password 'REDACTED' at appREDACTED");
    }

    @ParameterizedTest
    @CsvSource({"KAFKA, kafka-clients", "AMQP, amqp-client", "NATS, jnats"})
    void namesAMissingClientLibrary(String kind, String artifact) throws Exception {
        URL[] onlyFlare = {Senders.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader loader = new URLClassLoader(onlyFlare, ClassLoader.getPlatformClassLoader())) {
            Class<?> kinds = loader.loadClass(TargetKind.class.getName());
            Object missing = loader.loadClass(Senders.class.getName())
                    .getMethod("findMissingLibrary", kinds)
                    .invoke(null, kinds.getField(kind).get(null));

            assertThat(missing.toString()).contains(artifact);
            assertThat(Senders.findMissingLibrary(TargetKind.valueOf(kind))).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void waitsForAWebhookThatWorksBeforeItResponds() throws IOException {
        try (RecordingWebhook webhook = new RecordingWebhook()) {
            webhook.responder = exchange -> {
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 11, TimeUnit.SECONDS)
                        .join();
                exchange.sendResponseHeaders(200, -1);
                exchange.close();
            };
            send(Map.of("url", "http://" + webhook.authority()));
            assertThat(webhook.requests).hasSize(1);
        }
    }

    @Test
    void usesTheTimeoutOfTheTarget() throws IOException {
        try (ServerSocket silent = listen()) {
            Map<String, String> options = Map.of("url", "http://127.0.0.1:" + silent.getLocalPort(), "timeout", "2s");
            assertThatThrownBy(() -> send(options)).hasMessageFindingMatch("within 2 s.*--timeout|cannot connect");
        }
    }

    @Test
    void postsThroughTheProxyOfTheEnvironment() throws IOException {
        Target target = target(
                TargetKind.WEBHOOK,
                Map.of("url", "http://hook.invalid:81/events", "auth-token", "abc", "use-proxy", "on"));
        try (RecordingWebhook proxy = new RecordingWebhook();
                Sender sender = Senders.open(
                        target,
                        SendLimits.WEBHOOK.timeout(),
                        new Proxies(Map.of("HTTP_PROXY", "http://u:p@" + proxy.authority())))) {
            sender.send(EVENT).toCompletableFuture().join();
            RecordingWebhook.Request request = proxy.requests.get(0);
            assertThat(request.uri()).isEqualTo("http://hook.invalid:81/events");
            assertThat(request.headers().getFirst("Authorization")).isEqualTo("Bearer abc");
            assertThat(request.headers().getFirst("Proxy-Authorization")).isEqualTo("Basic dTpw");
        }
    }

    @Test
    void ignoresTheProxyVariablesByDefaultAndNamesTheOption() {
        URI url = URI.create("http://app.invalid:3000");
        Proxies proxies = TargetOptions.of(target(TargetKind.WEBHOOK, Map.of("url", url.toString())))
                .selectProxies(new Proxies(Map.of("HTTP_PROXY", "http://u:p@127.0.0.1:3128")));
        assertThat(proxies.select(url)).containsExactly(Proxy.NO_PROXY);
        assertThat(proxies.newRequest(url).build().headers().map()).isEmpty();
        assertThat(proxies.describe(url)).contains("--use-proxy");
    }

    private static void send(Map<String, String> options) {
        try (Sender sender = Senders.open(target(TargetKind.WEBHOOK, options))) {
            sender.send(EVENT).toCompletableFuture().join();
        }
    }

    private static Target target(TargetKind kind, Map<String, String> options) {
        return new TargetDefinition(kind, options).toTarget(new TargetName("test"));
    }
}
