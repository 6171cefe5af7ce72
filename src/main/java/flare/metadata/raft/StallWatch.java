package flare.metadata.raft;

import flare.model.text.Durations;
import flare.util.Poller;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the disk of a local peer hangs. A stalled leader steps down, and a peer whose log stays stalled fails.
 * It counts checks instead of measuring time, so that a pause of the whole process is not mistaken for a hang.
 */
public final class StallWatch implements Closeable {

    /** @param leads true if the peer is the leader and other voters could take over */
    record Progress(boolean leads, long appended, long flushed, long committed, long applied) {}

    static final Duration PERIOD = Duration.ofMillis(250);
    static final Duration LOG_LIMIT = Duration.ofSeconds(4);
    /** Shorter than {@link #LOG_LIMIT}, because reads wait for committed entries to be applied. */
    static final Duration APPLY_LIMIT = Duration.ofMillis(2_500);

    static final Duration FAILURE_LIMIT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

    private final String peer;
    private final Supplier<Progress> progress;
    private final LongSupplier applyWork;
    private final Runnable stepDown;
    private final Consumer<Throwable> onHang;
    private final Poller timer = new Poller();
    private Progress last = new Progress(false, -1, -1, -1, -1);
    private Duration logStall = Duration.ZERO;
    private Duration applyStall = Duration.ZERO;
    /** The last part of {@link #applyStall}, in which the apply thread has done no work. */
    private Duration applyIdle = Duration.ZERO;

    private long lastWork;
    private volatile boolean stalled;

    /** @param applyWork returns a number that changes while the apply thread works on an entry or a snapshot */
    StallWatch(
            String peer,
            Supplier<Progress> progress,
            LongSupplier applyWork,
            Runnable stepDown,
            Consumer<Throwable> onHang) {
        this.peer = peer;
        this.progress = progress;
        this.applyWork = applyWork;
        this.stepDown = stepDown;
        this.onHang = onHang;
    }

    /** @param timeoutFactor the factor by which all limits are extended */
    void start(int timeoutFactor) {
        timer.repeat(Duration.ZERO, PERIOD.multipliedBy(timeoutFactor), this::check);
    }

    boolean isStalled() {
        return stalled;
    }

    void check() {
        try {
            Progress now = progress.get();
            boolean logWaits = now.flushed == last.flushed && now.flushed < now.appended;
            boolean applyWaits = now.applied == last.applied && now.applied < now.committed;
            // A new leader gets the full time limit, because it may have to finish a snapshot first.
            boolean elected = now.leads && !last.leads;
            logStall = logWaits ? logStall.plus(PERIOD) : Duration.ZERO;
            applyStall = applyWaits && !elected ? applyStall.plus(PERIOD) : Duration.ZERO;
            long work = applyWork.getAsLong();
            applyIdle = !applyStall.isZero() && work == lastWork ? applyIdle.plus(PERIOD) : Duration.ZERO;
            lastWork = work;
            last = now;

            stalled = logStall.compareTo(LOG_LIMIT) >= 0 || applyStall.compareTo(APPLY_LIMIT) >= 0;

            // An election does not help against slow work, because every voter has to do the same.
            boolean hangs = logStall.compareTo(LOG_LIMIT) >= 0
                    || applyIdle.compareTo(APPLY_LIMIT) >= 0
                    || applyStall.compareTo(FAILURE_LIMIT) >= 0;
            if (hangs && now.leads) {
                LOG.warn("The disk of Raft leader {} makes no progress. Electing another leader.", peer);
                stepDown.run();
            }
            if (logStall.equals(FAILURE_LIMIT)) {
                onHang.accept(new IOException(
                        "Log entry " + (now.flushed + 1) + " was not synced within " + Durations.format(logStall)));
            }
        } catch (RuntimeException e) {
            LOG.debug("Cannot check the progress of peer {}", peer, e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
