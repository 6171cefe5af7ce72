package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes an upgrade by raising the cluster's feature level once all API processes have supported the higher level for
 * the configured time. Until then, a downgrade is possible. An operator can finish earlier with
 * {@code flare settings set feature-level=…}. Time is measured on this process's monotonic clock from the moment it
 * became leader.
 */
public final class UpgradeWorker implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeWorker.class);

    private static final Duration IDLE_INTERVAL = Duration.ofDays(1);

    private final BlockingMetadata metadata;
    private final Supplier<Set<String>> voters;
    private final Duration interval;
    private final Duration finishAfter;
    private final LongSupplier nanoTime;
    /** The time since which all processes have supported the highest level. */
    private OptionalLong supportedSinceNanos = OptionalLong.empty();

    private long done;
    private String note = "";

    /**
     * Creates the worker.
     *
     * @param voters supplies the peer ids of the Raft voters
     * @param finishAfter the delay before the level is raised. A new cluster uses zero, and then no upgrade is logged.
     */
    public UpgradeWorker(
            BlockingMetadata metadata,
            Supplier<Set<String>> voters,
            Duration interval,
            Duration finishAfter,
            LongSupplier nanoTime) {
        this.metadata = metadata;
        this.voters = voters;
        this.interval = interval;
        this.finishAfter = finishAfter;
        this.nanoTime = nanoTime;
    }

    @Override
    public String name() {
        return "upgrade";
    }

    @Override
    public Step step() {
        int level = metadata.read(new Query.GetCluster())
                .map(ClusterState::featureLevel)
                .orElse(FeatureLevel.SUPPORTED);
        note = "";
        if (level == FeatureLevel.SUPPORTED) {
            return new Step.Idle(IDLE_INTERVAL);
        }
        List<Query.SessionInfo> live = metadata.read(new Query.ListSessions()).live();
        long unsupporting = countUnsupporting(live);
        if (unsupporting > 0) {
            supportedSinceNanos = OptionalLong.empty();
            // A process that was killed and restarted has two live sessions for a while.
            long supporting = live.stream()
                    .filter(session -> session.featureLevel() >= FeatureLevel.SUPPORTED)
                    .map(Query.SessionInfo::process)
                    .distinct()
                    .count();
            note = supporting + " of " + (supporting + unsupporting) + " API processes support feature level "
                    + FeatureLevel.SUPPORTED;
            return new Step.Idle(interval);
        }
        long now = nanoTime.getAsLong();
        supportedSinceNanos = OptionalLong.of(supportedSinceNanos.orElse(now));
        Duration left = finishAfter.minusNanos(now - supportedSinceNanos.getAsLong());
        if (left.compareTo(Duration.ZERO) > 0) {
            note = "all API processes support feature level " + FeatureLevel.SUPPORTED
                    + "; you can roll back for another "
                    + left.toMinutes()
                    + " min. To finish the upgrade now and give up the rollback, run 'flare settings set feature-level="
                    + FeatureLevel.SUPPORTED + "'";
        } else {
            raiseFrom(level);
        }
        return new Step.Idle(interval);
    }

    /** Counts the processes that don't support the highest level, including stopped voters whose level is unknown. */
    private long countUnsupporting(List<Query.SessionInfo> live) {
        long older = live.stream()
                .filter(session -> session.featureLevel() < FeatureLevel.SUPPORTED)
                .count();
        return Math.max(
                older,
                FeatureLevel.votersWithout(FeatureLevel.SUPPORTED, voters.get(), live)
                        .size());
    }

    private void raiseFrom(int level) {
        try {
            for (int next = level + 1; next <= FeatureLevel.SUPPORTED; next++) {
                metadata.submit(new Command.RaiseFeatureLevel(next));
                done++;
            }
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            // An older process joined in the meantime, or an operator already raised the level. Check again later.
            supportedSinceNanos = OptionalLong.empty();
            note = String.valueOf(e.getMessage());
            return;
        }
        if (!finishAfter.isZero()) {
            LOG.info(
                    "Raised the cluster's feature level to {}. Flare versions that do not support this "
                            + "level can no longer start.",
                    FeatureLevel.SUPPORTED);
        }
    }

    @Override
    public Stats stats() {
        return new Stats(done, 0, note, Optional.empty());
    }
}
