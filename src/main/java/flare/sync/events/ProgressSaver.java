package flare.sync.events;

import flare.background.worker.BlockingMetadata;
import flare.metadata.ChangeCommand.AdvanceSubscriptions;
import flare.metadata.ChangeCommand.Progress;
import flare.telemetry.CrashPoint;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the progress of deliveries at intervals, without waiting for the commit. A failed save is repeated. */
final class ProgressSaver {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressSaver.class);
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final BlockingMetadata metadata;
    private final long term;
    private final Runnable onFinished;
    private final AtomicInteger inFlight = new AtomicInteger();
    private long dueNanos;

    ProgressSaver(BlockingMetadata metadata, long term, long nowNanos, Runnable onFinished) {
        this.metadata = metadata;
        this.term = term;
        this.dueNanos = nowNanos;
        this.onFinished = onFinished;
    }

    /** Saves if a save is due. Otherwise returns the time until the next call is needed, if any. */
    OptionalLong saveIfDue(Collection<Delivery> deliveries, long nowNanos) {
        if (dueNanos - nowNanos > 0) {
            return OptionalLong.of(dueNanos - nowNanos);
        }
        if (inFlight.get() == 0 && save(deliveries)) {
            dueNanos = nowNanos + INTERVAL_NANOS;
        }
        return OptionalLong.empty();
    }

    /** Returns false if there was nothing to save. */
    boolean save(Collection<Delivery> deliveries) {
        List<Progress> unsaved = deliveries.stream()
                .flatMap(delivery -> delivery.unsavedProgress().stream())
                .toList();
        for (int from = 0; from < unsaved.size(); from += AdvanceSubscriptions.MAX_SUBSCRIPTIONS) {
            List<Progress> batch =
                    unsaved.subList(from, Math.min(from + AdvanceSubscriptions.MAX_SUBSCRIPTIONS, unsaved.size()));
            CrashPoint.BEFORE_EVENT_CURSOR_SAVED.reached();
            CompletionStage<?> commit = metadata.start(new AdvanceSubscriptions(batch, term));
            inFlight.incrementAndGet();
            var _ = commit.whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.debug("Cannot save the progress of notifications", failure);
                }
                inFlight.decrementAndGet();
                onFinished.run();
            });
        }
        return !unsaved.isEmpty();
    }
}
