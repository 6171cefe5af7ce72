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
 * <p>A running copy is dropped in three cases. First, it has stayed more than {@code lagLimitBytes} behind the quorum
 * for {@code lagNanos}. Second, a quorum of copies has been durable for {@code lagNanos}. Third, it has made no
 * progress for {@code lagNanos}, and either its node is unresponsive or a quorum is ahead of it. Lack of progress alone
 * is not enough, because all copies stall when the client stalls. If the quorum needs every copy, a copy is dropped
 * only if its node is unresponsive.
 */
final class StragglerPolicy {

    /** A copy is slow if it takes more than twice as long as the fastest one, and at least this much longer. */
    private static final long LATE_NANOS = Duration.ofMillis(100).toNanos();

    private final int quorum;
    private long lagLimitBytes;
    private final long lagNanos;
    private final List<CopyProgress> copies = new ArrayList<>();
    private @Nullable Long quorumAtNanos;

    StragglerPolicy(int quorum, long lagLimitBytes, long lagNanos) {
        this.quorum = quorum;
        this.lagLimitBytes = lagLimitBytes;
        this.lagNanos = lagNanos;
    }

    private enum State {
        RUNNING,
        DURABLE,
        DROPPED
    }

    private static final class CopyProgress {
        private final long startNanos;
        private State state = State.RUNNING;
        private long durableNanos;
        private long consumedBytes;
        private @Nullable Long behindSinceNanos;
        private long lastConsumedBytes;
        private @Nullable Long stalledSinceNanos;

        CopyProgress(long startNanos) {
            this.startNanos = startNanos;
        }

        /**
         * Returns the time from the chunk's last byte to the node's acknowledgment. A replacement copy that started
         * after the last byte is measured from its own start.
         */
        long latencyNanos(long lastByteNanos) {
            return durableNanos - lastByteNanos - Math.max(0, startNanos - lastByteNanos);
        }

        boolean isStalled(long nowNanos, long durationNanos) {
            if (stalledSinceNanos == null || consumedBytes != lastConsumedBytes) {
                lastConsumedBytes = consumedBytes;
                stalledSinceNanos = nowNanos;
            }
            return nowNanos - stalledSinceNanos >= durationNanos;
        }
    }

    void setLagLimit(long bytes) {
        lagLimitBytes = bytes;
    }

    int addCopy(long nowNanos) {
        copies.add(new CopyProgress(nowNanos));
        return copies.size() - 1;
    }

    void addProgress(int copy, long bytes) {
        copies.get(copy).consumedBytes += bytes;
    }

    void markDurable(int copy, long nowNanos) {
        CopyProgress progress = copies.get(copy);
        progress.state = State.DURABLE;
        progress.durableNanos = nowNanos;
        if (quorumAtNanos == null && durableCopies() >= quorum) {
            quorumAtNanos = nowNanos;
        }
    }

    void markDropped(int copy) {
        copies.get(copy).state = State.DROPPED;
    }

    boolean isRunning(int copy) {
        return copies.get(copy).state == State.RUNNING;
    }

    boolean isDurable(int copy) {
        return copies.get(copy).state == State.DURABLE;
    }

    int durableCopies() {
        return count(State.DURABLE);
    }

    int runningCopies() {
        return count(State.RUNNING);
    }

    private int count(State state) {
        return (int) copies.stream().filter(progress -> progress.state == state).count();
    }

    /**
     * Returns the running copies to drop. Called periodically. If a copy has caught up, its lag timer is reset.
     *
     * @param unresponsive tests whether a copy's node is unresponsive
     */
    List<Integer> findStragglers(long nowNanos, IntPredicate unresponsive) {
        long quorumBytes = quorumBytes();
        boolean quorumWaited = quorumAtNanos != null && nowNanos - quorumAtNanos >= lagNanos;
        List<Integer> late = new ArrayList<>();
        for (int copy = 0; copy < copies.size(); copy++) {
            CopyProgress progress = copies.get(copy);
            if (progress.state != State.RUNNING) {
                continue;
            }
            if (quorumBytes - progress.consumedBytes <= lagLimitBytes) {
                progress.behindSinceNanos = null;
            } else if (progress.behindSinceNanos == null) {
                progress.behindSinceNanos = nowNanos;
            }
            boolean behind = progress.behindSinceNanos != null && nowNanos - progress.behindSinceNanos >= lagNanos;
            // A replacement copy gets the full lag time, counted from its own start.
            boolean graceOver = quorumWaited && nowNanos - progress.startNanos >= lagNanos;
            boolean stuck = progress.isStalled(nowNanos, lagNanos)
                    && (quorumBytes > progress.consumedBytes || unresponsive.test(copy));
            if (behind || graceOver || stuck) {
                late.add(copy);
            }
        }
        return late;
    }

    /**
     * Returns whether each durable copy was slow, indexed by copy number. A chunk's only copy never counts as slow, so
     * that a node in a single-copy cluster does not stay marked as slow forever.
     *
     * @param lastByteNanos the time at which the chunk's last byte arrived. Delays are measured from this point,
     *     because until then the copies may have been waiting for the client.
     */
    Map<Integer, Boolean> slowCopies(long lastByteNanos) {
        long fastest = copies.stream()
                .filter(progress -> progress.state == State.DURABLE)
                .mapToLong(progress -> progress.latencyNanos(lastByteNanos))
                .min()
                .orElse(0);
        Map<Integer, Boolean> late = new TreeMap<>();
        for (int copy = 0; copy < copies.size(); copy++) {
            if (isDurable(copy)) {
                late.put(copy, isSlow(copies.get(copy).latencyNanos(lastByteNanos), fastest));
            }
        }
        return late;
    }

    static boolean isSlow(long latencyNanos, long referenceNanos) {
        return latencyNanos - referenceNanos > Math.max(referenceNanos, LATE_NANOS);
    }

    /** Returns true if the copy is running and has consumed nothing for the lag time. Called periodically. */
    boolean isStalled(int copy, long nowNanos) {
        return isRunning(copy) && copies.get(copy).isStalled(nowNanos, lagNanos);
    }

    /** Returns the number of bytes that at least a quorum of copies has consumed. */
    private long quorumBytes() {
        long[] taken = copies.stream()
                .filter(progress -> progress.state != State.DROPPED)
                .mapToLong(progress -> progress.consumedBytes)
                .sorted()
                .toArray();
        return taken.length < quorum ? 0 : taken[taken.length - quorum];
    }
}
