package flare.sync.events;

import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.ChangeQuery;
import flare.metadata.ChangeSignal;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.change.Purpose;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.Target;
import flare.model.target.TargetName;
import flare.model.text.Plurals;
import flare.object.rules.NotificationRule;
import flare.object.rules.NotificationTimeline;
import flare.sync.events.record.EventRecords;
import flare.sync.events.send.EventMessage;
import flare.sync.events.send.SendException;
import flare.sync.events.send.Sender;
import flare.sync.events.window.WindowBudget;
import flare.telemetry.CrashPoint;
import flare.telemetry.LogMarkers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the events of all buckets to their targets (decision 0078). A step collects finished sends, reads the change
 * logs and starts new sends. It never waits for a target. Each new change and each finished send wakes the worker.
 *
 * <p>The worker reads the local state without confirming the leadership. That state holds only committed changes, so a
 * deposed leader can repeat events, but cannot invent or reorder them.
 */
public final class DeliveryWorker implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryWorker.class);

    private static final int MAX_BUFFERED_EVENTS = 40_000;
    private static final long MAX_BUFFERED_BYTES = 32L << 20;

    /** The interval between reads of the subscriptions while none of them could send a new change anyway. */
    private static final long SLOW_REFRESH_NANOS = Duration.ofMillis(100).toNanos();

    /**
     * The pause between two reads of the subscriptions grows by one millisecond for this many subscriptions. This
     * limits the CPU time that the reads use.
     */
    private static final int SUBSCRIPTIONS_PER_MILLISECOND = 20;

    /** The services that outlive a term. */
    public record Dependencies(
            BlockingMetadata metadata,
            Function<Target, Sender> senders,
            EventRecords records,
            DeliveryMetrics metrics,
            InstantSource clock,
            LongSupplier nanoTime) {}

    private record Outcome(
            TargetChannel channel,
            Delivery.Send send,
            @Nullable Throwable failure) {}

    /**
     * A bucket name and a target. Consumers cannot distinguish a deleted bucket from a new one with the same name, so
     * the subscriptions of one route are delivered one after the other.
     */
    private record Route(BucketName bucket, TargetName target) {}

    private final Dependencies services;
    private final BlockingMetadata metadata;
    private final ProgressSaver saver;
    private final WindowBudget budget = new WindowBudget(MAX_BUFFERED_EVENTS, MAX_BUFFERED_BYTES);
    private final Map<SubscriptionId, Delivery> deliveries = new LinkedHashMap<>();
    private final Map<TargetName, TargetChannel> channels = new LinkedHashMap<>();
    /** The results of finished sends. The limit on sends in flight also bounds this queue. */
    private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean changed = new AtomicBoolean(true);
    private final Runnable onChange = this::onChange;
    private volatile Runnable wake = () -> {};
    private @Nullable String clusterId;
    private long refreshedNanos;
    private long delivered;

    public DeliveryWorker(Dependencies services, long term) {
        this.services = services;
        this.metadata = services.metadata();
        long now = services.nanoTime().getAsLong();
        this.saver = new ProgressSaver(metadata, term, now, onChange);
        this.refreshedNanos = now - ChangeSignal.MAX_SLEEP.toNanos();
    }

    @Override
    public String name() {
        return "events";
    }

    @Override
    public void start(Runnable wake) {
        this.wake = wake;
        metadata.changes().addLogReader(onChange);
    }

    @Override
    public Step step() {
        long now = services.nanoTime().getAsLong();
        collectOutcomes(now);
        if (nanosUntilRefresh(now) <= 0) {
            refresh(now);
        }
        deliveries.values().stream().filter(Delivery::canRead).forEach(Delivery::readPage);
        long pauseNanos = Long.MAX_VALUE;
        for (TargetChannel channel : channels.values()) {
            channel.poll(now).forEach(send -> startSend(channel, send));
            pauseNanos = Math.min(pauseNanos, channel.nanosUntilDue(now).orElse(Long.MAX_VALUE));
        }
        pauseNanos =
                Math.min(pauseNanos, saver.saveIfDue(deliveries.values(), now).orElse(Long.MAX_VALUE));
        pauseNanos = Math.min(pauseNanos, nanosUntilRefresh(now));
        if (pauseNanos <= 0 || deliveries.values().stream().anyMatch(Delivery::canRead)) {
            return new Step.Busy(0);
        }
        Duration pause = Duration.ofNanos(pauseNanos);
        boolean sending = subscriptions()
                .anyMatch(saved -> !saved.paused()
                        && (saved.backlog().changes() > 0 || saved.scan().isPresent()));
        return sending ? new Step.Paced(pause) : new Step.Idle(pause);
    }

    @Override
    public Stats stats() {
        Instant now = services.clock().instant();
        long backlog =
                subscriptions().mapToLong(saved -> saved.backlog().changes()).sum();
        boolean stalled = subscriptions()
                .anyMatch(saved -> saved.paused() || !saved.lastError().isEmpty());
        Optional<String> alarm = subscriptions()
                .flatMap(saved -> DeliveryAlarm.of(saved, now).stream())
                .findFirst()
                .map(first -> first.subject() + ": " + first.problem() + "; see 'flare events status'");
        return new Stats(
                delivered,
                backlog,
                stalled ? "some deliveries are paused or failing; see 'flare events status'" : "",
                alarm.map(Alarm::other));
    }

    @Override
    public void stop() {
        metadata.changes().removeLogReader(onChange);
        try {
            // Save the progress, so that events are not repeated after a clean shutdown. If the term has ended, the
            // state machine rejects the command.
            collectOutcomes(services.nanoTime().getAsLong());
            saver.save(deliveries.values());
        } finally {
            List.copyOf(deliveries.values()).forEach(this::remove);
        }
    }

    private void onChange() {
        if (!changed.getAndSet(true)) {
            wake.run();
        }
    }

    private Stream<Subscription> subscriptions() {
        return deliveries.values().stream().map(Delivery::saved);
    }

    private void collectOutcomes(long now) {
        for (Outcome outcome = outcomes.poll(); outcome != null; outcome = outcomes.poll()) {
            Throwable failure = outcome.failure();
            services.metrics().countSend(outcome.send().delivery(), failure == null);
            if (failure == null) {
                CrashPoint.EVENT_ACKNOWLEDGED.reached();
                delivered++;
                outcome.channel().onSuccess(outcome.send(), now);
            } else {
                String error = describe(failure);
                LOG.warn(
                        LogMarkers.REPEATING,
                        "Cannot send an event to the target {}, and will retry: {}",
                        outcome.send().rule().target(),
                        error);
                outcome.channel().onFailure(outcome.send(), error, now);
            }
        }
    }

    /**
     * Returns the message of a {@link SendException}, or the class name of any other failure, whose message could
     * contain a secret.
     */
    private static String describe(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return describe(failure.getCause());
        }
        return failure instanceof SendException
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getName();
    }

    private long nanosUntilRefresh(long now) {
        long interval = ChangeSignal.MAX_SLEEP.toNanos();
        if (changed.get()) {
            boolean waiting = deliveries.values().stream().anyMatch(Delivery::isWaitingForChanges);
            interval = TimeUnit.MILLISECONDS.toNanos(deliveries.size() / SUBSCRIPTIONS_PER_MILLISECOND)
                    + (waiting ? 0 : SLOW_REFRESH_NANOS);
        }
        return refreshedNanos + interval - now;
    }

    private void refresh(long now) {
        changed.set(false);
        try {
            Map<SubscriptionId, Subscription> latest = new LinkedHashMap<>();
            metadata.await(NotificationSubscriptions.list(metadata::startLocalRead))
                    .forEach(saved -> latest.put(saved.id(), saved));
            for (Delivery delivery : List.copyOf(deliveries.values())) {
                Subscription saved = latest.get(delivery.saved().id());
                if (saved == null || saved.created() != delivery.saved().created()) {
                    warnOfDiscardedEvents(delivery);
                    remove(delivery);
                }
            }
            Map<TargetName, Optional<TargetChannel>> updated = new HashMap<>();
            Set<Route> draining = new HashSet<>();
            // The subscriptions are sorted by bucket id, so a deleted bucket precedes its successor.
            for (Subscription saved : latest.values()) {
                Route route = new Route(saved.bucketName(), saved.id().target());
                updated.computeIfAbsent(saved.id().target(), this::updateChannel)
                        .ifPresent(channel -> deliveries
                                .computeIfAbsent(saved.id(), id -> create(saved, channel))
                                .update(saved, draining.contains(route), now));
                if (saved.bucketDeleted() && saved.backlog().changes() > 0) {
                    draining.add(route);
                }
            }
            deliveries.values().stream()
                    .filter(Delivery::hasFinished)
                    .map(delivery -> delivery.saved().id().bucket())
                    .distinct()
                    .forEach(this::removeFinished);
            refreshedNanos = now;
        } catch (RuntimeException e) {
            changed.set(true);
            throw e;
        }
    }

    /** Removes the subscriptions whose earlier rules have no events left. The next refresh repeats a failed attempt. */
    private void removeFinished(BucketId bucket) {
        metadata.readLocal(new ChangeQuery.GetRules(bucket, Purpose.NOTIFICATION))
                .map(NotificationTimeline::decode)
                .map(rules -> rules.replace(
                        bucket, rules.current(), metadata.readLocal(new ChangeQuery.GetSubscriptions(bucket))))
                .ifPresent(command -> {
                    var _ = metadata.start(command).whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.debug("Cannot remove a finished subscription", failure);
                        }
                    });
                });
    }

    /** Below {@link FeatureLevel#EARLIER_RULES}, removing a target's last rule discards its backlog. */
    private void warnOfDiscardedEvents(Delivery ended) {
        if (ended.countUndelivered() > 0
                && !ended.saved().bucketDeleted()
                && metadata.readLocal(new Query.GetCluster()).orElseThrow().featureLevel()
                        < FeatureLevel.EARLIER_RULES) {
            LOG.warn(
                    "Discarded up to {} from {}, because the last rule for the target was removed",
                    Plurals.count(ended.countUndelivered(), "undelivered event"),
                    DeliveryAlarm.subjectOf(ended.saved()));
        }
    }

    /**
     * Creates or updates the target's channel. Returns empty if the target and its subscriptions have been removed
     * since the subscriptions were listed.
     */
    private Optional<TargetChannel> updateChannel(TargetName name) {
        if (clusterId == null) {
            clusterId = metadata.readLocal(new Query.GetCluster())
                    .orElseThrow()
                    .clusterId()
                    .toString();
        }
        return metadata.readLocal(new ChangeQuery.GetTarget(name)).map(target -> {
            TargetChannel channel = channels.computeIfAbsent(name, _ -> new TargetChannel(target, services.senders()));
            channel.update(target);
            return channel;
        });
    }

    private Delivery create(Subscription saved, TargetChannel channel) {
        Delivery delivery = new Delivery(saved, metadata, budget);
        channel.add(delivery);
        services.metrics().add(delivery);
        return delivery;
    }

    private void remove(Delivery delivery) {
        SubscriptionId id = delivery.saved().id();
        deliveries.remove(id);
        delivery.close();
        services.metrics().remove(delivery);
        TargetChannel channel = Objects.requireNonNull(channels.get(id.target()));
        channel.remove(delivery);
        if (channel.isUnused()) {
            channels.remove(id.target());
            channel.close();
        }
    }

    private void startSend(TargetChannel channel, Delivery.Send send) {
        // Composing turns an exception into an outcome, so that the event is retried instead of staying in flight.
        var _ = CompletableFuture.completedStage(send)
                .thenApply(this::render)
                .thenCompose(channel::send)
                .whenComplete((done, failure) -> {
                    outcomes.add(new Outcome(channel, send, failure));
                    wake.run();
                });
    }

    private EventMessage render(Delivery.Send send) {
        Subscription saved = send.delivery().saved();
        PendingEvent event = send.entry().value();
        NotificationRule rule = send.rule();
        return new EventMessage(
                clusterId + "-" + rule.target() + "-" + saved.id().bucket().value() + "-" + event.id(),
                saved.bucketName() + "/" + event.change().key().text(),
                services.records().forTarget(rule.filter().format(), rule.id(), saved, event.change()));
    }
}
