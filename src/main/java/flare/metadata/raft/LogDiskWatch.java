package flare.metadata.raft;

import flare.model.Durations;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has another peer lead where this one's disk neither takes an entry nor fails, as a stalled volume does. Such a leader goes
 * on sending heartbeats, so nobody else stands; and it commits nothing that its own disk hasn't, so no write is answered.
 */
final class LogDiskWatch implements Closeable {

    private static final Logger LOG = LoggerFactory.getLogger(LogDiskWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    /** Longer than a disk that works takes for a sync, shorter than clients wait for their writes. */
    static final Duration LIMIT = Duration.ofSeconds(8);

    /** This peer's log. */
    interface Log {

        boolean leads();

        /** The last entry's index. */
        long appended();

        /** The index of the last entry that is on disk. */
        long flushed();
    }

    private final Log own;
    private final Runnable giveUpLead;
    private final LongSupplier nanoTime;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "raft-log-disk");
        thread.setDaemon(true);
        return thread;
    });
    private long lastFlushed = -1;
    private long movedNanos;

    /** @param giveUpLead tried again after the limit, as long as this peer leads and its disk hangs */
    LogDiskWatch(Log own, Runnable giveUpLead, LongSupplier nanoTime) {
        this.own = own;
        this.giveUpLead = giveUpLead;
        this.nanoTime = nanoTime;
    }

    void start() {
        var unused = timer.scheduleWithFixedDelay(this::look, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    void look() {
        try {
            long now = nanoTime.getAsLong();
            long flushed = own.flushed();
            if (!own.leads() || flushed != lastFlushed || flushed >= own.appended()) {
                lastFlushed = flushed;
                movedNanos = now;
            } else if (now - movedNanos >= LIMIT.toNanos()) {
                movedNanos = now;
                LOG.error(
                        "the disk of the metadata log took nothing for {}: entry {} is still not on it. Another peer is"
                                + " to lead",
                        Durations.format(LIMIT),
                        flushed + 1);
                giveUpLead.run();
            }
        } catch (RuntimeException e) {
            LOG.debug("the log could not be looked at", e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
