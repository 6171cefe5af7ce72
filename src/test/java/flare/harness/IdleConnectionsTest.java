package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import flare.testing.Results;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that idle connections use bounded memory and add little latency to active connections. */
@Tag("full")
class IdleConnectionsTest {

    private static final int IDLE = Integer.getInteger("storm.idle-connections", 10_000);
    private static final int ACTIVE = 200;
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final int ROUNDS = Integer.getInteger("storm.idle-rounds", 3);
    private static final long PHASE_MILLIS = 6_000;
    private static final int MIB = 1024 * 1024;
    private static final long RESIDENT_LIMIT = 1024L * MIB;
    private static final long OTHER_DESCRIPTORS = 800;
    private static final int SPARE_DESCRIPTORS = 10;
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @BeforeEach
    void needsDescriptors() {
        long allowed = ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class)
                .getMaxFileDescriptorCount();
        long needed = OTHER_DESCRIPTORS + IDLE + ACTIVE;
        if (allowed < needed) {
            System.out.printf(
                    "F1 idle connections: SKIPPED, a process may have %d open files, %d are needed (ulimit -Hn)%n",
                    allowed, needed);
        }
        assumeThat(allowed).isGreaterThanOrEqualTo(needed);
    }

    @Test
    void tenThousandIdleConnectionsDoNotSlowDownActiveOnes() throws Exception {
        try (ServerProcess server = new ServerProcess("idle", directory.resolve("data")).jvm("-Xmx512m")) {
            server.start().awaitReady();
            ObjectClient client = new ObjectClient(() -> server.object("/"));
            assertThat(client.put("idle", new byte[1024])).isEqualTo(200);
            assertThat(client.put("active", new byte[16 * 1024])).isEqualTo(200);
            activeFor(server, 2 * PHASE_MILLIS);
            long residentBefore = server.peakResidentBytes();
            int descriptors = server.descriptors();
            Phases alone = new Phases();
            Phases among = new Phases();
            long slowestCrowdMillis = 0;
            for (int round = 1; round <= ROUNDS; round++) {
                alone.add(activeFor(server, PHASE_MILLIS));
                long begin = System.nanoTime();
                try (ConnectionSwarm swarm = idle(server)) {
                    slowestCrowdMillis = Math.max(slowestCrowdMillis, (System.nanoTime() - begin) / 1_000_000);
                    assertThat(server.descriptors()).isGreaterThan(IDLE);
                    among.add(activeFor(server, PHASE_MILLIS));
                    assertThat(ends(swarm)).as("connections ended").isEmpty();
                }
                await().atMost(SETTLE_LIMIT).until(() -> server.descriptors() <= descriptors + SPARE_DESCRIPTORS);
            }
            long resident = server.peakResidentBytes();
            Results.of("F1 idle connections")
                    .with("idle connections", IDLE)
                    .with("all answered within (s)", slowestCrowdMillis / 1e3)
                    .with("clients", ACTIVE)
                    .with("rounds", ROUNDS)
                    .with("reads alone", alone.reads)
                    .with("reads beside them", among.reads)
                    .with("writes alone", alone.writes)
                    .with("writes beside them", among.writes)
                    .with("peak resident (MiB)", resident / MIB)
                    .with("resident before (MiB)", residentBefore / MIB)
                    .with("descriptors before", descriptors)
                    .with("descriptors after", server.descriptors())
                    .record();
            assertThat(alone.failures()).isEmpty();
            assertThat(among.failures()).isEmpty();
            assertThat(resident).isLessThanOrEqualTo(RESIDENT_LIMIT);
        }
    }

    private static final class Phases {
        private final PacedClients.Times reads = new PacedClients.Times();
        private final PacedClients.Times writes = new PacedClients.Times();

        private void add(PacedClients clients) {
            reads.addAll(clients.reads());
            writes.addAll(clients.writes());
        }

        private Map<String, Integer> failures() {
            Map<String, Integer> failures = new TreeMap<>(reads.failures());
            failures.putAll(writes.failures());
            return failures;
        }
    }

    private static PacedClients activeFor(ServerProcess server, long millis) {
        PacedClients clients = new PacedClients(server, ACTIVE, PERIOD, "active", new byte[4 * 1024]);
        try (clients) {
            Sleep.millis(millis);
        }
        return clients;
    }

    /** Opens connections that have each requested the object and received the response. */
    private static ConnectionSwarm idle(ServerProcess server) throws IOException {
        ConnectionSwarm swarm = new ConnectionSwarm(
                server.object("/"),
                IDLE,
                ConnectionSwarm.Behavior.idle("GET /object/idle HTTP/1.1\r\nHost: localhost\r\n\r\n"));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> swarm.connections().stream()
                        .allMatch(member -> member.status().equals("HTTP/1.1 200 OK")));
        return swarm;
    }

    private static Map<String, Integer> ends(ConnectionSwarm swarm) {
        Map<String, Integer> ends = new TreeMap<>();
        for (ConnectionSwarm.Connection member : swarm.connections()) {
            String end = member.end();
            if (end != null) {
                ends.merge(end, 1, Integer::sum);
            }
        }
        return ends;
    }
}
