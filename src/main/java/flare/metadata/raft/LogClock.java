package flare.metadata.raft;

import flare.metadata.Command;
import flare.metadata.codec.LogTime;
import flare.model.Durations;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time under which a leader puts its entries: the median of the members' clocks, its own among them, so that one clock
 * that is wrong moves the log's time nowhere. Those of others are known from what they propose, as each process does at least
 * when it renews its session, and kept against this process's monotonic clock: a jump of its own changes nothing of theirs.
 *
 * <p>While fewer than a majority are known, the log's time stands still; and of an even number the earlier of the middle two
 * counts. Time that is late delays what expires; time that is early would expire it. Thread-safe.
 *
 * <p>A member that is alone has only its own clock. What must not end early, as locks must not, ends by the clock as it was when
 * this process started: while it runs, a clock that goes ahead, or was asleep, puts that off.
 */
final class LogClock {

    private static final Logger LOG = LoggerFactory.getLogger(LogClock.class);

    /** By how much clocks are put right without anybody's wondering. */
    private static final long ADJUSTED_MILLIS = Command.ResetTime.TOLERANCE.toMillis();

    private static final long TOLD_MILLIS = Duration.ofHours(1).toMillis();

    private final long own;
    private final Clock clock;
    private final LongSupplier nanoTime;
    /** How far the own clock was ahead of the monotonic one at the start. */
    private final long startedAheadMillis;

    private final AtomicBoolean told = new AtomicBoolean();
    /** How far each other member's clock is ahead of the monotonic one, as last heard. */
    private final Map<Long, Long> aheadMillis = new ConcurrentHashMap<>();

    LogClock(long own, Clock clock, LongSupplier nanoTime) {
        this.own = own;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.startedAheadMillis = clock.millis() - monotonicMillis();
    }

    /** This process's clock, for its proposals. */
    long ownMillis() {
        return clock.millis();
    }

    /**
     * @param member as {@link ProposerId} names it
     * @param theirMillis the proposer's clock, when it proposed what has just come; 0 from one that tells none
     */
    void heard(long member, long theirMillis) {
        if (theirMillis != 0) {
            aheadMillis.put(member, theirMillis - monotonicMillis());
        }
    }

    /** What the log's next entry is stamped with. Arguments as those of {@link #stampMillis}. */
    LogTime now(Collection<Long> members, long logMillis) {
        long stampMillis = stampMillis(members, logMillis);
        long surelyMillis = stampMillis;
        if (members.size() == 1 && members.contains(own)) {
            long steadyMillis = monotonicMillis() + startedAheadMillis;
            surelyMillis = Math.min(stampMillis, steadyMillis + ADJUSTED_MILLIS);
            if (stampMillis - surelyMillis > TOLD_MILLIS && told.compareAndSet(false, true)) {
                LOG.warn(
                        "The clock of this machine went ahead by {} while Flare ran. Locks of objects end by the clock as it was"
                                + " before, until this process is started again: check the clock first",
                        Durations.format(Duration.ofMillis(clock.millis() - steadyMillis)));
            }
        }
        return Math.max(stampMillis, logMillis) - surelyMillis > ADJUSTED_MILLIS
                ? new LogTime(stampMillis, surelyMillis)
                : LogTime.of(stampMillis);
    }

    /**
     * @param members whose clocks count, this process's own among them or not
     * @param logMillis the log's time so far; a group that has none yet begins with the clock of its first leader
     */
    long stampMillis(Collection<Long> members, long logMillis) {
        long now = monotonicMillis();
        long[] known = members.stream()
                .flatMapToLong(member -> member == own ? LongStream.of(clock.millis() - now) : ahead(member))
                .sorted()
                .toArray();
        if (2 * known.length <= members.size()) {
            // Apply ignores an earlier timestamp, so the log's time does not move backwards.
            // A log time that is ahead of the clock must not be used here: it would end locks early,
            // and undo a reset that has not been applied yet.
            return logMillis == 0 ? clock.millis() : Math.min(logMillis, clock.millis());
        }
        return now + known[(known.length - 1) / 2];
    }

    private LongStream ahead(long member) {
        Long ahead = aheadMillis.get(member);
        return ahead == null ? LongStream.empty() : LongStream.of(ahead);
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
