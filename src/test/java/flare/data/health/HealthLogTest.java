package flare.data.health;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNode.DiskState;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HealthLogTest {

    private final List<String> warnings = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final HealthLog log = new HealthLog(nanos::get, warnings::add);

    @Test
    void aDeadMachineIsOneWarningAndAFailedDiskNamesItsPath() {
        see(Duration.ZERO, "", "");
        see(Duration.ofSeconds(1), "no response", "");
        see(Duration.ofHours(1), "no response", "no response");
        see(Duration.ZERO, "", "");
        see(HealthLog.SETTLE_TIME, "", "disk failed");

        assertThat(warnings)
                .containsExactly(
                        "Machine node2 is unavailable: no response",
                        "Node 2 (/mnt/d2 on node2) is unavailable: disk failed");
    }

    @Test
    void aStartOrARestartIsReportedOnlyIfItTakesLong() {
        see(Duration.ofMinutes(1), "no response", "no response");
        see(Duration.ZERO, "", "");
        see(Duration.ZERO, Prober.STOPPING, Prober.STOPPING);
        see(Duration.ofMinutes(1), "no response", "no response");
        assertThat(warnings).isEmpty();

        see(HealthLog.START_TIME, "no response", "no response");
        assertThat(warnings).hasSize(1);
    }

    private void see(Duration time, String first, String second) {
        List<NodeView> views = List.of(view(1, first), view(2, second));
        log.update(views);
        nanos.addAndGet(time.toNanos());
        log.update(views);
    }

    private static NodeView view(int id, String problem) {
        return new NodeView(
                new NodeInfo(
                        new NodeId(id),
                        new UUID(0, id),
                        URI.create("http://node2:900" + id),
                        "",
                        1,
                        1,
                        NodeState.ACTIVE),
                problem.isEmpty() ? NodeView.Health.HEALTHY : NodeView.Health.UNHEALTHY,
                !problem.equals("no response"),
                DiskState.OK,
                problem,
                new DiskSpace(0, 0, 0, 0, "", "/mnt/d" + id, List.of()));
    }
}
