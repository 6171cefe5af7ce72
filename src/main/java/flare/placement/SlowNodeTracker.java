package flare.placement;

import flare.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects slow data nodes from this process's own transfers. A node lags if at least half of its recent transfers were
 * slow. A lagging node is skipped if other nodes can do the work, but it gets an occasional trial transfer, with
 * exponential backoff, to detect its recovery. Thread-safe.
 *
 * <p>Health checks cannot detect slow nodes: a node behind a bad link responds to every probe, but delays every client.
 */
public final class SlowNodeTracker {

    private static final Logger LOG = LoggerFactory.getLogger(SlowNodeTracker.class);

    /** Number of recent transfers that are remembered, one bit each. */
    private static final int WINDOW = 8;

    private static final int SLOW_THRESHOLD = WINDOW / 2;
    private static final long MIN_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_BACKOFF_NANOS = Duration.ofSeconds(64).toNanos();

    /** A lag is logged only if it lasts this long, because nodes under full load often lag for a moment. */
    private static final long REPORT_AFTER_NANOS = Duration.ofSeconds(3).toNanos();

    private final String transfers;
    private final LongSupplier nanos;
    private final Function<NodeId, String> names;
    private final Map<NodeId, History> histories = new ConcurrentHashMap<>();

    /**
     * Creates a tracker that logs the ids of nodes. This constructor is public API (docs/embedding.md).
     *
     * @param transfers the kind of transfer for log messages, such as "reads"
     * @param nanos a monotonic clock, such as {@link System#nanoTime}
     */
    public SlowNodeTracker(String transfers, LongSupplier nanos) {
        this(transfers, nanos, NodeId::toString);
    }

    public SlowNodeTracker(String transfers, LongSupplier nanos, Function<NodeId, String> names) {
        this.names = names;
        this.transfers = transfers;
        this.nanos = nanos;
    }

    public String transfers() {
        return transfers;
    }

    private final class History {
        private final NodeId node;
        /** One bit per recent transfer, set if it was slow. The lowest bit is the most recent. */
        private volatile int late;

        private volatile boolean lags;
        private long pauseNanos = MIN_BACKOFF_NANOS;
        private long trialNanos;
        private long lagsSinceNanos;
        /** True if the log says that the node is slow. */
        private boolean reported;

        History(NodeId node) {
            this.node = node;
        }

        synchronized void add(boolean wasLate) {
            late = (late << 1 | (wasLate ? 1 : 0)) & ((1 << WINDOW) - 1);
            boolean lagsNow = Integer.bitCount(late) >= SLOW_THRESHOLD;
            if (lagsNow && !lags) {
                lagsSinceNanos = nanos.getAsLong();
            }
            if (lagsNow != reported && (!lagsNow || nanos.getAsLong() - lagsSinceNanos >= REPORT_AFTER_NANOS)) {
                reported = lagsNow;
                LOG.info(
                        lagsNow
                                ? "Node {} is serving {} slowly and will be skipped while other nodes"
                                        + " are available"
                                : "Node {} is serving {} at normal speed again",
                        names.apply(node),
                        transfers);
            }
            if (!wasLate || !lags) {
                pauseNanos = MIN_BACKOFF_NANOS;
                trialNanos = wasLate ? nanos.getAsLong() + pauseNanos : nanos.getAsLong();
            }
            lags = lagsNow;
        }

        synchronized boolean isTrialDue() {
            return nanos.getAsLong() - trialNanos >= 0;
        }

        synchronized boolean takeTrial() {
            if (!isTrialDue()) {
                return false;
            }
            pauseNanos = Math.min(2 * pauseNanos, MAX_BACKOFF_NANOS);
            trialNanos = nanos.getAsLong() + pauseNanos;
            return true;
        }
    }

    /** Records whether a transfer was slow. A slow transfer may be recorded before it has ended. */
    public void recordTransfer(NodeId node, boolean late) {
        History history = histories.get(node);
        if (history == null) {
            if (!late) {
                return;
            }
            history = histories.computeIfAbsent(node, History::new);
        }
        if (late || history.late != 0) {
            history.add(late);
        }
    }

    public boolean lags(NodeId node) {
        History history = histories.get(node);
        return history != null && history.lags;
    }

    /** Returns true if the node lags and is not due for a trial transfer. This check does not start a trial. */
    public boolean shouldSkip(NodeId node) {
        History history = histories.get(node);
        return history != null && history.lags && !history.isTrialDue();
    }

    /** Returns true if the node is slow and it is time to test it with one transfer. If so, schedules the next test. */
    public boolean beginsTrial(NodeId node) {
        History history = histories.get(node);
        return history != null && history.lags && history.takeTrial();
    }
}
