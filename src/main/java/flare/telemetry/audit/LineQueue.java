package flare.telemetry.audit;

import flare.model.ByteSize;
import flare.telemetry.LogMarkers;
import flare.util.DaemonThreads;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bounded queue of one destination, and the thread that writes to it. A failed write is retried with backoff. While
 * the queue is full, new lines are dropped and counted. Each dropped line is passed to a fallback.
 */
final class LineQueue {

    private static final Logger LOG = LoggerFactory.getLogger(LineQueue.class);

    private static final int MAX_BATCH_BYTES = 256 * 1024;
    private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    private final Destination destination;
    private final long maxBytes;
    private final Consumer<byte[]> fallback;
    private final Counter dropped;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);
    /** Lines stay here until they have been written. */
    private final Deque<byte[]> lines = new ArrayDeque<>();

    private long queuedBytes;
    private long unreportedDrops;
    private volatile boolean failing;

    private LineQueue(Destination destination, ByteSize size, Consumer<byte[]> fallback, MeterRegistry metrics) {
        this.fallback = fallback;
        this.destination = destination;
        this.maxBytes = size.bytes();
        this.dropped = Counter.builder("flare.audit.dropped")
                .description("Audit lines that did not reach a destination")
                .tag("destination", destination.name())
                .register(metrics);
        this.thread = DaemonThreads.create("flare-audit-" + destination.name(), this::run);
    }

    static LineQueue start(Destination destination, ByteSize size, Consumer<byte[]> fallback, MeterRegistry metrics) {
        LineQueue queue = new LineQueue(destination, size, fallback, metrics);
        Gauge.builder("flare.audit.failing", queue, self -> self.failing ? 1 : 0)
                .description("1 if the last write to an audit destination failed")
                .tag("destination", destination.name())
                .register(metrics);
        queue.thread.start();
        return queue;
    }

    /** The last line may exceed the limit, so that a long line is not more likely to be dropped than a short one. */
    synchronized void offer(byte[] line) {
        if (queuedBytes >= maxBytes || isClosing()) {
            drop(List.of(line));
            return;
        }
        lines.add(line);
        queuedBytes += line.length;
        notifyAll();
    }

    private boolean isClosing() {
        return closing.getCount() == 0;
    }

    private void run() {
        try {
            for (List<byte[]> batch = nextBatch(); !batch.isEmpty() && deliver(batch); batch = nextBatch()) {
                remove(batch.size());
                reportDrops();
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped writing the audit log to {}", destination.name(), e);
        } catch (RuntimeException | Error e) {
            reportFailure(e);
            throw e;
        }
    }

    /** Waits for lines. Returns none if the queue is closing and empty. */
    private synchronized List<byte[]> nextBatch() throws InterruptedException {
        while (lines.isEmpty() && !isClosing()) {
            wait();
        }
        List<byte[]> batch = new ArrayList<>();
        long bytes = 0;
        for (byte[] line : lines) {
            bytes += line.length;
            if (!batch.isEmpty() && (bytes > MAX_BATCH_BYTES || batch.size() == destination.maxLinesPerWrite())) {
                break;
            }
            batch.add(line);
        }
        return batch;
    }

    private synchronized void remove(int count) {
        for (int i = 0; i < count && !lines.isEmpty(); i++) {
            queuedBytes -= lines.remove().length;
        }
    }

    /** Retries until the lines are written or rejected. Returns false if a write fails during shutdown. */
    private boolean deliver(List<byte[]> batch) throws InterruptedException {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        batch.forEach(joined::writeBytes);
        byte[] bytes = joined.toByteArray();
        long backoffMillis = MIN_BACKOFF.toMillis();
        while (true) {
            boolean lastAttempt = isClosing();
            try {
                destination.write(bytes);
                failing = false;
                return true;
            } catch (Destination.RejectedException e) {
                reportFailure(e);
                drop(batch);
                return true;
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                // A failed thread start throws OutOfMemoryError, and the JVM keeps running.
                reportFailure(e);
            }
            if (lastAttempt) {
                return false;
            }
            var _ = closing.await(backoffMillis, TimeUnit.MILLISECONDS);
            backoffMillis = Math.min(2 * backoffMillis, MAX_BACKOFF.toMillis());
        }
    }

    private void reportFailure(Throwable failure) {
        failing = true;
        LOG.warn(
                LogMarkers.REPEATING, "Cannot write the audit log to {}: {}", destination.name(), failure.getMessage());
    }

    private synchronized void drop(Collection<byte[]> undelivered) {
        undelivered.forEach(fallback);
        dropped.increment(undelivered.size());
        unreportedDrops += undelivered.size();
    }

    private void reportDrops() {
        synchronized (this) {
            if (unreportedDrops == 0) {
                return;
            }
            unreportedDrops = 0;
        }
        LOG.warn(
                LogMarkers.REPEATING,
                "The audit log's destination {} was too slow or failed, and lacks {} lines so far. Look for them in"
                        + " flare.audit.file, or else in " + AuditLog.UNDELIVERED + " in the data directory.",
                destination.name(),
                (long) dropped.count());
    }

    synchronized void beginClose() {
        closing.countDown();
        notifyAll();
    }

    /** Waits for the queued lines to be written, and drops those that remain at the deadline. */
    void awaitClosed(long deadlineNanos) {
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
        int remaining;
        synchronized (this) {
            remaining = lines.size();
            drop(lines);
            remove(remaining);
        }
        if (remaining > 0) {
            LOG.warn("Stopping with {} audit lines that were not written to {}", remaining, destination.name());
        }
    }
}
