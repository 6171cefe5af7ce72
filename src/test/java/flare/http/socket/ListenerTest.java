package flare.http.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ListenerTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int MAX_OPEN = 4;
    /** More than the kernel buffers of both ends can hold. */
    private static final int MUCH = 48 * 1024 * 1024;

    private static final ActorSystem SYSTEM = ActorSystem.create("sockets");
    private static final ExecutorService CLIENTS = Executors.newCachedThreadPool();

    private final BlockingQueue<SocketConnection> accepted = new LinkedBlockingQueue<>();
    private Duration writeTimeout = Duration.ofMinutes(1);
    private Listener listener;

    @BeforeEach
    void bind() throws IOException {
        listener = bind(0);
    }

    private Listener bind(int port) throws IOException {
        return Listener.bind(
                new InetSocketAddress(LOOPBACK, port),
                new Listener.Rules(16, open -> open < MAX_OPEN, writeTimeout, List.of()),
                accepted::add);
    }

    @AfterEach
    void close() {
        listener.close();
    }

    @AfterAll
    static void stop() {
        CLIENTS.shutdownNow();
        SYSTEM.terminate();
    }

    @Test
    void echoesAllBytesInOrderAtAnySplitAndSpeed() throws Exception {
        List<Future<Boolean>> clients = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Random random = new Random(i);
            clients.add(CLIENTS.submit(() -> isEchoed(random)));
            accepted.take().flow().join(Flow.of(ByteString.class)).run(SYSTEM);
        }
        for (int i = 0; i < clients.size(); i++) {
            assertThat(clients.get(i).get()).as("seed %d", i).isTrue();
        }
    }

    private boolean isEchoed(Random random) throws Exception {
        byte[] sent = new byte[random.nextInt(1 << (8 + random.nextInt(17)))];
        random.nextBytes(sent);
        int longest = Math.max(sent.length / 500, 1 << random.nextInt(20));
        try (Socket socket = connect()) {
            socket.setTcpNoDelay(true);
            Future<?> sending = CLIENTS.submit(() -> {
                for (int at = 0; at < sent.length; ) {
                    int count = Math.min(sent.length - at, 1 + random.nextInt(longest));
                    socket.getOutputStream().write(sent, at, count);
                    at += count;
                }
                socket.shutdownOutput();
                return null;
            });
            byte[] came = socket.getInputStream().readAllBytes();
            sending.get();
            return Arrays.equals(came, sent);
        }
    }

    @Test
    void sendsEverythingToAHalfClosedClientThatReadsLate() throws Exception {
        try (Socket socket = connect()) {
            socket.shutdownOutput();
            CompletionStage<Done> read = run(Source.single(ByteString.fromArrayUnsafe(new byte[MUCH])));
            read.toCompletableFuture().get();

            assertThat(socket.getInputStream().readAllBytes()).hasSize(MUCH);
        }
    }

    @Test
    void freesTheSlotOfAClientThatStopsReading() throws Exception {
        listener.close();
        writeTimeout = Duration.ofMillis(300);
        listener = bind(0);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i <= MAX_OPEN; i++) {
                sockets.add(connect());
                sockets.get(i).shutdownOutput();
                run(Source.single(ByteString.fromArrayUnsafe(new byte[MUCH])));
            }

            // Any of the first clients may be the one whose timeout freed the slot.
            assertThat(sockets.subList(0, MAX_OPEN))
                    .anySatisfy(socket -> assertThatThrownBy(
                                    () -> socket.getInputStream().readAllBytes())
                            .isInstanceOf(SocketException.class));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void keepsReadingAfterItsOutputEnds() throws Exception {
        try (Socket socket = connect()) {
            CompletionStage<ByteString> read = Source.<ByteString>empty()
                    .via(accepted.take().flow())
                    .runFold(ByteString.emptyByteString(), ByteString::concat, SYSTEM);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            socket.getOutputStream().write(new byte[] {1, 2, 3});
            socket.shutdownOutput();

            assertThat(read.toCompletableFuture().get().toArray()).containsExactly(1, 2, 3);
        }
    }

    @Test
    void aFailedStreamResetsItsConnection() throws Exception {
        try (Socket socket = connect()) {
            CompletableFuture<ByteString> second = new CompletableFuture<>();
            run(Source.single(ByteString.fromString("a")).concatLazy(Source.completionStage(second)));
            assertThat(socket.getInputStream().read()).isEqualTo('a');
            second.completeExceptionally(new UncheckedIOException(new IOException("the disk")));

            assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void aClientThatResetsFailsTheStream() throws Exception {
        CompletionStage<Done> read;
        try (Socket socket = connect()) {
            read = run(Source.never());
            socket.setSoLinger(true, 0);
        }

        assertThatThrownBy(() -> read.toCompletableFuture().get()).hasCauseInstanceOf(StreamTcpException.class);
    }

    @Test
    void detectsAResetWithoutDemand() throws Exception {
        CompletionStage<Done> read;
        try (Socket socket = connect()) {
            read = Source.<ByteString>never()
                    .via(accepted.take().flow())
                    .watchTermination((none, ended) -> ended)
                    .to(Sink.never())
                    .run(SYSTEM);
            socket.setSoLinger(true, 0);
        }

        assertThatThrownBy(() -> read.toCompletableFuture().get()).hasCauseInstanceOf(StreamTcpException.class);
    }

    @Test
    void readsLittleAheadOfDemand() throws Exception {
        try (SocketChannel client = SocketChannel.open(new InetSocketAddress(LOOPBACK, listener.port()))) {
            Source.<ByteString>never().via(accepted.take().flow()).runWith(Sink.never(), SYSTEM);
            client.configureBlocking(false);
            ByteBuffer much = ByteBuffer.allocateDirect(MUCH);

            await().during(Duration.ofMillis(500))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> client.write(much) == 0);
            assertThat(much.position()).isLessThan(MUCH / 2);
        }
    }

    @Test
    void discardsInputAfterCancellationSoThatTheClientCanReadTheResponse() throws Exception {
        try (Socket socket = connect()) {
            CompletableFuture<ByteString> answer = new CompletableFuture<>();
            Source.completionStage(answer).via(accepted.take().flow()).runWith(Sink.cancelled(), SYSTEM);
            socket.getOutputStream().write(new byte[MUCH]);
            answer.complete(ByteString.fromString("a"));

            assertThat(socket.getInputStream().read()).isEqualTo('a');
        }
    }

    @Test
    void pausesAcceptingAtTheLimitAndResumesAfterAClose() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i <= MAX_OPEN; i++) {
                sockets.add(connect());
            }
            await().during(Duration.ofMillis(300)).until(() -> accepted.size() == MAX_OPEN);
            accepted.take().abort();

            await().until(() -> accepted.size() == MAX_OPEN);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void releasesThePortAtOnceAndTheThreadAfterTheLastConnection() throws Exception {
        String thread = "flare-port-" + listener.port();
        try (Socket socket = connect()) {
            accepted.take().flow().join(Flow.of(ByteString.class)).run(SYSTEM);
            assertThatThrownBy(() -> bind(listener.port())).isInstanceOf(BindException.class);

            listener.unbind().toCompletableFuture().get(10, TimeUnit.SECONDS);
            bind(listener.port()).close();

            socket.getOutputStream().write('a');
            assertThat(socket.getInputStream().read()).isEqualTo('a');
        }
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(one -> one.getName().equals(thread)));
    }

    @Test
    void closeResetsOpenConnectionsAndFailsTheirStreams() throws Exception {
        try (Socket socket = connect()) {
            CompletionStage<Done> read = run(Source.never());
            listener.close();

            assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
            assertThatThrownBy(() -> read.toCompletableFuture().get()).hasCauseInstanceOf(StreamTcpException.class);
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(LOOPBACK, listener.port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Sends the bytes on the next connection, and completes when all of its input has been read. */
    private CompletionStage<Done> run(Source<ByteString, ?> sent) throws InterruptedException {
        return sent.via(accepted.take().flow()).runWith(Sink.ignore(), SYSTEM);
    }
}
