package flare.background.housekeeping;

import static java.util.Comparator.comparingLong;
import static java.util.function.BinaryOperator.maxBy;
import static java.util.stream.Collectors.toMap;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.Query.SessionInfo;
import flare.metadata.WorkerCursor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Advances the stored time of the upgrade to {@link FeatureLevel#REVOCATIONS} whenever a process with an older version may have
 * stopped, because it may have revoked tokens until then. A process that is removed instead of upgraded records no time itself.
 * The cursor identifies the older processes, so that a new leader notices a change that its predecessor missed.
 */
public final class UpgradeTimeWorker implements Worker {

    private static final String NAME = "upgrade-time";
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final BlockingMetadata metadata;
    private final long term;
    private final Supplier<Set<String>> voters;
    private final Supplier<CompletionStage<Void>> recordNow;
    private final Map<String, SessionInfo> lastSeen = new HashMap<>();
    private long done;

    /** @param recordNow stores the current time as the time of the upgrade */
    public UpgradeTimeWorker(
            BlockingMetadata metadata,
            long term,
            Supplier<Set<String>> voters,
            Supplier<CompletionStage<Void>> recordNow) {
        this.metadata = metadata;
        this.term = term;
        this.voters = voters;
        this.recordNow = recordNow;
    }

    /** Returns true if the stop of an older process is not recorded yet, which is possible even after the upgrade has finished. */
    public static CompletionStage<Boolean> isPending(Metadata metadata) {
        return metadata.read(new Query.GetWorker(NAME))
                .thenApply(state -> !state.cursor().equals(WorkerCursor.NONE));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        int level = metadata.read(new Query.GetCluster())
                .map(ClusterState::featureLevel)
                .orElseThrow();
        if (level < FeatureLevel.IDENTITY) {
            // OIDC logins are disabled at this level. Keep waiting, because it can rise while older nodes run.
            return Step.Idle.untilChange(INTERVAL);
        }
        boolean isFinished = level >= FeatureLevel.REVOCATIONS;
        WorkerCursor current = isFinished ? WorkerCursor.NONE : hashOutdated();
        if (!current.equals(metadata.read(new Query.GetWorker(NAME)).cursor())) {
            metadata.await(recordNow.get());
            metadata.submit(new Command.SaveCursor(NAME, current, term));
            done++;
        }
        return isFinished ? new Step.Done() : new Step.Idle(INTERVAL);
    }

    /** Returns a hash of the live processes with an older version, and of the voters that are not known to be upgraded. */
    private WorkerCursor hashOutdated() {
        // A process that was killed and then upgraded has two live sessions for a while.
        Map<String, SessionInfo> live = metadata.read(new Query.ListSessions()).live().stream()
                .collect(toMap(
                        SessionInfo::process, session -> session, maxBy(comparingLong(SessionInfo::id)), HashMap::new));
        lastSeen.putAll(live);
        live.values().removeIf(session -> session.featureLevel() >= FeatureLevel.REVOCATIONS);
        List<String> outdated = new ArrayList<>(new TreeSet<>(live.keySet()));
        outdated.addAll(
                FeatureLevel.votersWithout(FeatureLevel.REVOCATIONS, voters.get(), List.copyOf(lastSeen.values())));
        if (outdated.isEmpty()) {
            return WorkerCursor.NONE;
        }
        // The names of a large cluster would exceed the length limit of a position.
        UUID hash = UUID.nameUUIDFromBytes(String.join(" ", outdated).getBytes(StandardCharsets.UTF_8));
        return new WorkerCursor(hash.toString(), Map.of());
    }

    @Override
    public Stats stats() {
        return new Stats(done, 0, "", Optional.empty());
    }
}
