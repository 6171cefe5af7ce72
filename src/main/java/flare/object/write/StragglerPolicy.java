package flare.object.write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of a chunk's copies and decides which are too slow. It does no I/O and reads no clock.
 *
 * <p>A running copy is dropped in three cases. First, it has continuously been more than the lag limit behind the
 * quorum for the lag time. Second, the quorum was acknowledged at least the lag time ago. Third, it has made no
 * progress for the lag time, and either its node is unresponsive or a quorum has moved ahead. Lack of progress alone is
 * not enough, because all copies stall when the client stalls. If the quorum needs every copy, only the case of an
 * unresponsive node applies.
 */
final class StragglerPolicy {

    /** A copy is slow if it takes more than twice as long as the fastest one, and at least this much longer. */
    private static final long LATE_NANOS = Duration.ofMillis(100).toNanos();

    private final int quorum;
    private long lagLimitBytes;
    private final long lagNanos;
    private final List<Runner> runners = new ArrayList<>();
    private @Nullable Long quorumAtNanos;

    StragglerPolicy(int quorum, long lagLimitBytes, long lagNanos) {
        this.quorum = quorum;
        this.lagLimitBytes = lagLimitBytes;
        this.lagNanos = lagNanos;
    }

    private enum Standing {
        RUNNING,
        GOOD,
        OUT
    }

    private static final class Runner {
        private final long begunNanos;
        private Standing standing = Standing.RUNNING;
        private long goodNanos;
        private long takenBytes;
        private @Nullable Long behindSinceNanos;
        private long lastTakenBytes;
        private @Nullable Long stillSinceNanos;

        Runner(long begunNanos) {
            this.begunNanos = begunNanos;
        }

        /** Returns the time to the acknowledgment from the last byte, or from its start for a later replacement. */
        long tookNanos(long lastByteNanos) {
            return goodNanos - lastByteNanos - Math.max(0, begunNanos - lastByteNanos);
        }

        boolean isStill(long nowNanos, long forNanos) {
            if (stillSinceNanos == null || takenBytes != lastTakenBytes) {
                lastTakenBytes = takenBytes;
                stillSinceNanos = nowNanos;
            }
            return nowNanos - stillSinceNanos >= forNanos;
        }
    }

    /** Sets how many bytes a copy may be behind the quorum. */
    void limitLag(long bytes) {
        lagLimitBytes = bytes;
    }

    /** Adds a copy and returns its number, starting at 0. */
    int join(long nowNanos) {
        runners.add(new Runner(nowNanos));
        return runners.size() - 1;
    }

    void took(int copy, long bytes) {
        runners.get(copy).takenBytes += bytes;
    }

    void good(int copy, long nowNanos) {
        Runner runner = runners.get(copy);
        runner.standing = Standing.GOOD;
        runner.goodNanos = nowNanos;
        if (quorumAtNanos == null && goodCopies() >= quorum) {
            quorumAtNanos = nowNanos;
        }
    }

    void out(int copy) {
        runners.get(copy).standing = Standing.OUT;
    }

    boolean isRunning(int copy) {
        return runners.get(copy).standing == Standing.RUNNING;
    }

    boolean isGood(int copy) {
        return runners.get(copy).standing == Standing.GOOD;
    }

    int goodCopies() {
        return count(Standing.GOOD);
    }

    int runningCopies() {
        return count(Standing.RUNNING);
    }

    private int count(Standing standing) {
        return (int)
                runners.stream().filter(runner -> runner.standing == standing).count();
    }

    /**
     * Returns the running copies to drop. Called periodically; the timer of a copy that catches up is reset.
     *
     * @param silent tests whether a copy's node is unresponsive
     */
    List<Integer> tooLate(long nowNanos, IntPredicate silent) {
        long quorumBytes = quorumBytes();
        boolean quorumWaited = quorumAtNanos != null && nowNanos - quorumAtNanos >= lagNanos;
        List<Integer> late = new ArrayList<>();
        for (int copy = 0; copy < runners.size(); copy++) {
            Runner runner = runners.get(copy);
            if (runner.standing != Standing.RUNNING) {
                continue;
            }
            if (quorumBytes - runner.takenBytes <= lagLimitBytes) {
                runner.behindSinceNanos = null;
            } else if (runner.behindSinceNanos == null) {
                runner.behindSinceNanos = nowNanos;
            }
            boolean behind = runner.behindSinceNanos != null && nowNanos - runner.behindSinceNanos >= lagNanos;
            // A replacement copy gets the full lag time, counted from its own start.
            boolean graceOver = quorumWaited && nowNanos - runner.begunNanos >= lagNanos;
            boolean stuck =
                    runner.isStill(nowNanos, lagNanos) && (quorumBytes > runner.takenBytes || silent.test(copy));
            if (behind || graceOver || stuck) {
                late.add(copy);
            }
        }
        return late;
    }

    /**
     * Returns for each durable copy, by number, whether it was slow. A sole copy is never slow, which lets a lagging
     * node recover when only one copy is configured.
     *
     * @param lastByteNanos the time at which the chunk ended; before that, all copies may have been waiting for the
     *     client
     */
    Map<Integer, Boolean> paces(long lastByteNanos) {
        long fastest = runners.stream()
                .filter(runner -> runner.standing == Standing.GOOD)
                .mapToLong(runner -> runner.tookNanos(lastByteNanos))
                .min()
                .orElse(0);
        Map<Integer, Boolean> late = new TreeMap<>();
        for (int copy = 0; copy < runners.size(); copy++) {
            if (isGood(copy)) {
                long behind = runners.get(copy).tookNanos(lastByteNanos) - fastest;
                late.put(copy, behind > Math.max(fastest, LATE_NANOS));
            }
        }
        return late;
    }

    /** Returns the number of bytes that at least a quorum of copies has consumed. */
    private long quorumBytes() {
        long[] taken = runners.stream()
                .filter(runner -> runner.standing != Standing.OUT)
                .mapToLong(runner -> runner.takenBytes)
                .sorted()
                .toArray();
        return taken.length < quorum ? 0 : taken[taken.length - quorum];
    }
}
