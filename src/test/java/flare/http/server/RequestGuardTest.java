package flare.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.http.GuardHeaders;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the stage in isolation. {@code RequestFramingTest} covers rejected requests over a socket. */
final class RequestGuardTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final String GET = "GET /k HTTP/1.1\r\nHost: x\r\n\r\n";

    private final Drain drain = new Drain();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void unregistersClosedConnections() throws Exception {
        for (int i = 0; i < 20; i++) {
            passed(GET);
        }
        await().atMost(LIMIT).until(() -> drain.listeners() == 0);
    }

    @Test
    void completesIfTheDrainHasAlreadyBegun() throws Exception {
        drain.begin();
        assertThat(passed("")).isEmpty();
    }

    @Test
    void passesOneEmptyLineBeforeARequestAndNoMore() throws Exception {
        assertThat(passed("\r\n" + GET)).startsWith("GET /k").doesNotContain(GuardHeaders.VIOLATION);
        assertThat(passed(GET + "\r\n" + GET)).contains("\r\n\r\nGET /k").doesNotContain(GuardHeaders.VIOLATION);
        assertThat(passed("\r\n\r\n" + GET)).contains(GuardHeaders.VIOLATION);
    }

    @Test
    void readsManyHeadsFromOneElementWithoutCopying() throws Exception {
        // Copying the remaining input for each head would allocate 600 MB here.
        String heads = GET.repeat(8_000);
        Map<Long, Long> before = allocatedByThread();
        assertThat(passed(heads).split("GET /k", -1)).hasSize(8_001);
        long allocated = allocatedByThread().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
        assertThat(allocated).isBetween((long) heads.length(), 200_000_000L);
    }

    @Test
    void announcesTheRestOfABodyUnlessTheClientWaitsForAResponse() throws Exception {
        String head = "PUT /k HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n";

        assertThat(announcedAfter(head + "\r\n123", "4567890", GET)).containsExactly(7L, 0L, 0L);
        assertThat(announcedAfter(head + "EXPECT: 100-continue\r\n\r\n", "123")).containsExactly(0L, 7L);
        assertThat(announcedAfter(head.replace("Content-Length: 10", "Transfer-Encoding: chunked") + "\r\n5\r\n12"))
                .containsExactly(0L);
    }

    private List<Long> announcedAfter(String... sent) throws Exception {
        RequestGuard guard = new RequestGuard(drain, LIMIT, Optional.empty());
        return Source.from(List.of(sent))
                .map(ByteString::fromString)
                .via(guard)
                .map(_ -> guard.announcedBytes())
                .runWith(Sink.seq(), KIT.system())
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    private static Map<Long, Long> allocatedByThread() {
        var threads = (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> threads.getThreadAllocatedBytes(id)));
    }

    private String passed(String sent) throws Exception {
        List<ByteString> pieces = Source.single(ByteString.fromString(sent))
                .via(new RequestGuard(drain, LIMIT, Optional.empty()))
                .runWith(Sink.seq(), KIT.system())
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
        return pieces.stream().map(ByteString::utf8String).collect(Collectors.joining());
    }
}
