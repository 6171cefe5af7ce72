package flare.sync.events;

import flare.background.worker.BlockingMetadata;
import flare.metadata.ChangeCommand.Progress;
import flare.metadata.ChangeCommand.ScanProgress;
import flare.model.change.Subscription;
import flare.model.text.Plurals;
import flare.object.rules.NotificationRule;
import flare.sync.events.PendingEvent.Position;
import flare.sync.events.window.Backoff;
import flare.sync.events.window.ChangeWindow;
import flare.sync.events.window.ChangeWindow.Entry;
import flare.sync.events.window.WindowBudget;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of one subscription on the leader: its window of events, and the progress that is not yet saved. */
final class Delivery {

    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    private static final int MAX_READ_AHEAD = 10_000;
    private static final long LOSS_LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60));

    /** An event that is ready to be sent. The caller must pass it to {@link #acknowledge} or {@link #fail}. */
    record Send(Delivery delivery, Entry<PendingEvent> entry, NotificationRule rule) {
        boolean isRetry() {
            return entry.failures() > 0;
        }
    }

    /** The priority of failed events whose backoff has ended. */
    enum Retries {
        IN_ORDER,
        /** Retries are sent only if there is no other event to send or to read. */
        LAST,
        NONE
    }

    private record Failure(String lastError, long firstNanos) {}

    private final ChangeWindow<PendingEvent> window;
    private final EventReader reader;
    /** The failure of each event that is waiting for a retry, by its position in the window. */
    private final NavigableMap<Long, Failure> errors = new TreeMap<>();

    /** The subscription as it is stored in the metadata. It is volatile because the metrics read it. */
    private volatile Subscription saved;

    private boolean blocked;
    private long updatedNanos;
    private long loggedLosses;
    private long lossLoggedNanos;
    private boolean hasLoggedLoss;

    Delivery(Subscription saved, BlockingMetadata metadata, WindowBudget budget) {
        this.saved = saved;
        this.loggedLosses = saved.losses().lost();
        this.window = new ChangeWindow<>(0, MAX_READ_AHEAD, budget, BACKOFF);
        this.reader = new EventReader(saved, metadata, window);
    }

    Subscription saved() {
        return saved;
    }

    /**
     * Adopts the stored state.
     *
     * @param blocked true if the events of a deleted bucket with the same name must reach the target first
     */
    void update(Subscription latest, boolean blocked, long nowNanos) {
        this.blocked = blocked;
        updatedNanos = nowNanos;
        if (saved.paused() && !latest.paused()) {
            window.retryNow();
        }
        saved = latest;
        if (nowNanos - lossLoggedNanos >= LOSS_LOG_INTERVAL_NANOS || !hasLoggedLoss) {
            logNewLosses();
        }
        reader.update(latest);
        // Drop the oldest events if no rule selects them anymore. They would otherwise hold back the cursor until their
        // next retry.
        window.skipWhile(event -> reader.findRule(event).isEmpty());
        errors.headMap(window.cursor()).clear();
    }

    /** Returns the next event to send. */
    Optional<Send> poll(long nowNanos, Retries retries) {
        while (isActive()) {
            boolean mayRetry = switch (retries) {
                case IN_ORDER -> true;
                case LAST -> !window.hasReady() && !canRead();
                case NONE -> false;
            };
            Optional<Entry<PendingEvent>> next = mayRetry ? window.poll(nowNanos) : window.pollWithoutRetries();
            if (next.isEmpty()) {
                break;
            }
            Optional<NotificationRule> rule = reader.findRule(next.get().value());
            if (rule.isPresent()) {
                return Optional.of(new Send(this, next.get(), rule.get()));
            }
            acknowledge(next.get());
        }
        return Optional.empty();
    }

    void acknowledge(Entry<PendingEvent> entry) {
        errors.remove(entry.sequence());
        window.acknowledge(entry);
    }

    void fail(Entry<PendingEvent> entry, String error, long nowNanos) {
        errors.merge(
                entry.sequence(),
                new Failure(error, nowNanos),
                (first, last) -> new Failure(error, first.firstNanos()));
        window.fail(entry, nowNanos);
    }

    /** Returns true if a page should be read. Pages are read on demand, so a dead target holds little memory. */
    boolean canRead() {
        return isActive() && !window.hasReady() && reader.canRead();
    }

    /** Returns true if the subscription can be removed. A deleted bucket's subscription ends without a command. */
    boolean hasFinished() {
        return reader.hasFinished()
                && !saved.bucketDeleted()
                && saved.losses().unresolved().isEmpty();
    }

    void readPage() {
        reader.readPage();
    }

    boolean isWaitingForChanges() {
        return isActive() && !window.hasReady() && !reader.hasUnreadChanges();
    }

    OptionalLong nextRetryNanos() {
        return isActive() ? window.nextRetryNanos() : OptionalLong.empty();
    }

    void retryNow() {
        window.retryNow();
    }

    /** Returns the progress if it differs from the saved state, so that an idle subscription submits nothing (EV3). */
    Optional<Progress> unsavedProgress() {
        Position position =
                window.oldest().map(oldest -> oldest.value().before()).orElseGet(reader::position);
        Optional<ScanProgress> replay = position.replay()
                .filter(scan -> reader.isRequested(position.replay())
                        && (scan.finished()
                                || !scan.after()
                                        .equals(saved.scan().orElseThrow().after())));
        Progress progress = new Progress(
                saved.id(),
                saved.rulesRevision(),
                position.cursor(),
                replay,
                List.of(),
                List.of(),
                lastError(),
                "",
                false);
        boolean changed = progress.cursor() > saved.cursor()
                || replay.isPresent()
                || !progress.lastError().equals(saved.lastError());
        return changed ? Optional.of(progress) : Optional.empty();
    }

    /** Returns the number of undelivered events. This is an upper bound, because unread changes may match no rule. */
    long countUndelivered() {
        return window.size()
                + Math.max(
                        0,
                        saved.cursor()
                                + saved.backlog().changes()
                                - reader.position().cursor());
    }

    void close() {
        logNewLosses();
        window.discard();
    }

    /** Logs the total if it has grown. The shared rate limiter is unsuitable, because it ignores digits. */
    private void logNewLosses() {
        if (saved.losses().lost() > loggedLosses) {
            loggedLosses = saved.losses().lost();
            lossLoggedNanos = updatedNanos;
            hasLoggedLoss = true;
            LOG.warn(
                    "Delivery from {} has lost {} in total, because the change log was full. Run 'flare events status'.",
                    DeliveryAlarm.subjectOf(saved),
                    Plurals.count(loggedLosses, "change"));
        }
    }

    private boolean isActive() {
        return !saved.paused() && !blocked;
    }

    /** Describes the failure of the oldest event, or else of the last read. Returns an empty string if neither failed. */
    private String lastError() {
        return window.oldest()
                .flatMap(oldest -> Optional.ofNullable(errors.get(oldest.sequence()))
                        .map(failure -> oldest.value()
                                .describeFailure(
                                        failure.lastError(), Duration.ofNanos(updatedNanos - failure.firstNanos()))))
                .orElseGet(reader::lastError);
    }
}
