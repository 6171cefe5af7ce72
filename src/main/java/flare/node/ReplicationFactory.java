package flare.node;

import flare.admin.doctor.Check;
import flare.admin.doctor.ReplicationCheck;
import flare.admin.replication.ReplicationAdministration;
import flare.admin.replication.Selector;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.Settings;
import flare.metadata.Metadata;
import flare.object.ObjectService;
import flare.sync.replication.ReplicationWorker;
import flare.sync.replication.transfer.LocalStore;
import flare.telemetry.Metrics;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/** Wires bucket replication. The admin service is created on first use. */
final class ReplicationFactory {

    private final ReplicationWorker.Dependencies dependencies;
    private @Nullable ReplicationAdministration administration;

    ReplicationFactory(
            ActorSystem<?> system, Settings settings, Metrics metrics, Metadata metadata, ObjectService objects) {
        LocalStore store =
                new LocalStore(new BlockingMetadata(metadata, settings.repair().callTimeout()), objects, system);
        this.dependencies = new ReplicationWorker.Dependencies(
                store, metadata.changes(), metrics.registry(), Clock.systemUTC(), System::nanoTime);
    }

    Worker createWorker(long term) {
        return new ReplicationWorker(dependencies, term);
    }

    synchronized ReplicationAdministration administration() {
        if (administration == null) {
            administration = new ReplicationAdministration(dependencies.store(), dependencies.clock());
        }
        return administration;
    }

    Check createCheck() {
        Executor blocking = dependencies.store().system().dispatchers().lookup(DispatcherSelector.blocking());
        return ReplicationCheck.create(
                () -> CompletableFuture.supplyAsync(() -> administration().status(Selector.ALL), blocking));
    }
}
