package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.telemetry.CrashPoint;
import flare.testing.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows EV2 with real processes: every acknowledged write has its event, and first arrivals are in order for each key. */
@Tag("full")
class NotificationFaultsTest {

    private static final int KILLS = Integer.getInteger("storm.leader-kills", 6);
    private static final int KEYS = 20;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration FAULT_TIME = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    /** Each write has its own size, which identifies its event. */
    private final AtomicInteger lastSize = new AtomicInteger();

    private final Set<String> acknowledgedSizes = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @EnumSource(names = {"EVENT_ACKNOWLEDGED", "BEFORE_EVENT_CURSOR_SAVED"})
    void repeatsEventsAfterACrashBeforeTheCursorIsSaved(CrashPoint point) throws IOException {
        try (EventReceiver hook = new EventReceiver()) {
            try (ServerProcess server = new ServerProcess("armed", directory.resolve("data"))) {
                server.jvm("-Dflare-test.crash-point=" + point + ":3").start().awaitReady();
                subscribe(server, hook);
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> !write(server) && !server.isAlive());
            }
            try (ServerProcess server = new ServerProcess("after", directory.resolve("data"))) {
                verify(server.start().awaitReady(), hook);
            }
            assertThat(hook.accepted).hasSizeGreaterThan(hook.firstArrivals().size());
        }
    }

    @Test
    void survivesLeaderKillsWhileTheWebhookFailsHangsAndRestarts() throws IOException {
        try (EventReceiver hook = new EventReceiver();
                Topology topology = new Topology(directory, 3, 1, 1)) {
            subscribe(topology.start().awaitLeader(), hook);
            ScheduledExecutorService writers =
                    Executors.newScheduledThreadPool(topology.apis().size());
            try {
                for (ServerProcess api : topology.apis()) {
                    var _ = writers.scheduleWithFixedDelay(() -> write(api), 0, 20, TimeUnit.MILLISECONDS);
                }
                for (int kill = 0; kill < KILLS; kill++) {
                    disturbAndKill(topology, hook, kill);
                }
            } finally {
                writers.shutdown();
                await().atMost(LIMIT).until(writers::isTerminated);
            }
            verify(
                    topology.apis().stream()
                            .filter(api -> !Admin.leads(api))
                            .findFirst()
                            .orElseThrow(),
                    hook);
            Results.of("EV2 leader kills")
                    .with("kills", KILLS)
                    .with("acknowledged writes", acknowledgedSizes.size())
                    .with(
                            "repeated events",
                            hook.accepted.size() - hook.firstArrivals().size())
                    .record();
        }
    }

    private static void disturbAndKill(Topology topology, EventReceiver hook, int round) throws IOException {
        int before = hook.accepted.size();
        await().atMost(LIMIT).until(() -> hook.accepted.size() > before + 100);
        switch (round % 3) {
            case 0 -> hook.status = 500;
            case 1 -> hook.status = EventReceiver.HANG;
            default -> hook.restart(FAULT_TIME);
        }
        Sleep.millis(FAULT_TIME.toMillis());
        ServerProcess leader = topology.awaitLeader();
        leader.kill();
        leader.start();
        topology.awaitReady();
        hook.status = 200;
    }

    private static void subscribe(ServerProcess server, EventReceiver hook) throws IOException {
        hook.register(server.admin("/"), "hook", "object");
        assertThat(EventReceiver.subscribe(
                                new ObjectClient(() -> server.object("/")), "object", "arn:minio:sqs::hook:webhook")
                        .body())
                .isEmpty();
    }

    private boolean write(ServerProcess server) {
        int size = lastSize.incrementAndGet();
        try {
            return new ObjectClient(() -> server.object("/")).put("k" + size % KEYS, new byte[size]) == 200
                    && acknowledgedSizes.add(Integer.toString(size));
        } catch (IOException e) {
            // The outcome is unknown, so the write may or may not have an event.
            return false;
        }
    }

    private void verify(ServerProcess server, EventReceiver hook) {
        await().atMost(LIMIT)
                .until(() -> Admin.get(server, "/admin/events")
                        .at("/subscriptions/0/state")
                        .asText()
                        .equals("idle"));
        Set<String> missing = new HashSet<>(acknowledgedSizes);
        assertThat(missing).isNotEmpty();
        Map<String, String> lastSequencers = new HashMap<>();
        for (EventReceiver.Event event : hook.firstArrivals()) {
            String key = event.field("/s3/object/key");
            String sequencer = event.field("/s3/object/sequencer");
            assertThat(sequencer).as("order of %s", key).isGreaterThan(lastSequencers.getOrDefault(key, ""));
            lastSequencers.put(key, sequencer);
            missing.remove(event.field("/s3/object/size"));
        }
        assertThat(missing).as("acknowledged writes without an event").isEmpty();
    }
}
