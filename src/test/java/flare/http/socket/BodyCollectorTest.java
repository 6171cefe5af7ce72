package flare.http.socket;

import static flare.http.socket.BodyCollector.LARGE_ELEMENT_BYTES;
import static flare.http.socket.BodyCollector.SHORT_MESSAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.model.ByteSize;
import flare.util.memory.BufferPool;
import flare.util.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BodyCollectorTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final int HEAD = 500;
    private static final int READ = 64 * 1024;

    private MemoryBudget budget = MemoryBudget.unbounded();
    private Duration maxWait = Duration.ofHours(1);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void joinsAShortMessage() throws Exception {
        assertThat(sizesOf(HEAD, READ, READ, READ, READ)).containsExactly(HEAD + 4 * READ);
    }

    @Test
    void passesTheHeadOfALongMessageAtOnceAndItsBodyInLargeElements() throws Exception {
        assertThat(sizesOf(HEAD, READ, READ, 4 * READ, READ, READ, READ, READ, READ, READ, 1))
                .containsExactly(HEAD, LARGE_ELEMENT_BYTES, 4 * READ, LARGE_ELEMENT_BYTES, 4 * READ + 1);
    }

    @Test
    void holdsNoMoreThanTheBudget() throws Exception {
        budget = new MemoryBudget(new ByteSize(READ + HEAD));

        assertThat(sizesOf(HEAD, READ, READ, READ, READ)).containsExactly(HEAD + 2 * READ, 2 * READ);
    }

    @Test
    void passesAnIncompleteMessageAfterTheWait() throws Exception {
        maxWait = Duration.ofMillis(20);

        ByteString first = Source.single(ByteString.fromString("head"))
                .concat(Source.never())
                .via(new BodyCollector(_ -> 1000, budget, maxWait))
                .runWith(Sink.head(), KIT.system())
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);

        assertThat(first.utf8String()).isEqualTo("head");
    }

    @Test
    void keepsEveryByteOfATruncatedMessageWhileTheTimerFires() throws Exception {
        maxWait = Duration.ofMillis(1);
        Random random = new Random(1);
        int[] sizes = random.ints(40, 1, SHORT_MESSAGE_BYTES / 4).toArray();
        List<ByteString> sent = new ArrayList<>();
        ByteString expected = elements(sizes, sent);

        List<ByteString> passed = Source.from(sent)
                .throttle(1, Duration.ofMillis(2))
                .via(new BodyCollector(_ -> 1000, budget, maxWait))
                .throttle(1, Duration.ofMillis(5))
                .runWith(Sink.seq(), KIT.system())
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);

        assertPassed(passed, expected);
    }

    /** Sends one message in elements of these sizes, and returns the sizes of the resulting elements. */
    private List<Integer> sizesOf(int... sizes) throws Exception {
        List<ByteString> sent = new ArrayList<>();
        ByteString expected = elements(sizes, sent);
        AtomicLong missing = new AtomicLong(expected.size());

        List<ByteString> passed = Source.from(sent)
                .via(new BodyCollector(bytes -> missing.addAndGet(-bytes.size()), budget, maxWait))
                .runWith(Sink.seq(), KIT.system())
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);

        assertPassed(passed, expected);
        return passed.stream().map(ByteString::size).toList();
    }

    /** Adds pooled elements to the list, and returns a copy of their bytes. */
    private static ByteString elements(int[] sizes, List<ByteString> elements) {
        Random random = new Random(2);
        ByteString all = ByteString.emptyByteString();
        for (int size : sizes) {
            byte[] bytes = new byte[size];
            random.nextBytes(bytes);
            elements.add(BufferPool.copyOf(ByteBuffer.wrap(bytes)));
            all = all.concat(ByteString.fromArrayUnsafe(bytes));
        }
        return all;
    }

    private void assertPassed(List<ByteString> passed, ByteString expected) {
        assertThat(passed).allMatch(ByteString::isCompact);
        assertThat(passed.stream().reduce(ByteString::concat).orElseThrow().toArray())
                .isEqualTo(expected.toArray());
        await().atMost(Duration.ofSeconds(30)).until(() -> budget.reserved() == 0);
    }
}
