package flare.object.write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Which copies of a chunk are done, under way or out, and which of those under way are too late. Pure: told of progress
 * and time, it decides.
 *
 * <p>A copy is too late when it has been more than a set number of bytes behind what a quorum of copies has taken, for a
 * set time without a break, or when a quorum was acknowledged that time ago and it was not. With as many copies as the
 * quorum there is none to be behind of; but whatever their number, a copy is too late as well when it has taken nothing for that time
 * and its node answers nobody, or a quorum of the others has gone on. It alone is not enough: a copy stands still when its client does.
 */
final class StragglerPolicy {

    /** A copy is late that takes more than twice as long as the fastest, and at least this much more. */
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

        /** From the last byte on; one that took another's place may have begun later. */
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

    /** How far behind the others a copy may be from now on. */
    void limitLag(long bytes) {
        lagLimitBytes = bytes;
    }

    /** Adds a copy; its number counts from 0. */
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
     * Copies under way that are to be dropped now. Asked again and again; a copy back in the field starts afresh.
     *
     * @param silent whether the copy's node answers nobody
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
            // One that took another's place has as long as the others had.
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
     * Whether each good copy was late, by its number. One alone was not: that is how a node that lagged is known to keep up
     * again where a single copy is wanted.
     *
     * @param lastByteNanos when the chunk ended: before that, all may have waited for the client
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

    /** What the slowest of the fastest quorum has taken. */
    private long quorumBytes() {
        long[] taken = runners.stream()
                .filter(runner -> runner.standing != Standing.OUT)
                .mapToLong(runner -> runner.takenBytes)
                .sorted()
                .toArray();
        return taken.length < quorum ? 0 : taken[taken.length - quorum];
    }
}
