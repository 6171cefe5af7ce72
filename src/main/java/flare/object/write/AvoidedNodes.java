package flare.object.write;

import flare.model.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Nodes on which a copy of this upload failed. Later chunks avoid them if other nodes are available. Entries expire,
 * because a long upload may need a node again after it has restarted. Thread-safe.
 */
final class AvoidedNodes {

    private static final int EXPIRY_LAG_TIMES = 10;

    private final Map<NodeId, Long> failedNanos = new ConcurrentHashMap<>();
    private final long expiryNanos;
    private final LongSupplier nanos;

    AvoidedNodes(Duration lagTime, LongSupplier nanos) {
        this.expiryNanos = lagTime.multipliedBy(EXPIRY_LAG_TIMES).toNanos();
        this.nanos = nanos;
    }

    void add(Collection<NodeId> failed) {
        failed.forEach(node -> failedNanos.put(node, nanos.getAsLong()));
    }

    Set<NodeId> current() {
        long now = nanos.getAsLong();
        return failedNanos.entrySet().stream()
                .filter(failed -> now - failed.getValue() < expiryNanos)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
