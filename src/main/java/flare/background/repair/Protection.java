package flare.background.repair;

import flare.background.repair.nodes.FormerNodeDrain;
import flare.background.repair.nodes.ProtectionGoal;
import flare.background.repair.nodes.ProtectionWorker;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.CodingSettings;
import flare.config.Settings;
import flare.data.health.NodeMap;
import flare.metadata.ClusterSettings;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Entry point for the work that gives a store the redundancy of a new one with the same settings (decision 0092). */
public final class Protection {

    private final BlockingMetadata metadata;
    private final NodeMap nodes;
    private final Duration interval;
    private final ProtectionGoal goal;

    public Protection(BlockingMetadata metadata, NodeMap nodes, Settings settings) {
        this.metadata = metadata;
        this.nodes = nodes;
        this.interval = settings.repair().interval();
        CodingSettings.Domain domain = settings.coding().failureDomain();
        boolean isClusterWithDisks =
                !settings.raft().peers().isEmpty() && !settings.node().disks().isEmpty();
        this.goal = new ProtectionGoal(
                settings.object().copies(),
                settings.coding().choice(),
                domain == CodingSettings.Domain.ZONE || (domain == CodingSettings.Domain.AUTO && isClusterWithDisks),
                domain == CodingSettings.Domain.DISK);
    }

    /** @param expectsMore returns true while listed disks or machines have not registered */
    public Worker createWorker(BooleanSupplier expectsMore) {
        return new ProtectionWorker(
                metadata, goal, new ProtectionWorker.Nodes(nodes::find, expectsMore), interval, System::nanoTime);
    }

    /** Does the next step of emptying the given nodes. Returns true if all of them are removed. Blocks. */
    public boolean drainFormerNodes(Predicate<UUID> isFormer) {
        return new FormerNodeDrain(metadata, goal, isFormer, nodes::nodes).step();
    }

    /** Returns true if the copies or the coding are to be raised. Blocks. */
    public boolean lacksRedundancy(ClusterSettings current) {
        return goal.lacksRedundancy(current)
                && goal.withoutChosen(metadata, current).lacksRedundancy(current);
    }
}
