package flare.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.model.Fault;
import flare.model.FlareException;
import flare.testing.Seed;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class DigestsTest {

    private static ActorSystem system;

    @BeforeAll
    static void start() {
        system = ActorSystem.create("digests");
    }

    @AfterAll
    static void stop() {
        system.terminate();
    }

    private static Pair<CompletionStage<Digests.Summary>, CompletionStage<ByteString>> run(
            Source<ByteString, ?> body, Digests digests) {
        return body.viaMat(digests.flow(), Keep.right())
                .toMat(Sink.fold(ByteString.emptyByteString(), ByteString::concat), Keep.both())
                .run(system);
    }

    private static Object outcome(CompletionStage<?> stage) throws Exception {
        return stage.handle((value, failure) -> {
                    Throwable bare = failure instanceof CompletionException ? failure.getCause() : failure;
                    return bare instanceof FlareException flare ? flare.fault() : failure == null ? value : bare;
                })
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    @Test
    void reportsLengthAndMd5() throws Exception {
        byte[] bytes = BlockCrcsTest.randomBytes(new Random(1), 300_001);
        ByteString body = ByteString.fromArray(bytes);
        Source<ByteString, ?> pieces = Source.from(
                List.of(body.take(10).concat(body.slice(10, 20)), body.slice(20, 200_000), body.drop(200_000)));
        var running = run(pieces, new Digests(true, Optional.of(300_001L), 300_001));
        Digests.Summary summary = (Digests.Summary) outcome(running.first());
        assertThat(summary.length()).isEqualTo(300_001);
        assertThat(summary.md5().orElseThrow())
                .isEqualTo(MessageDigest.getInstance("MD5").digest(bytes));
        assertThat(outcome(running.second())).isEqualTo(body);
    }

    /** The sink overwrites each piece, as the buffer pool may. */
    @Test
    void queuedFlowHashesPiecesInOrderBeforeItPassesThemOn() throws Exception {
        Random random = new Random(Seed.VALUE);
        MessageDigest expected = MessageDigest.getInstance("MD5");
        List<ByteString> pieces = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            byte[] piece = BlockCrcsTest.randomBytes(random, 1 + random.nextInt(random.nextBoolean() ? 100 : 100_000));
            expected.update(piece);
            pieces.add(ByteString.fromArrayUnsafe(piece));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            CompletionStage<Digests.Summary> summary = Source.from(pieces)
                    .viaMat(new Digests(true, Optional.empty(), Long.MAX_VALUE).queuedFlow(8, threads), Keep.right())
                    .to(Sink.foreach(piece -> Arrays.fill(piece.toArrayUnsafe(), (byte) 0)))
                    .run(system);

            assertThat(((Digests.Summary) outcome(summary)).md5()).contains(expected.digest());
        }
    }

    @Test
    void queuedFlowReadsAheadOnlyUpToItsLimit() throws Exception {
        AtomicInteger read = new AtomicInteger();
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        CompletionStage<Digests.Summary> summary = Source.repeat(ByteString.fromArray(new byte[100_000]))
                .take(4)
                .map(piece -> {
                    read.incrementAndGet();
                    return piece;
                })
                .viaMat(new Digests(true, Optional.empty(), Long.MAX_VALUE).queuedFlow(3, tasks::add), Keep.right())
                .to(Sink.ignore())
                .run(system);

        await().during(Duration.ofMillis(200)).until(read::get, count -> count == 3);
        for (int piece = 0; piece < 4; piece++) {
            tasks.take().run();
        }
        assertThat(((Digests.Summary) outcome(summary)).length()).isEqualTo(400_000);
    }

    @Test
    void computesMd5OnlyOnRequest() throws Exception {
        var running = run(Source.empty(), new Digests(false, Optional.empty(), 10));
        assertThat(((Digests.Summary) outcome(running.first())).md5()).isEmpty();
    }

    @Test
    void rejectsBodyThatDiffersFromDeclaredLength() throws Exception {
        for (int length : new int[] {0, 9, 11}) {
            Source<ByteString, ?> body =
                    Source.repeat(ByteString.fromString("x")).take(length);
            var running = run(body, new Digests(true, Optional.of(10L), 100));
            assertThat(outcome(running.first())).isEqualTo(Fault.INCOMPLETE_BODY);
            assertThat(outcome(running.second())).isEqualTo(Fault.INCOMPLETE_BODY);
        }
    }

    @Test
    void rejectsBodyAboveLimit() throws Exception {
        Source<ByteString, ?> body = Source.repeat(ByteString.fromString("x"));
        var running = run(body, new Digests(false, Optional.empty(), 10));
        assertThat(outcome(running.first())).isEqualTo(Fault.ENTITY_TOO_LARGE);
        assertThat(outcome(running.second())).isEqualTo(Fault.ENTITY_TOO_LARGE);
    }

    @Test
    void interruptedBodyIsIncompleteUnlessItHasItsOwnFault() throws Exception {
        var broken = run(Source.failed(new IllegalStateException("reset")), new Digests(false, Optional.empty(), 10));
        assertThat(outcome(broken.first())).isEqualTo(Fault.INCOMPLETE_BODY);
        assertThat(outcome(broken.second())).isEqualTo(Fault.INCOMPLETE_BODY);
        var timedOut = run(
                Source.failed(new FlareException(Fault.REQUEST_TIMEOUT, "too slow")),
                new Digests(false, Optional.empty(), 10));
        assertThat(outcome(timedOut.second())).isEqualTo(Fault.REQUEST_TIMEOUT);
    }
}
