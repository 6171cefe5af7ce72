package flare.metadata.ratis;

import flare.util.Poller;
import java.io.Closeable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the leader step down if a join has stalled, or if Ratis has stopped replicating to a member. Ratis 3.3.0 can stay
 * in either state until the term ends, and a stalled join blocks all membership changes and leadership transfers. Like
 * {@code StallWatch}, this counts checks instead of measuring time.
 */
public final class ReplicationWatch implements Closeable {

    /**
     * @param members the ids of the other voters and listeners
     * @param followers the peers that the leader replicates to, including a peer that is joining
     */
    public record Replication(long term, long committed, List<String> members, List<FollowerProgress> followers) {}

    private static final Duration PERIOD = Duration.ofSeconds(1);
    /** A member briefly has no log appender after an election, and while its appender restarts. */
    private static final Duration UNREPLICATED_LIMIT = Duration.ofSeconds(4);

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWatch.class);

    private final Supplier<Optional<Replication>> replication;
    private final Duration stallLimit;
    private final Runnable stepDown;
    private final Poller timer = new Poller();
    private final Map<String, CatchUpTimer> catchUps = new HashMap<>();
    private Duration unreplicated = Duration.ZERO;
    private long term;

    /** @param replication returns empty unless this peer is the leader */
    public ReplicationWatch(Supplier<Optional<Replication>> replication, Duration stallLimit, Runnable stepDown) {
        this.replication = replication;
        this.stallLimit = stallLimit;
        this.stepDown = stepDown;
    }

    public void start() {
        timer.repeat(PERIOD, PERIOD, this::check);
    }

    void check() {
        try {
            replication.get().flatMap(this::findProblem).ifPresent(problem -> {
                LOG.warn("{}. Starting an election to reset replication.", problem);
                stepDown.run();
            });
        } catch (RuntimeException e) {
            LOG.debug("Cannot check the replication of the Raft log", e);
        }
    }

    private Optional<String> findProblem(Replication now) {
        if (now.term != term) {
            term = now.term;
            catchUps.clear();
            unreplicated = Duration.ZERO;
        }
        return findUnreplicatedMembers(now).or(() -> findStalledJoin(updateCatchUps(now), now.members));
    }

    private Optional<String> findUnreplicatedMembers(Replication now) {
        List<String> replicated = ids(now.followers);
        List<String> missing =
                now.members.stream().filter(id -> !replicated.contains(id)).toList();
        unreplicated = missing.isEmpty() ? Duration.ZERO : unreplicated.plus(PERIOD);
        return unreplicated.compareTo(UNREPLICATED_LIMIT) < 0
                ? Optional.empty()
                : Optional.of("The Raft leader has stopped replicating to " + String.join(", ", missing));
    }

    /** Returns the peers that can delay a pending join, and updates their timers. */
    private List<FollowerProgress> updateCatchUps(Replication now) {
        boolean hasJoin = !now.members.containsAll(ids(now.followers));
        List<FollowerProgress> behind = now.followers.stream()
                .filter(follower -> hasJoin && follower.matchIndex() < now.committed)
                .filter(follower -> follower.isNew() || follower.snapshotChunks() > 0)
                .toList();
        catchUps.keySet().retainAll(ids(behind));
        behind.forEach(follower -> catchUps.computeIfAbsent(follower.id(), id -> new CatchUpTimer(follower, stallLimit))
                .update(follower, now.committed, PERIOD));
        return behind;
    }

    private Optional<String> findStalledJoin(List<FollowerProgress> behind, List<String> members) {
        // Do not step down while a member is receiving a snapshot, because an election would restart the transfer.
        if (behind.stream()
                .anyMatch(follower ->
                        members.contains(follower.id()) && catchUp(follower).isReceivingSnapshot())) {
            return Optional.empty();
        }
        return behind.stream()
                .filter(FollowerProgress::isNew)
                .flatMap(follower -> catchUp(follower).describeStall().stream()
                        .map(stall ->
                                "A Raft membership change is waiting for peer " + follower.id() + ", which " + stall))
                .findFirst();
    }

    private CatchUpTimer catchUp(FollowerProgress follower) {
        return Objects.requireNonNull(catchUps.get(follower.id()));
    }

    private static List<String> ids(List<FollowerProgress> followers) {
        return followers.stream().map(FollowerProgress::id).toList();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
