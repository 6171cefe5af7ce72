package flare.node;

import flare.background.repair.Protection;
import flare.background.repair.Repair;
import flare.background.worker.BlockingMetadata;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.FlareException;
import flare.node.process.Await;
import flare.node.process.ShutdownStack;
import flare.util.Poller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the workers that give a grown store the redundancy of a new one (decision 0092). */
final class ProtectionFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ProtectionFactory.class);
    private static final Duration START_LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL_PAUSE = Duration.ofMillis(100);

    private final Settings settings;
    private final OpenedMetadata opened;
    private final KnownNodes nodes;
    private final BlockingMetadata metadata;
    private final Protection protection;

    ProtectionFactory(Settings settings, OpenedMetadata opened, KnownNodes nodes) {
        this.settings = settings;
        this.opened = opened;
        this.nodes = nodes;
        this.metadata =
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout());
        this.protection = new Protection(metadata, nodes.map(), settings);
    }

    void addWorker(RepairFactory repair, InitialDisks disks) {
        repair.withLeaderWorker(
                term -> protection.createWorker(() -> disks.describeMissing().isPresent()));
    }

    /** Empties the data nodes of a single directory that has become a disk, if this process has any. */
    void drainFormerNodes(FormerNodes former, ShutdownStack shutdown) {
        if (former.isEmpty()) {
            return;
        }
        CompletableFuture<Boolean> removed = new CompletableFuture<>();
        Runnable step = () -> {
            try {
                if (protection.drainFormerNodes(former::contains)) {
                    removed.complete(true);
                }
            } catch (FlareException e) {
                LOG.debug("Cannot drain the former data nodes, retrying", e);
            }
        };
        Poller steps = shutdown.repeat(
                "former data nodes", Duration.ZERO, settings.repair().interval(), step);
        var _ = removed.thenRun(steps::shutdown);
    }

    /** Delays the start of a store that has just grown, so that it does not accept writes with one copy. */
    void awaitRedundancy(Repair repair) {
        if (opened.initial().isFirstStart()
                || opened.initial().restored()
                || opened.raft().isReadOnly()
                || opened.baseline().waitReason().isPresent()) {
            return;
        }
        long startNanos = System.nanoTime();
        while (mayGetRedundancy(repair) && System.nanoTime() - startNanos < START_LIMIT.toNanos()) {
            opened.setStep("is raising the redundancy for its new disks");
            nodes.refresh();
            Await.pause(POLL_PAUSE);
        }
        opened.setStep("is opening its ports");
    }

    private boolean mayGetRedundancy(Repair repair) {
        ClusterSettings current = nodes.clusterSettings();
        if (current.wantedCopies() > 1
                || (settings.object().copies() == 1
                        && settings.coding().choice().isOff())) {
            return false;
        }
        try {
            boolean hasGivenUp = repair.progress().stream()
                    .anyMatch(worker ->
                            worker.worker().equals(WorkerCursor.PROTECT) && worker.left() == 0 && worker.done() == 0);
            return (!hasGivenUp && protection.lacksRedundancy(current))
                    || metadata.read(new Query.GetCluster())
                                    .orElseThrow()
                                    .settings()
                                    .wantedCopies()
                            > 1;
        } catch (FlareException e) {
            LOG.debug("Cannot read the redundancy of the store", e);
            return true;
        }
    }
}
