package flare.sync.replication;

import flare.model.change.Subscription;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** The metrics of each bucket and destination. Only the leader exports them. */
final class ReplicationMetrics {

    private final MeterRegistry registry;
    private final Clock clock;
    private final Map<Tags, Series> series = new HashMap<>();

    ReplicationMetrics(MeterRegistry registry, Clock clock) {
        this.registry = registry;
        this.clock = clock;
    }

    void update(List<Subscription> subscriptions) {
        Set<Series> current = new HashSet<>();
        for (Subscription subscription : subscriptions) {
            Series found = find(subscription);
            found.latest = subscription;
            current.add(found);
        }
        series.values().stream()
                .filter(each -> !current.contains(each))
                .forEach(each -> each.meters.forEach(registry::remove));
        series.values().retainAll(current);
    }

    LongConsumer sentBytes(Subscription subscription) {
        return find(subscription).sentBytes::add;
    }

    private Series find(Subscription subscription) {
        Tags labels = Tags.of(
                "bucket",
                subscription.bucketName().value(),
                "target",
                subscription.id().target().value(),
                "destination",
                subscription.id().remoteBucket().orElseThrow().value());
        return series.computeIfAbsent(labels, _ -> new Series(labels, subscription));
    }

    private final class Series {

        private final Tags labels;
        private final List<Meter> meters = new ArrayList<>();
        private final LongAdder sentBytes = new LongAdder();
        private volatile Subscription latest;

        Series(Tags labels, Subscription first) {
            this.labels = labels;
            this.latest = first;
            gauge(
                    "flare.replication.lag.seconds",
                    "Age of the oldest unsent change",
                    now -> ReplicationHealth.lag(now, clock.instant()).toSeconds());
            gauge(
                    "flare.replication.backlog.changes",
                    "Changes and large versions waiting to be sent",
                    now -> now.backlog().changes() + now.items().pending());
            gauge(
                    "flare.replication.backlog.bytes",
                    "Bytes of the versions waiting to be sent",
                    now -> now.backlog().bytes() + now.items().bytes());
            gauge(
                    "flare.replication.failed.versions",
                    "Versions that could not be replicated",
                    ReplicationHealth::countFailed);
            gauge(
                    "flare.replication.scanning",
                    "1 while a scan is requested or running",
                    now -> now.scan().isPresent() ? 1 : 0);
            gauge(
                    "flare.replication.paused",
                    "1 if an operator has paused the replication",
                    now -> now.paused() ? 1 : 0);
            gauge(
                    "flare.replication.unavailable",
                    "1 if the destination does not accept writes",
                    now -> now.lastError().isEmpty() ? 0 : 1);
            counter(
                    "flare.replication.lost.changes",
                    "Changes dropped from a full change log",
                    now -> now.losses().lost());
            counter("flare.replication.sent.bytes", "Object bytes sent, including retries", now -> sentBytes.sum());
        }

        private void gauge(String name, String description, ToLongFunction<Subscription> value) {
            meters.add(Gauge.builder(name, () -> value.applyAsLong(latest))
                    .description(description)
                    .tags(labels)
                    .register(registry));
        }

        private void counter(String name, String description, ToLongFunction<Subscription> value) {
            meters.add(FunctionCounter.builder(name, this, self -> (double) value.applyAsLong(self.latest))
                    .description(description)
                    .tags(labels)
                    .register(registry));
        }
    }
}
