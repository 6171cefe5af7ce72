package flare.background.housekeeping;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;

/** Lifecycle metrics. They cover only the work that this process did as Raft leader. */
final class LifecycleMetrics {

    enum Kind {
        OBJECT("object", "ExpireObject"),
        NONCURRENT("noncurrent", "ExpireNoncurrentVersion"),
        MARKER("delete-marker", "ExpireDeleteMarker"),
        UPLOAD("upload", "ExpireUpload"),
        TRANSITION("transition", "TransitionObject");

        final String label;
        final String auditOperation;

        Kind(String label, String auditOperation) {
            this.label = label;
            this.auditOperation = auditOperation;
        }
    }

    private final Map<Kind, Counter> done = new EnumMap<>(Kind.class);
    private final Counter read;
    private volatile double lastEndSeconds = Double.NaN;

    LifecycleMetrics(MeterRegistry metrics) {
        for (Kind kind : EnumSet.complementOf(EnumSet.of(Kind.TRANSITION))) {
            done.put(
                    kind,
                    Counter.builder("flare.lifecycle.expired")
                            .description("Versions, delete markers and uploads removed by lifecycle rules")
                            .tag("kind", kind.label)
                            .register(metrics));
        }
        done.put(
                Kind.TRANSITION,
                Counter.builder("flare.lifecycle.transitions")
                        .description("Versions transitioned by lifecycle rules")
                        .register(metrics));
        read = Counter.builder("flare.lifecycle.read")
                .description("Versions examined as candidates for expiration")
                .register(metrics);
        Gauge.builder("flare.lifecycle.last.pass.end", this, self -> self.lastEndSeconds)
                .description("Unix time at which the last complete lifecycle pass ended")
                .register(metrics);
    }

    void count(Kind kind) {
        Counter counter = done.get(kind);
        if (counter != null) {
            counter.increment();
        }
    }

    void read(int versions) {
        read.increment(versions);
    }

    void passEnded(long millis) {
        lastEndSeconds = millis / 1e3;
    }
}
