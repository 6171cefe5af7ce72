package flare.sync.events;

import flare.model.change.Subscription;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;

/** The metrics of each bucket and target. They exist only while this process delivers the events. Thread-safe. */
public final class DeliveryMetrics {

    private final MeterRegistry registry;
    private final InstantSource clock;
    private final Map<Tags, Series> series = new HashMap<>();

    public DeliveryMetrics(MeterRegistry registry, InstantSource clock) {
        this.registry = registry;
        this.clock = clock;
    }

    synchronized void add(Delivery delivery) {
        series.computeIfAbsent(tags(delivery), Series::new).deliveries.add(delivery);
    }

    synchronized void remove(Delivery delivery) {
        Series found = series.get(tags(delivery));
        if (found != null && found.deliveries.remove(delivery) && found.deliveries.isEmpty()) {
            series.remove(tags(delivery));
            found.meters.forEach(registry::remove);
        }
    }

    synchronized void countSend(Delivery delivery, boolean acknowledged) {
        Series found = series.get(tags(delivery));
        if (found != null) {
            (acknowledged ? found.sent : found.failures).increment();
        }
    }

    private static Tags tags(Delivery delivery) {
        return Tags.of(
                "bucket",
                delivery.saved().bucketName().value(),
                "target",
                delivery.saved().id().target().value());
    }

    private final class Series {

        /**
         * The deliveries with these labels. There can be several while the backlog of
         * a deleted bucket with the same name is being sent.
         */
        private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();

        private final List<Meter> meters = new ArrayList<>();
        private final Tags tags;
        private final Counter sent;
        private final Counter failures;

        Series(Tags tags) {
            this.tags = tags;
            this.sent = counter("flare.events.sent", "Events that the target acknowledged");
            this.failures = counter("flare.events.failures", "Attempts to send an event that failed");
            gauge(
                    "flare.events.backlog",
                    "Changes that are waiting for delivery",
                    saved -> saved.backlog().changes());
            gauge(
                    "flare.events.lag.seconds",
                    "Age of the oldest change that is waiting for delivery",
                    saved -> DeliveryAlarm.lagOf(saved, clock.instant()).toSeconds());
            gauge(
                    "flare.events.lost",
                    "Changes that were dropped because the change log was full",
                    saved -> saved.losses().lost());
            gauge(
                    "flare.events.loss.unacknowledged",
                    "1 from a loss until an operator acknowledges it, otherwise 0",
                    saved -> saved.losses().unresolved().isPresent() ? 1 : 0);
            gauge(
                    "flare.events.paused",
                    "1 if an operator has paused the delivery, otherwise 0",
                    saved -> saved.paused() ? 1 : 0);
        }

        private Counter counter(String name, String description) {
            Counter counter =
                    Counter.builder(name).description(description).tags(tags).register(registry);
            meters.add(counter);
            return counter;
        }

        private void gauge(String name, String description, ToLongFunction<Subscription> value) {
            meters.add(Gauge.builder(
                            name,
                            () -> deliveries.stream()
                                    .map(Delivery::saved)
                                    .mapToLong(value)
                                    .max()
                                    .orElse(0))
                    .description(description)
                    .tags(tags)
                    .register(registry));
        }
    }
}
