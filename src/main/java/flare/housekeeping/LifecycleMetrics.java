package flare.housekeeping;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Map;

/** Figures of what expires by buckets' rules: what this process did while it led. */
final class LifecycleMetrics {

    /** What can expire. */
    enum Kind {
        OBJECT("object"),
        NONCURRENT("noncurrent"),
        MARKER("delete-marker"),
        UPLOAD("upload");

        final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    private final Map<Kind, Counter> expired = new EnumMap<>(Kind.class);
    private final Counter read;
    private volatile double lastEndSeconds = Double.NaN;

    LifecycleMetrics(MeterRegistry metrics) {
        for (Kind kind : Kind.values()) {
            expired.put(
                    kind,
                    Counter.builder("flare.lifecycle.expired")
                            .description("What buckets' lifecycle rules have removed")
                            .tag("kind", kind.label)
                            .register(metrics));
        }
        read = Counter.builder("flare.lifecycle.read")
                .description("Versions that were looked at since a rule could have made them due")
                .register(metrics);
        Gauge.builder("flare.lifecycle.last.pass.end", this, figures -> figures.lastEndSeconds)
                .description("When all rules had last been acted on, Unix time")
                .register(metrics);
    }

    void expired(Kind kind) {
        Counter counter = expired.get(kind);
        if (counter != null) {
            counter.increment();
        }
    }

    void read(int versions) {
        read.increment(versions);
    }

    void ended(long millis) {
        lastEndSeconds = millis / 1e3;
    }
}
