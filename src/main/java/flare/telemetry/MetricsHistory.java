package flare.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one day of samples of selected metrics in memory, for operators without a monitoring system. The history uses
 * at most 1 MB and is lost on restart.
 */
public final class MetricsHistory {

    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
    static final int MAX_SAMPLES = (int) (Duration.ofDays(1).toMillis() / SAMPLE_INTERVAL.toMillis());

    /** The maximum number of points in a chart. If there are more samples, adjacent samples are averaged. */
    static final int MAX_POINTS = 720;

    private enum Kind {
        /** The current value. */
        LEVEL,
        /** The increase per second. */
        RATE,
        /** The mean value per event since the previous reading, such as the average request latency. */
        MEAN
    }

    /** @param count the divisor for {@link Kind#MEAN} */
    private record Series(String name, Kind kind, DoubleSupplier value, DoubleSupplier count) {}

    /** The raw metric values at one point in time. Each sample is computed from two consecutive readings. */
    private record Reading(Instant at, double[] values, double[] counts) {}

    private record Sample(Instant at, float[] values) {}

    /**
     * The history of a time range, as it is sent to the console.
     *
     * @param end the time of the last point, or null if there is none yet
     * @param stepSeconds the interval between two points
     * @param figures the points of each metric by name, oldest first; a point is null if there was no data
     */
    public record History(@Nullable String end, long stepSeconds, Map<String, List<@Nullable Float>> figures) {}

    private final MeterRegistry registry;
    private final List<Series> series;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable Reading last;

    MetricsHistory(MeterRegistry registry) {
        this.registry = registry;
        this.series = List.of(
                rate("requestsPerSecond", () -> sumCounters("flare.requests", "")),
                rate("refusedPerSecond", () -> sumCounters("flare.requests", "4")),
                rate("failedPerSecond", () -> sumCounters("flare.requests", "5")),
                rate("bytesInPerSecond", () -> sumCounters("flare.request.in", "")),
                rate("bytesOutPerSecond", () -> sumCounters("flare.response.out", "")),
                mean("requestMillis", "flare.request"),
                mean("commitMillis", "flare.metadata.commit"),
                level("commandsPending", "flare.metadata.commands.pending"),
                level("uploads", "flare.uploads.active"),
                level("downloads", "flare.reads.active"),
                rate("copyFailuresPerSecond", () -> sumCounters("flare.copy.failures", "")),
                rate("damagedCopiesPerSecond", () -> sumCounters("flare.damaged.copies", "")),
                level("repairLeft", "flare.repair.left"),
                level("processor", "process.cpu.usage"),
                level("heapBytes", "jvm.memory.used", "area", "heap"),
                level("openFiles", "process.files.open"));
    }

    private static Series rate(String name, DoubleSupplier value) {
        return new Series(name, Kind.RATE, value, () -> 0);
    }

    private Series mean(String name, String timer) {
        return new Series(
                name,
                Kind.MEAN,
                () -> timers(timer).stream()
                        .mapToDouble(each -> each.totalTime(TimeUnit.MILLISECONDS))
                        .sum(),
                () -> timers(timer).stream().mapToDouble(Timer::count).sum());
    }

    private Series level(String name, String gauge, String... tags) {
        return new Series(name, Kind.LEVEL, () -> gauge(gauge, tags), () -> 0);
    }

    private Collection<Timer> timers(String name) {
        return registry.find(name).timers();
    }

    /** Sums the counters whose status label starts with {@code status}. */
    private double sumCounters(String name, String status) {
        return registry.find(name).counters().stream()
                .filter(counter -> Optional.ofNullable(counter.getId().getTag("status"))
                        .orElse("")
                        .startsWith(status))
                .mapToDouble(Counter::count)
                .sum();
    }

    /** Sums the gauges with this name, skipping those that report -1 for unknown. Returns NaN if there are none. */
    private double gauge(String name, String... tags) {
        Collection<Gauge> found = registry.find(name).tags(tags).gauges();
        return found.isEmpty()
                ? Double.NaN
                : found.stream()
                        .mapToDouble(Gauge::value)
                        .filter(value -> value >= 0)
                        .sum();
    }

    /** Takes a sample. The first call only records a baseline, because rates need two readings. */
    public synchronized void sample(Instant now) {
        Reading reading = new Reading(
                now,
                series.stream()
                        .mapToDouble(metric -> metric.value().getAsDouble())
                        .toArray(),
                series.stream()
                        .mapToDouble(metric -> metric.count().getAsDouble())
                        .toArray());
        Reading before = last;
        last = reading;
        if (before == null || !now.isAfter(before.at())) {
            return;
        }
        double seconds = Duration.between(before.at(), now).toMillis() / 1000.0;
        float[] values = new float[series.size()];
        for (int i = 0; i < values.length; i++) {
            double increase = reading.values()[i] - before.values()[i];
            values[i] = (float)
                    switch (series.get(i).kind()) {
                        case LEVEL -> reading.values()[i];
                        case RATE -> increase / seconds;
                        case MEAN -> increase / (reading.counts()[i] - before.counts()[i]);
                    };
        }
        samples.addLast(new Sample(now, values));
        if (samples.size() > MAX_SAMPLES) {
            samples.removeFirst();
        }
    }

    public synchronized History since(Instant since) {
        List<Sample> selected =
                samples.stream().filter(sample -> sample.at().isAfter(since)).toList();
        int step = Math.max(1, Math.ceilDiv(selected.size(), MAX_POINTS));
        Map<String, List<@Nullable Float>> byName = new LinkedHashMap<>();
        for (int i = 0; i < series.size(); i++) {
            byName.put(series.get(i).name(), points(selected, i, step));
        }
        return new History(
                selected.isEmpty() ? null : selected.getLast().at().toString(),
                step * SAMPLE_INTERVAL.toSeconds(),
                byName);
    }

    /** Averages every {@code step} samples into a point. Only the oldest point may cover fewer samples. */
    private static List<@Nullable Float> points(List<Sample> selected, int metric, int step) {
        List<@Nullable Float> points = new ArrayList<>();
        for (int end = selected.size(); end > 0; end -= step) {
            double mean = selected.subList(Math.max(0, end - step), end).stream()
                    .mapToDouble(sample -> sample.values()[metric])
                    .filter(Double::isFinite)
                    .average()
                    .orElse(Double.NaN);
            points.add(Double.isNaN(mean) ? null : (Float) (float) mean);
        }
        Collections.reverse(points);
        return points;
    }
}
