package flare.metadata.raft;

import flare.metadata.Command;
import flare.metadata.codec.LogTime;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Computes the log time with which the leader stamps its entries. It is the median of the voters' clocks, so one wrong
 * clock changes it by at most a second. Other voters report their clocks in their proposals, at least with each session
 * renewal. Their times are stored relative to the local monotonic clock, so local clock jumps don't affect them.
 *
 * <p>Log time does not advance until the clocks of a majority are known. With an even number of clocks, the earlier of
 * the middle two is used, because expiring late is safer than expiring early. This class is thread-safe.
 *
 * <p>Each entry also carries the running time since the previous one, from which the state machine detects downtime and
 * clock jumps. Below the feature level for that, a process that runs all voters protects object locks with a lower bound:
 * the wall-clock time at startup plus the elapsed monotonic time.
 */
final class LogClock {

    private static final long TOLERANCE_MILLIS = Command.ResetTime.TOLERANCE.toMillis();

    /**
     * Network and queueing delays make the reported clocks lag. The leader prefers its own clock if it is at most this far
     * ahead of the median, so that a change is not dated before its request.
     */
    private static final long MAX_REPORT_DELAY_MILLIS = LogTime.PRECISION.toMillis();

    /** Limits {@link #awaitsClocks}, because a voter may never report its clock. */
    static final Duration CLOCK_WAIT = Duration.ofSeconds(15);

    private static final long NEVER = Long.MIN_VALUE;

    private record Wait(long logMillis, long endMillis) {}

    private final long own;
    private final Clock clock;
    private final LongSupplier nanoTime;
    /** Offset of the local wall clock from the monotonic clock at startup. */
    private final long startOffsetMillis;

    /** Last known offset of each other member's wall clock from the local monotonic clock. */
    private final Map<Long, Long> offsetMillis = new ConcurrentHashMap<>();

    private volatile Wait wait = new Wait(0, 0);

    /** The monotonic time of the last timestamp. */
    private final AtomicLong issuedMillis = new AtomicLong(NEVER);

    LogClock(long own, Clock clock, LongSupplier nanoTime) {
        this.own = own;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.startOffsetMillis = clock.millis() - monotonicMillis();
    }

    /** Returns the local wall-clock time, which this process includes in its proposals. */
    long ownMillis() {
        return clock.millis();
    }

    /**
     * Records a member's clock from a proposal that has just arrived.
     *
     * @param member the member's {@link ProposerId}
     * @param proposerMillis the proposer's wall-clock time, or 0 if the proposer does not send it
     */
    void observe(long member, long proposerMillis) {
        if (proposerMillis != 0) {
            offsetMillis.put(member, proposerMillis - monotonicMillis());
        }
    }

    /**
     * Returns true if the leader should reject proposals until more clocks are known. After an outage, an entry would
     * otherwise get the time at which the outage began, and its default retention would end early.
     */
    boolean awaitsClocks(Collection<Long> members, long logMillis) {
        if (logMillis == 0 || clock.millis() - logMillis <= TOLERANCE_MILLIS || knowsMajority(members)) {
            return false;
        }
        if (wait.logMillis() != logMillis) {
            wait = new Wait(logMillis, monotonicMillis() + CLOCK_WAIT.toMillis());
        }
        return monotonicMillis() < wait.endMillis();
    }

    /** Returns the time for the next log entry. See {@link #stampMillis} for the parameters. */
    LogTime now(Collection<Long> members, long logMillis) {
        long stampMillis = stampMillis(members, logMillis);
        long earliestMillis = stampMillis;
        if (members.contains(own) && members.stream().allMatch(member -> member == own)) {
            long steadyMillis = monotonicMillis() + startOffsetMillis;
            earliestMillis = Math.min(stampMillis, steadyMillis + TOLERANCE_MILLIS);
        }
        boolean isAhead = Math.max(stampMillis, logMillis) - earliestMillis > TOLERANCE_MILLIS;
        return new LogTime(
                stampMillis,
                isAhead ? earliestMillis : Long.MAX_VALUE,
                isDisputed(members),
                knowsMajority(members) ? witness() : 0,
                latestMillis(members, stampMillis));
    }

    /** Forgets the last timestamp, because another leader's entries may follow it. */
    void leaderChanged() {
        issuedMillis.set(NEVER);
    }

    /**
     * Returns the running time since the previous entry. It is known only if this leader has stamped that entry. A time
     * that is too short to report is added to that of a later entry.
     */
    private long witness() {
        long now = monotonicMillis();
        long previous = issuedMillis.getAndUpdate(
                issued -> issued == NEVER || now - issued > LogTime.NOTHING_WITNESSED ? now : issued);
        return previous == NEVER ? LogTime.NOTHING_WITNESSED : Math.max(LogTime.NOTHING_WITNESSED, now - previous);
    }

    /**
     * Returns the latest time that a credible clock shows, or 0 if that is close to the timestamp. The local clock is
     * credible unless a majority contradicts it by more than the delay of a report can explain.
     */
    private long latestMillis(Collection<Long> members, long stampMillis) {
        long now = monotonicMillis();
        long latest = clock.millis();
        if (knowsMajority(members)) {
            long[] known = sortedOffsets(members, now);
            long upperMedian = now + known[known.length / 2];
            latest = latest - stampMillis > TOLERANCE_MILLIS ? upperMedian : Math.max(latest, upperMedian);
        }
        return latest - stampMillis > MAX_REPORT_DELAY_MILLIS ? latest : 0;
    }

    private boolean isDisputed(Collection<Long> members) {
        long[] known = sortedOffsets(members, monotonicMillis());
        return known.length > 0
                && known[known.length / 2] - known[(known.length - 1) / 2] > LogTime.MAX_DISAGREEMENT.toMillis();
    }

    /**
     * Returns the median of the members' clocks, to within a second. Unless a majority of them are known, the log time
     * does not advance.
     *
     * @param members the process of each voter; may or may not include this process. A process with several voters
     *     counts once in the median, but with all its votes toward the majority.
     * @param logMillis the current log time, or 0 for a new group, which starts from its first leader's clock
     */
    long stampMillis(Collection<Long> members, long logMillis) {
        long now = monotonicMillis();
        long[] known = sortedOffsets(members, now);
        if (known.length == 0 || !knowsMajority(members)) {
            // Too few clocks are known, so don't advance the log time (the state machine ignores earlier timestamps).
            // Never return a log time that is ahead of the local clock, because that would end locks early and undo a
            // pending ResetTime command.
            return logMillis == 0 ? clock.millis() : Math.min(logMillis, clock.millis());
        }
        long median = now + known[(known.length - 1) / 2];
        long local = clock.millis();
        return local > median && local - median <= MAX_REPORT_DELAY_MILLIS ? local : median;
    }

    private long[] sortedOffsets(Collection<Long> members, long monotonicMillis) {
        return members.stream()
                .distinct()
                .flatMapToLong(
                        member -> member == own ? LongStream.of(clock.millis() - monotonicMillis) : ahead(member))
                .sorted()
                .toArray();
    }

    private boolean knowsMajority(Collection<Long> members) {
        long knownVotes = members.stream()
                .filter(member -> member == own || offsetMillis.containsKey(member))
                .count();
        return 2 * knownVotes > members.size();
    }

    private LongStream ahead(long member) {
        Long ahead = offsetMillis.get(member);
        return ahead == null ? LongStream.empty() : LongStream.of(ahead);
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
