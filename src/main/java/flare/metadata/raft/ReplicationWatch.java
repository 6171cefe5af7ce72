package flare.metadata.raft;

import flare.metadata.files.FollowerProgress;
import flare.model.text.Durations;
import flare.util.DaemonThreads;
import java.io.Closeable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the leader step down if a join has stalled, or if Ratis has stopped replicating to a member. Ratis 3.3.0 can stay
 * in either state until the term ends, and a stalled join blocks all membership changes and leadership transfers. Like
 * {@link StallWatch}, this counts checks instead of measuring time.
 */
final class ReplicationWatch implements Closeable {

    /**
     * @param members the ids of the other voters and listeners
     * @param followers the peers that the leader replicates to, including a peer that is joining
     */
    record Replication(long term, long committed, List<String> members, List<FollowerProgress> followers) {}

    private static final Duration PERIOD = Duration.ofSeconds(1);
    /** A member briefly has no log appender after an election, and while its appender restarts. */
    private static final Duration UNREPLICATED_LIMIT = Duration.ofSeconds(4);

    /** A peer that advances without reducing its lag gets more time, because a burst of writes may end. */
    private static final int LAG_LIMIT_FACTOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWatch.class);

    private final Supplier<Optional<Replication>> replication;
    private final Duration stallLimit;
    private final Runnable stepDown;
    private final ScheduledExecutorService timer = DaemonThreads.scheduler("raft-replication");
    private final Map<String, Stall> stalls = new HashMap<>();
    private Duration unreplicated = Duration.ZERO;
    private long term;

    /** @param replication returns empty unless this peer is the leader */
    ReplicationWatch(Supplier<Optional<Replication>> replication, Duration stallLimit, Runnable stepDown) {
        this.replication = replication;
        this.stallLimit = stallLimit;
        this.stepDown = stepDown;
    }

    void start() {
        var unused =
                timer.scheduleWithFixedDelay(this::check, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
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
            stalls.clear();
            unreplicated = Duration.ZERO;
        }
        return findUnreplicatedMembers(now).or(() -> findStalledJoin(now));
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

    private Optional<String> findStalledJoin(Replication now) {
        boolean hasJoin = !now.members.containsAll(ids(now.followers));
        List<FollowerProgress> awaited = now.followers.stream()
                .filter(follower -> hasJoin && follower.isNew() && follower.matchIndex() < now.committed)
                .toList();
        stalls.keySet().retainAll(ids(awaited));
        awaited.forEach(follower ->
                stalls.computeIfAbsent(follower.id(), id -> new Stall(follower)).update(follower, now.committed));
        return stalls.values().stream()
                .flatMap(stall -> stall.describe(stallLimit).stream())
                .findAny();
    }

    private static List<String> ids(List<FollowerProgress> followers) {
        return followers.stream().map(FollowerProgress::id).toList();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private static final class Stall {
        private FollowerProgress furthest;
        private long smallestLag = Long.MAX_VALUE;
        private Duration sinceAdvance = Duration.ZERO;
        private Duration sinceSmallestLag = Duration.ZERO;

        Stall(FollowerProgress first) {
            furthest = first;
        }

        void update(FollowerProgress now, long committed) {
            sinceAdvance = sinceAdvance.plus(PERIOD);
            if (now.isAheadOf(furthest)) {
                furthest = now;
                sinceAdvance = Duration.ZERO;
            }
            // The lag cannot shrink during the first snapshot transfer.
            if (now.matchIndex() > 0) {
                long lag = committed - now.matchIndex();
                boolean keepsUp = lag < smallestLag || lag < RaftServerConfigKeys.STAGING_CATCHUP_GAP_DEFAULT;
                sinceSmallestLag = keepsUp ? Duration.ZERO : sinceSmallestLag.plus(PERIOD);
                smallestLag = Math.min(smallestLag, lag);
            }
        }

        /** Returns empty while the peer is within both limits. */
        Optional<String> describe(Duration limit) {
            String waiting = "A Raft membership change is waiting for peer " + furthest.id();
            if (sinceAdvance.compareTo(limit) >= 0) {
                return Optional.of(waiting + ", which has made no progress for " + Durations.format(sinceAdvance));
            }
            return sinceSmallestLag.compareTo(limit.multipliedBy(LAG_LIMIT_FACTOR)) >= 0
                    ? Optional.of(waiting + ", which cannot keep up with the writes")
                    : Optional.empty();
        }
    }
}
