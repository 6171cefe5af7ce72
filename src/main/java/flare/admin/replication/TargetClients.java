package flare.admin.replication;

import flare.metadata.ChangeQuery;
import flare.model.target.Target;
import flare.replicator.transfer.TargetClient;
import flare.worker.BlockingMetadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches one connection pool per target for admin calls. An HTTP client keeps its threads until it is garbage collected,
 * so a client per call could exhaust the thread limit when a command covers many buckets. This class is thread-safe.
 */
final class TargetClients {

    private final BlockingMetadata metadata;
    private final Function<Target, TargetClient> factory;
    private final Map<Target, TargetClient> clients = new ConcurrentHashMap<>();

    TargetClients(BlockingMetadata metadata, Function<Target, TargetClient> factory) {
        this.metadata = metadata;
        this.factory = factory;
    }

    /** Returns a client for one call. Also evicts the clients of targets that have been changed or removed. */
    TargetClient get(Target target) {
        clients.keySet().retainAll(metadata.readLocal(new ChangeQuery.ListTargets()));
        return clients.computeIfAbsent(target, factory).withSeparateRateLimit();
    }
}
