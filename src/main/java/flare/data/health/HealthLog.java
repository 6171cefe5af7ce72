package flare.data.health;

import flare.data.health.NodeView.Health;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.Machine;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the changes of the nodes' health, with one line for a machine whose nodes all stop responding. Not thread-safe. */
final class HealthLog {

    private static final Logger LOG = LoggerFactory.getLogger(HealthLog.class);

    /** The time in which the probes of a dead machine's other nodes fail too. */
    static final Duration SETTLE_TIME = Duration.ofSeconds(10);

    /** The time that a machine gets to start, after it has announced its stop or if it has never responded. */
    static final Duration START_TIME = Duration.ofMinutes(3);

    private final LongSupplier nanoTime;
    private final Consumer<String> warnings;
    private final Set<NodeId> running = new HashSet<>();
    private final Map<NodeId, Long> dueNanos = new HashMap<>();

    /** The name under which each node's failure was logged. */
    private final Map<NodeId, String> reported = new HashMap<>();

    HealthLog() {
        this(System::nanoTime, LOG::warn);
    }

    HealthLog(LongSupplier nanoTime, Consumer<String> warnings) {
        this.nanoTime = nanoTime;
        this.warnings = warnings;
    }

    void update(List<NodeView> views) {
        long now = nanoTime.getAsLong();
        for (NodeView view : views) {
            NodeId id = view.node().id();
            if (view.health() == Health.HEALTHY) {
                recovered(id);
            } else if (view.health() == Health.UNHEALTHY && !reported.containsKey(id)) {
                boolean isUnexpected = running.remove(id) && !view.reason().equals(Prober.STOPPING);
                long due = dueNanos.computeIfAbsent(id, _ -> now + (isUnexpected ? SETTLE_TIME : START_TIME).toNanos());
                if (now - due >= 0) {
                    report(view, views);
                }
            }
        }
    }

    private void recovered(NodeId id) {
        running.add(id);
        dueNanos.remove(id);
        String name = reported.remove(id);
        if (name != null) {
            // Any other node of the machine that stays unhealthy is now reported by itself.
            reported.forEach((other, its) -> {
                if (its.equals(name)) {
                    dueNanos.remove(other);
                }
            });
            reported.values().removeIf(name::equals);
            LOG.info("{} is available again", name);
        }
    }

    private void report(NodeView failed, List<NodeView> views) {
        String host = failed.node().url().getHost();
        List<NodeView> neighbors = views.stream()
                .filter(view -> view.node().state() != NodeState.REMOVED
                        && view.node().url().getHost().equals(host))
                .toList();
        boolean isDead = !Machine.of(failed.node().url()).isLoopback()
                && neighbors.stream().allMatch(NodeView::isUnresponsive);
        String name = isDead ? "Machine " + host : "Node " + failed.name();
        (isDead ? neighbors : List.of(failed))
                .forEach(view -> reported.put(view.node().id(), name));
        warnings.accept(name + " is unavailable: " + failed.reason());
    }
}
