package flare.sync.replication;

import flare.background.worker.Alarm;
import flare.background.worker.Worker;
import flare.metadata.ChangeSignal;
import flare.model.change.Subscription;
import flare.sync.replication.transfer.LocalStore;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replicates buckets while this process is the Raft leader (decision 0083). A step waits only for the metadata: all
 * requests to targets run on other threads. Until a bucket has a rule, the worker only lists the subscriptions.
 */
public final class ReplicationWorker implements Worker {

    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(50);
    private static final Duration SAVE_INTERVAL = Duration.ofMillis(250);

    public record Dependencies(
            LocalStore store, ChangeSignal changes, MeterRegistry metrics, Clock clock, LongSupplier nanoTime) {}

    private final Dependencies dependencies;
    private final long term;
    /** True while the next logged change must wake the worker. A busy worker polls, so writes do not each cause a step. */
    private final AtomicBoolean isIdle = new AtomicBoolean();

    private volatile Runnable wake = () -> {};
    private final Runnable onChange = this::wakeIfIdle;
    private @Nullable Replicators replicators;
    private List<Subscription> subscriptions = List.of();
    private Optional<String> alarm = Optional.empty();
    private long refreshNanos;
    private long saveNanos;

    public ReplicationWorker(Dependencies dependencies, long term) {
        this.dependencies = dependencies;
        this.term = term;
        this.refreshNanos = dependencies.nanoTime().getAsLong();
        this.saveNanos = refreshNanos;
    }

    @Override
    public String name() {
        return "replication";
    }

    @Override
    public void start(Runnable wakeWorker) {
        wake = wakeWorker;
    }

    @Override
    public Step step() {
        long now = dependencies.nanoTime().getAsLong();
        boolean refreshes = now - refreshNanos >= 0;
        isIdle.set(refreshes);
        if (refreshes) {
            if (replicators != null && now - saveNanos >= 0) {
                replicators.save(term);
                saveNanos = now + SAVE_INTERVAL.toNanos();
            }
            refresh();
            refreshNanos = dependencies.nanoTime().getAsLong() + REFRESH_INTERVAL.toNanos();
        }
        Replicators current = replicators;
        if (current == null) {
            return Step.Idle.untilChange(IDLE_INTERVAL);
        } else if (current.advance()) {
            return new Step.Busy(0);
        } else if (current.hasWork()) {
            return new Step.Paced(REFRESH_INTERVAL);
        } else if (!refreshes) {
            return new Step.Idle(REFRESH_INTERVAL);
        }
        boolean hasItems = subscriptions.stream().anyMatch(each -> each.items().total() > 0);
        return hasItems || current.isChecking()
                ? new Step.Idle(IDLE_INTERVAL)
                : Step.Idle.untilChangeOr(SetupCheck.IDENTITY_INTERVAL, IDLE_INTERVAL);
    }

    private void wakeIfIdle() {
        if (isIdle.compareAndSet(true, false)) {
            wake.run();
        }
    }

    private void refresh() {
        subscriptions = dependencies.store().listSubscriptions();
        if (subscriptions.isEmpty()) {
            alarm = Optional.empty();
            stop();
            return;
        }
        if (replicators == null) {
            replicators = new Replicators(dependencies, wake);
            dependencies.changes().addLogReader(onChange);
        }
        replicators.update(subscriptions);
        Instant now = dependencies.clock().instant();
        alarm = replicators
                .startFailure()
                .or(() -> subscriptions.stream()
                        .flatMap(each -> ReplicationHealth.findAlarm(each, now).stream()
                                .map(problem -> "Replication of " + ReplicationHealth.describe(each) + ": " + problem
                                        + ". Run 'flare replication status'"))
                        .findFirst());
    }

    @Override
    public Stats stats() {
        long left = subscriptions.stream()
                .mapToLong(each -> each.backlog().changes() + each.items().total())
                .sum();
        return new Stats(replicators == null ? 0 : replicators.countSent(), left, "", alarm.map(Alarm::other));
    }

    @Override
    public void stop() {
        if (replicators != null) {
            dependencies.changes().removeLogReader(onChange);
            replicators.stop();
            replicators = null;
        }
    }
}
