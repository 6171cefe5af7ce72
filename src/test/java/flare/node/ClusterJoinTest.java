package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.PeerCalls;
import flare.background.repair.JoinReport;
import flare.http.token.NodeToken;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ClusterJoinTest {

    private static final UUID FIRST = new UUID(0, 1);
    private static final UUID SECOND = new UUID(0, 2);
    private static final URI URL = URI.create("https://data1.test:9000");

    private final Map<UUID, URI> disks = new HashMap<>(Map.of(FIRST, URL));
    private final Map<String, Exception> failures = new HashMap<>();
    private final List<String> called = new ArrayList<>();
    private JoinReport report = new JoinReport(List.of(), List.of());
    private Duration now = Duration.ZERO;
    private final ClusterJoin join =
            new ClusterJoin(List.of("a", "b", "c"), () -> Map.copyOf(disks), this::call, () -> now.toNanos());

    private CompletionStage<JoinReport> call(String peer, Map<UUID, URI> unused) {
        called.add(peer);
        return failures.containsKey(peer)
                ? CompletableFuture.failedStage(failures.get(peer))
                : CompletableFuture.completedStage(report);
    }

    private void run(Duration time) {
        for (long second = 0; second < time.toSeconds(); second++) {
            join.tick();
            now = now.plusSeconds(1);
        }
    }

    private static Exception rejection(String body) {
        return new PeerCalls.RejectedException("status 401", body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aMemberCallsRarelyButAnnouncesANewDiskAtOnce() {
        assertThat(join.problem()).isPresent();
        run(ClusterJoin.SETTLED_PAUSE.minusSeconds(5));
        assertThat(join.problem()).isEmpty();
        assertThat(called).hasSize(1);

        disks.put(SECOND, URL);
        report = new JoinReport(List.of(), List.of("the disk is being registered"));
        run(Duration.ofSeconds(1));
        assertThat(join.problem()).hasValue("the disk is being registered");
        run(ClusterJoin.RETRY_PAUSE);
        assertThat(called).hasSize(3);
    }

    @Test
    void aMemberStaysReadyWhileOneListedMachineResponds() {
        run(Duration.ofSeconds(1));
        failures.put("a", new ConnectException());
        failures.put("b", new ConnectException());
        for (long second = 0; second < ClusterJoin.SETTLED_PAUSE.toSeconds() + 5; second++) {
            run(Duration.ofSeconds(1));
            assertThat(join.problem()).isEmpty();
        }
        assertThat(called).containsExactly("a", "a", "b", "c");
    }

    @Test
    void namesTheReasonOfEachMachineAndRecovers() {
        failures.put("a", new ConnectException());
        failures.put("b", rejection(NodeToken.BAD_SIGNATURE));
        failures.put("c", rejection(PeerCalls.NOT_AUTHORIZED));
        run(Duration.ofSeconds(3));
        assertThat(join.problem().orElseThrow())
                .contains("a: no response", "b: the cluster secret is different", "c: the version of Flare is too old");

        failures.remove("c");
        run(ClusterJoin.RETRY_PAUSE.multipliedBy(3));
        assertThat(join.problem()).isEmpty();
    }

    @Test
    void isRetiredOnlyIfAllItsDisksWereRemoved() {
        disks.put(SECOND, URL);
        report = new JoinReport(List.of(FIRST), List.of());
        run(ClusterJoin.SETTLED_PAUSE);
        assertThat(join.problem()).isEmpty();
        assertThat(join.removedNodes()).containsExactly(FIRST);

        report = new JoinReport(List.of(FIRST, SECOND), List.of());
        run(Duration.ofSeconds(1));
        assertThat(join.problem().orElseThrow()).contains("was retired");
    }
}
