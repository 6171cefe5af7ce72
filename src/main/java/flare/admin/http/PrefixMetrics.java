package flare.admin.http;

import flare.model.Quota;
import flare.model.prefix.PrefixUsage;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToDoubleBiFunction;

/** The gauges of declared prefixes. A prefix has no usage gauges while it is being counted. */
final class PrefixMetrics {

    private final MultiGauge bytes;
    private final MultiGauge objects;
    private final MultiGauge quotaRatio;
    private final MultiGauge omitted;

    /** @param gauges registers a gauge with a name and a description */
    PrefixMetrics(BiFunction<String, String, MultiGauge> gauges) {
        bytes = gauges.apply(
                "flare.prefix.bytes", "Bytes in the folder, including noncurrent versions and open uploads");
        objects = gauges.apply("flare.prefix.objects", "Objects in the folder");
        quotaRatio = gauges.apply("flare.prefix.quota.ratio", "Share of the folder's quota that is used");
        omitted = gauges.apply("flare.prefix.omitted.folders", "Folders of the prefix that have no metrics");
    }

    void update(List<PrefixUsage> all) {
        List<PrefixUsage> counted = all.stream().filter(PrefixUsage::counted).toList();
        List<PrefixUsage> limited =
                counted.stream().filter(usage -> !usage.rule().quota().isNone()).toList();
        register(bytes, counted, (quota, counter) -> counter.totalBytes());
        register(objects, counted, (quota, counter) -> counter.objects());
        register(
                quotaRatio,
                limited,
                (quota, counter) -> Math.max(
                        ratio(counter.totalBytes(), quota.maxBytes()),
                        ratio(counter.objects() + counter.olderVersions(), quota.maxObjects())));
        omitted.register(
                counted.stream()
                        .<MultiGauge.Row<?>>map(usage -> MultiGauge.Row.of(tags(usage), usage.omitted()))
                        .toList(),
                true);
    }

    private static void register(
            MultiGauge gauge, List<PrefixUsage> all, ToDoubleBiFunction<Quota, PrefixUsage.Counter> value) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (PrefixUsage usage : all) {
            usage.counters()
                    .forEach(counter -> rows.add(MultiGauge.Row.of(
                            tags(usage).and("folder", counter.folder()),
                            value.applyAsDouble(usage.rule().quota(), counter))));
        }
        gauge.register(rows, true);
    }

    private static Tags tags(PrefixUsage usage) {
        return Tags.of("bucket", usage.bucket().value(), "prefix", usage.rule().pattern());
    }

    private static double ratio(long used, Optional<Long> max) {
        return max.map(limit -> (double) used / limit).orElse(0.0);
    }
}
