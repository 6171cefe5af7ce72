package flare.admin.replication;

import flare.model.target.Target;
import flare.model.target.TargetName;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Caches one connection pool per target for admin calls. An HTTP client keeps its threads until it is garbage collected,
 * so a client per call could exhaust the thread limit when a command covers many buckets. This class is thread-safe.
 */
public final class TargetClients<C> {

    private static final long MAX_IDLE_SECONDS = 60;

    private record Entry<C>(Target target, C client, long lastCall) {}

    private final Function<Target, C> factory;
    private final Executor afterIdleTime;
    private final Map<TargetName, Entry<C>> clients = new ConcurrentHashMap<>();
    private long calls;

    public TargetClients(Function<Target, C> factory) {
        this(factory, CompletableFuture.delayedExecutor(MAX_IDLE_SECONDS, TimeUnit.SECONDS, Runnable::run));
    }

    TargetClients(Function<Target, C> factory, Executor afterIdleTime) {
        this.factory = factory;
        this.afterIdleTime = afterIdleTime;
    }

    /** Returns a client for one call. Idle clients are evicted, so a removed target leaves no threads or credentials. */
    public synchronized C get(Target target) {
        Entry<C> cached = clients.get(target.name());
        C client = cached != null && cached.target().equals(target) ? cached.client() : factory.apply(target);
        Entry<C> entry = new Entry<>(target, client, ++calls);
        clients.put(target.name(), entry);
        afterIdleTime.execute(() -> clients.remove(target.name(), entry));
        return client;
    }
}
