package flare.node;

import flare.admin.ProcessStatus;
import flare.admin.backup.BackupAdministration;
import flare.background.repair.Repair;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.Settings;
import flare.metadata.StoreFlag;
import flare.model.FlareException;
import flare.node.process.Await;
import flare.node.startup.StartupRequests;
import flare.object.service.StreamingObjectService;
import flare.sync.backup.BackupWorker;
import flare.sync.backup.StoreAccess;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the whole-store backups of an API node, and keeps a restored store closed until it has its object data. */
final class StoreBackups {

    private static final Logger LOG = LoggerFactory.getLogger(StoreBackups.class);
    private static final Duration POLL_PAUSE = Duration.ofMillis(250);
    private static final int POLLS_PER_MESSAGE = 120;
    private static final String WAITING =
            "is waiting for 'flare backup restore' to fetch the object data. If that command"
                    + " has ended, stop the server on its machine, and run it again";

    private final OpenedMetadata opened;
    private final KnownNodes nodes;
    private final StoreAccess store;

    StoreBackups(Settings settings, OpenedMetadata opened, KnownNodes nodes, StreamingObjectService objects) {
        this.opened = opened;
        this.nodes = nodes;
        this.store = new StoreAccess(
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout()),
                () -> opened.metadata().session().pin(),
                objects.rewriter(),
                objects.keys(),
                nodes.map()::hasNearlyFullNode);
    }

    Worker createWorker(long term) {
        return new BackupWorker(store, InstantSource.system(), System::nanoTime, term);
    }

    BackupAdministration createAdministration(Repair repair) {
        return new BackupAdministration(store, repair::findLostBlobs, InstantSource.system());
    }

    /** Fetches the data if this process runs the restore. Any other process waits without a time limit. */
    void awaitData(Launch launch, ProcessStatus status) {
        if (launch.restore().isPresent()) {
            awaitReadiness(status);
            opened.setStep("is fetching the object data from a backup");
            launch.restore().get().accept(store);
            StartupRequests requests = new StartupRequests("Finishing the restore", opened::step);
            requests.retry(() -> opened.metadata().submit(StoreFlag.FETCHING_DATA.clear()));
        }
        for (int polls = 0; isFetching(); polls++) {
            opened.setStep(WAITING);
            if (!store.keys().known().missing().isEmpty()) {
                // Only the restoring machine has the key, and it stops when the restore ends.
                var _ = store.keys().state();
            }
            if (polls % POLLS_PER_MESSAGE == 0) {
                LOG.warn("Still starting: this process {}", WAITING);
            }
            Await.pause(POLL_PAUSE);
        }
        opened.setStep("is opening its ports");
    }

    /** Waits for the data nodes and the coding scheme, which the first write would otherwise lack. */
    private void awaitReadiness(ProcessStatus status) {
        for (int polls = 1; ; polls++) {
            nodes.refresh();
            List<String> reasons =
                    status.notReadyReasons().toCompletableFuture().join();
            if (reasons.isEmpty()) {
                return;
            }
            if (polls % POLLS_PER_MESSAGE == 0) {
                LOG.warn("The restore is waiting, because {}", reasons.getFirst());
            }
            Await.pause(POLL_PAUSE);
        }
    }

    private boolean isFetching() {
        try {
            return store.metadata().isSet(StoreFlag.FETCHING_DATA);
        } catch (FlareException e) {
            LOG.debug("Cannot read the state of the restore", e);
            return true;
        }
    }
}
