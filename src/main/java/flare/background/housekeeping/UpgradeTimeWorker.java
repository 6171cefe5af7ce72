package flare.background.housekeeping;

import static java.util.Comparator.comparingLong;
import static java.util.function.BinaryOperator.maxBy;
import static java.util.stream.Collectors.toMap;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.Query.SessionInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** The live processes with an older version, and the voters that are not known to be upgraded. */
    private record Outdated(Set<String> processes, List<String> voters) {
        static final Outdated NONE = new Outdated(Set.of(), List.of());
    }

    private final BlockingMetadata metadata;
    private final Supplier<Set<String>> voters;
    private final Supplier<CompletionStage<Void>> recordNow;
    private final Map<String, SessionInfo> lastSeen = new HashMap<>();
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
        // A process that was killed and then upgraded has two live sessions for a while.
        Map<String, SessionInfo> live = metadata.read(new Query.ListSessions()).live().stream()
                .collect(toMap(
                        SessionInfo::process, session -> session, maxBy(comparingLong(SessionInfo::id)), HashMap::new));
        lastSeen.putAll(live);
        live.values().removeIf(session -> session.featureLevel() >= FeatureLevel.REVOCATIONS);
        return new Outdated(
                live.keySet(),
                FeatureLevel.votersWithout(FeatureLevel.REVOCATIONS, voters.get(), List.copyOf(lastSeen.values())));
    }

    @Override
    public Stats stats() {
        return new Stats(done, 0, "", Optional.empty());
    }
}
