package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a thousand connections that transfer almost nothing and never close. The server must reject or disconnect them
 * while other clients keep reading.
 */
@Tag("full")
class SlowClientsTest {

    private static final int SLOW = Integer.getInteger("storm.slow-clients", 1_000);
    private static final int OTHERS = 20;
    private static final Duration PERIOD = Duration.ofMillis(50);
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final long CALM_MILLIS = 8_000;
    /** The time in which the server accepts the slow clients and fills their socket buffers. Reported separately. */
    private static final long ARRIVAL_MILLIS = 10_000;

    private static final int HEAP_MIB = 512;
    /** Downloads may use at most five eighths of the heap, and each one holds four buffers of 256 KiB. */
    private static final int MOST_READERS = HEAP_MIB / 8 * 5 * 1024 / 1056;

    private static final int MIB = 1024 * 1024;
    private static final int SPARE_DESCRIPTORS = 10;
    private static final Duration GIVE_UP = Duration.ofMinutes(3);
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);

    /** Slack for the swarm's first step, for accepting a thousand connections, and for a busy machine. */
    private static final long SPARE_MILLIS = 15_000;

    private static final long HEAD_MILLIS = 10_000;
    private static final long BODY_MILLIS = 60_000;
    /** The time that a rejected client has to read the response and close the connection. */
    private static final long LINGER_MILLIS = 10_000;

    @TempDir
    Path directory;

    @Test
    void rejectsHeadersSentByteByByte() throws Exception {
        String head = "GET /object/others HTTP/1.1\r\nHost: localhost\r\nX-Slow: ";
        Observations seen = attack("heads", ConnectionSwarm.Behavior.slowHead(head, TURN));
        assertThat(seen.answers).containsOnlyKeys("HTTP/1.1 400 Bad Request");
        assertThat(seen.answeredMillis).isLessThan(HEAD_MILLIS + SPARE_MILLIS);
        assertThat(seen.failedReads).isEmpty();
        assertThat(seen.failedWrites).isEmpty();
    }

    /**
     * The server admits slow bodies up to its upload limit. Meanwhile it rejects the rest, and other clients' writes
     * too.
     */
    @Test
    void rejectsBodiesBelowMinimumRate() throws Exception {
        String head = "PUT /object/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + MIB + "\r\n\r\n";
        Observations seen = attack("bodies", ConnectionSwarm.Behavior.slowBody(head, TURN, 512));
        assertThat(seen.answers).containsOnlyKeys("HTTP/1.1 400 Bad Request", "HTTP/1.1 503 Service Unavailable");
        assertThat(seen.answeredMillis).isLessThan(BODY_MILLIS);
        assertThat(seen.failedReads).isEmpty();
        assertThat(seen.failedWrites.keySet()).isSubsetOf("status 503");
    }

    /**
     * Downloads are served up to the memory budget and the rest get 503. Other clients can still read smaller objects.
     */
    @Test
    void disconnectsReadersBelowMinimumRate() throws Exception {
        String request = "GET /object/large HTTP/1.1\r\nHost: localhost\r\n\r\n";
        Observations seen = attack("readers", ConnectionSwarm.Behavior.slowRead(request, TURN, 512));
        assertThat(seen.answers).containsOnlyKeys("HTTP/1.1 200 OK", "HTTP/1.1 503 Service Unavailable");
        assertThat(seen.answers.getOrDefault("HTTP/1.1 200 OK", 0)).isLessThanOrEqualTo(MOST_READERS);
        assertThat(seen.failedReads).isEmpty();
        assertThat(seen.failedWrites).isEmpty();
    }

    /**
     * The observations of one run.
     *
     * @param answers the number of responses with each status line
     * @param answeredMillis the time until the last client got its response and reached the end of the stream
     * @param heldMillis the time until the server released the last connection
     */
    private record Observations(
            Map<String, Integer> answers,
            long answeredMillis,
            long heldMillis,
            Map<String, Integer> failedReads,
            Map<String, Integer> failedWrites) {}

    private Observations attack(String what, ConnectionSwarm.Behavior behavior) throws Exception {
        try (ServerProcess server = new ServerProcess("slow", directory.resolve("data")).jvm("-Xmx" + HEAP_MIB + "m")) {
            // A higher minimum rate shortens the test. At the default rate, readers that survive
            // the memory pressure would have ten minutes of credit.
            server.set("flare.session.min-read-rate", "32KiB").start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            assertThat(client.put("others", new byte[64 * 1024])).isEqualTo(200);
            assertThat(client.put("large", new byte[64 * MIB])).isEqualTo(200);
            othersFor(server, CALM_MILLIS);
            PacedClients before = othersFor(server, CALM_MILLIS);
            int descriptors = server.descriptors();
            PacedClients during = others(server);
            long arrivedNanos = System.nanoTime() + ARRIVAL_MILLIS * 1_000_000;
            Observations seen;
            try (ConnectionSwarm swarm = new ConnectionSwarm(server.object("/"), SLOW, behavior)) {
                try (during) {
                    seen = untilAllAreCut(server, swarm, during);
                }
                // The clients still hold their ends of the connections open.
                await().atMost(SETTLE_LIMIT)
                        .untilAsserted(() ->
                                assertThat(server.descriptors()).isLessThanOrEqualTo(descriptors + SPARE_DESCRIPTORS));
            } finally {
                Results.of("F2 others beside slow " + what)
                        .with("reads before", before.reads())
                        .with("writes before", before.writes())
                        .with("reads in the first 10 s", during.reads().dueBefore(arrivedNanos))
                        .with("reads afterwards", during.reads().dueFrom(arrivedNanos))
                        .with("writes meanwhile", during.writes())
                        .with("descriptors before", descriptors)
                        .with("descriptors after", server.descriptors())
                        .with("peak resident (MiB)", server.peakResidentBytes() / MIB)
                        .record();
            }
            Results.of("F2 slow " + what)
                    .with("clients", SLOW)
                    .with("answers", seen.answers)
                    .with("last answer after (s)", seen.answeredMillis / 1e3)
                    .with("last let go after (s)", seen.heldMillis / 1e3)
                    .record();
            assertThat(seen.heldMillis).isLessThan(seen.answeredMillis + LINGER_MILLIS + SPARE_MILLIS);
            return seen;
        }
    }

    private static PacedClients others(ServerProcess server) {
        return new PacedClients(server, OTHERS, PERIOD, "others", new byte[16 * 1024]);
    }

    private static PacedClients othersFor(ServerProcess server, long millis) {
        PacedClients clients = others(server);
        try (clients) {
            Sleep.millis(millis);
        }
        return clients;
    }

    private static Observations untilAllAreCut(ServerProcess server, ConnectionSwarm swarm, PacedClients others)
            throws IOException {
        await().atMost(SETTLE_LIMIT)
                .until(() -> swarm.connections().stream().allMatch(member -> member.address() != null));
        long giveUp = System.nanoTime() + GIVE_UP.toNanos();
        Map<String, Long> open = new TreeMap<>();
        swarm.connections().forEach(member -> open.put(Objects.requireNonNull(member.address()), member.begunNanos()));
        long heldNanos = 0;
        while (!open.isEmpty()) {
            long now = System.nanoTime();
            assertThat(now).as("%d connections are still open", open.size()).isLessThan(giveUp);
            Set<String> held = HeldConnections.of(server.ports().http());
            for (Map.Entry<String, Long> one : Map.copyOf(open).entrySet()) {
                if (!held.contains(one.getKey())) {
                    heldNanos = Math.max(heldNanos, now - one.getValue());
                    open.remove(one.getKey());
                }
            }
            Sleep.millis(200);
        }
        Map<String, Integer> answers = new TreeMap<>();
        long answeredNanos = 0;
        for (ConnectionSwarm.Connection member : swarm.connections()) {
            answers.merge(member.status(), 1, Integer::sum);
            answeredNanos =
                    Math.max(answeredNanos, member.end() == null ? 0 : member.endedNanos() - member.begunNanos());
        }
        return new Observations(
                answers,
                answeredNanos / 1_000_000,
                heldNanos / 1_000_000,
                others.reads().failures(),
                others.writes().failures());
    }
}
