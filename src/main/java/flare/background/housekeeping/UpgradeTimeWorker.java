package flare.background.housekeeping;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Advances the stored time of the upgrade to {@link FeatureLevel#REVOCATIONS} whenever a process with an older version may have
 * stopped, because it may have revoked tokens until then. A process that is removed instead of upgraded records no time itself.
 */
public final class UpgradeTimeWorker implements Worker {

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The live processes with an older version, and the voters that have an older version or are down. */
    private record Outdated(Set<String> processes, List<String> voters) {
        static final Outdated NONE = new Outdated(Set.of(), List.of());
    }

    private final BlockingMetadata metadata;
    private final Supplier<Set<String>> voters;
    private final Supplier<CompletionStage<Void>> recordNow;
    private Outdated recorded = Outdated.NONE;
    private long done;

    /** @param recordNow stores the current time as the time of the upgrade */
    public UpgradeTimeWorker(
            BlockingMetadata metadata, Supplier<Set<String>> voters, Supplier<CompletionStage<Void>> recordNow) {
        this.metadata = metadata;
        this.voters = voters;
        this.recordNow = recordNow;
    }

    @Override
    public String name() {
        return "upgrade-time";
    }

    @Override
    public Step step() {
        boolean isFinished = metadata.read(new Query.GetCluster())
                        .map(ClusterState::featureLevel)
                        .orElseThrow()
                >= FeatureLevel.REVOCATIONS;
        Outdated current = isFinished ? Outdated.NONE : findOutdated();
        if (!current.equals(recorded)) {
            metadata.await(recordNow.get());
            recorded = current;
            done++;
        }
        return isFinished ? new Step.Done() : new Step.Idle(INTERVAL);
    }

    private Outdated findOutdated() {
        List<Query.SessionInfo> live = metadata.read(new Query.ListSessions()).live();
        Set<String> older = new HashSet<>();
        Set<String> upgraded = new HashSet<>();
        for (Query.SessionInfo session : live) {
            (session.featureLevel() < FeatureLevel.REVOCATIONS ? older : upgraded).add(session.process());
        }
        // A process that was killed and then upgraded has two live sessions for a while.
        older.removeAll(upgraded);
        return new Outdated(older, FeatureLevel.votersWithout(FeatureLevel.REVOCATIONS, voters.get(), live));
    }

    @Override
    public Stats stats() {
        return new Stats(done, 0, "", Optional.empty());
    }
}
